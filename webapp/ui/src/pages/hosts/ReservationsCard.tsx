import { useQuery } from "@tanstack/react-query";
import { useTranslation } from "react-i18next";
import { Card } from "@/components/Card";
import { type Column, DataTable, plainColumn } from "@/components/DataTable";
import { applicable, RowMenu } from "@/components/RowMenu";
import { StateMark } from "@/components/StateMark";
import { useCan } from "@/components/useCan";
import { useFormat } from "@/format/useFormat";
import { openCancel, openExtend, openRelease, type Reservation, reservationsQuery } from "@/hosts/reservations";

/** The reservations that have not ended, of all hosts or of the one with these names. */
export function ReservationsCard({ fsid, names }: { fsid: string; names?: string[] }) {
  const { t } = useTranslation("hosts");
  const [can, format] = [useCan(), useFormat()];
  const query = useQuery({ ...reservationsQuery(fsid), enabled: can("reservation", "read") });
  const rows = query.data?.data.filter(({ ended_at: ended, host }) => !ended && (!names || names.includes(host)));
  if (!rows?.length) return null;
  const mayUpdate = can("reservation", "update");
  const actionsOf = (row: Reservation) =>
    applicable([
      { key: "end", label: t("end.action"), when: mayUpdate, run: (from) => openRelease(fsid, row, t, from) },
      {
        key: "extend",
        label: t("maintenance.changeAction"),
        when: mayUpdate,
        run: (from) => openExtend(fsid, row, t, from),
      },
      {
        key: "cancel",
        label: t("reservation.cancel"),
        when: can("reservation", "delete"),
        run: (from) => openCancel(fsid, row, t, from),
      },
    ]);
  const columns: Column<Reservation>[] = [
    plainColumn("host", t("reservation.host"), ({ host }) => host),
    {
      key: "state",
      title: t("reservation.status"),
      cell: ({ is_overdue: isOverdue, state, status }) => (
        <>
          <StateMark tone={isOverdue ? "err" : "info"}>
            {t(`reservation.state.${isOverdue ? "overdue" : state}`)}
          </StateMark>
          <div className="calamari-quiet calamari-break">{status}</div>
        </>
      ),
    },
    plainColumn("reason", t("maintenance.reason"), ({ reason }) => reason, { optional: true }),
    plainColumn("user", t("reservation.user"), ({ user }) => user, { optional: true }),
    {
      key: "expires",
      title: t("reservation.expires"),
      cell: ({ expires_at: at }) => at && format.full(at),
      optional: true,
    },
    {
      key: "actions",
      title: t("reservation.actions"),
      end: true,
      cell: (row) => <RowMenu name={t("reservation.of", { host: row.host })} actions={actionsOf(row)} />,
    },
  ];
  return (
    <Card title={t("reservation.title")} query={query}>
      {() => (
        <DataTable
          caption={t("reservation.title")}
          columns={columns}
          rows={rows.toReversed()}
          rowKey={({ id }) => id}
          empty=""
        />
      )}
    </Card>
  );
}

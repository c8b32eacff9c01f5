import { useQuery } from "@tanstack/react-query";
import { useTranslation } from "react-i18next";
import { RETRY } from "@/api/read";
import { Card } from "@/components/Card";
import { type Column, DataTable, plainColumn } from "@/components/DataTable";
import { problemText } from "@/components/problemText";
import { applicable, RowMenu } from "@/components/RowMenu";
import { toasts } from "@/components/toasts";
import { useCan } from "@/components/useCan";
import { useFormat } from "@/format/useFormat";
import {
  checkAgain,
  openCancel,
  openExtend,
  openRelease,
  type Reservation,
  reservationsQuery,
} from "@/hosts/reservations";
import { ReservationState } from "./ReservationState";

/** A verdict expires without a message of the stream. */
const GRANT_POLL_INTERVAL_MS = 3000;

const isGranted = ({ state }: Reservation) => state === "granted";

/** The reservations that have not ended, of all hosts or of the one with these names. */
export function ReservationsCard({ fsid, names }: { fsid: string; names?: string[] }) {
  const { t } = useTranslation("hosts");
  const { t: tCommon } = useTranslation();
  const [can, format] = [useCan(), useFormat()];
  const query = useQuery({
    ...reservationsQuery(fsid),
    enabled: can("reservation", "read"),
    refetchInterval: ({ state }) => {
      if (state.data?.data.some(isGranted)) return GRANT_POLL_INTERVAL_MS;
      return state.error ? RETRY : false;
    },
  });
  const rows = query.data?.data.filter(({ ended_at: ended, host }) => !ended && (!names || names.includes(host)));
  if (!rows?.length) return null;
  const mayUpdate = can("reservation", "update");
  const check = async (reservation: Reservation) => {
    const { host } = reservation;
    try {
      await checkAgain(fsid, reservation).run();
      await query.refetch();
      toasts.show({ tone: "plain", text: t("reservation.checked", { host }) });
    } catch (error) {
      toasts.show({ tone: "bad", text: t("reservation.checkFailed", { host }), detail: problemText(error, tCommon) });
    }
  };
  const actionsOf = (row: Reservation) =>
    applicable([
      { key: "check", label: t("reservation.check"), when: mayUpdate && isGranted(row), run: () => void check(row) },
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
      cell: (row) => <ReservationState fsid={fsid} reservation={row} query={query} />,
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

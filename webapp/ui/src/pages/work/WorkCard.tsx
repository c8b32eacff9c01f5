import { useQuery } from "@tanstack/react-query";
import { useTranslation } from "react-i18next";
import { PageLink } from "@/app/links";
import { Ago } from "@/components/Ago";
import { CardButton } from "@/components/buttons";
import { Card, type Query } from "@/components/Card";
import { type Column, DataTable, plainColumn } from "@/components/DataTable";
import { type Look, StateMark } from "@/components/StateMark";
import { useCanWrite } from "@/components/useCan";
import { useIsGrantCurrent } from "@/hosts/useIsGrantCurrent";
import { FULL_RATIO, placeOf, type Work, workQuery } from "./data";
import { openRestoreRatio } from "./sheets";

const STATE_LOOKS: Record<Work["state"], Look> = {
  needs_person: { tone: "err", icon: "user" },
  paused: { tone: "warn", icon: "pause" },
  waiting: { tone: "quiet", icon: "clock" },
  running: { tone: "info", icon: "play" },
};

/** The rows keep the server's order, in which work that needs a person comes first. */
export function WorkCard({ labelOf }: { labelOf: (fsid: string, name: string) => string }) {
  const { t } = useTranslation("work");
  const query = useQuery(workQuery());
  const mayRestore = useCanWrite("config", "delete");
  const columns: Column<Work>[] = [
    {
      key: "state",
      title: t("column.state"),
      cell: ({ state }) => <StateMark {...STATE_LOOKS[state]}>{t(`state.${state}`)}</StateMark>,
      sort: ({ state }) => t(`state.${state}`),
    },
    {
      key: "work",
      title: t("column.work"),
      cell: (work) => (
        <div className="calamari-break">
          <PageLink {...placeOf(work)} fsid={work.fsid}>
            {work.headline}
          </PageLink>
          <div className="calamari-quiet">
            {work.kind === "host_reservation" ? <ReservationStatus work={work} query={query} /> : work.status}
          </div>
          {mayRestore && work.kind === "setting" && work.object === FULL_RATIO && (
            <CardButton run={(from) => openRestoreRatio(work, t, from)}>{t("ratio.button")}</CardButton>
          )}
        </div>
      ),
      sort: ({ headline, status }) => `${headline} ${status}`,
    },
    plainColumn("cluster", t("column.cluster"), ({ fsid, cluster }) => labelOf(fsid, cluster)),
    {
      key: "claims",
      title: t("column.claims"),
      cell: ({ claims }) => <div className="calamari-break">{claims.join(", ")}</div>,
      sort: ({ claims }) => claims.join(", "),
      optional: true,
    },
    plainColumn("user", t("column.user"), ({ user }) => user ?? "", { optional: true }),
    {
      key: "started",
      title: t("column.started"),
      cell: (work) => <Ago time={work.started_at} never="" />,
      sort: (work) => work.started_at ?? "",
      optional: true,
    },
  ];
  return (
    <Card title={t("title")} query={query} lines={3}>
      {(rows) => (
        <DataTable
          main="work"
          caption={t("title")}
          columns={columns}
          rows={rows}
          rowKey={({ id }) => id}
          empty={t("empty")}
        />
      )}
    </Card>
  );
}

/** This status can say that the host may go down, so an outdated one is not shown. */
function ReservationStatus({ work, query }: { work: Work; query: Query<Work[]> }) {
  const { t } = useTranslation();
  const isCurrent = useIsGrantCurrent(work.fsid, query);
  return isCurrent ? work.status : t("verdict.outdatedGrant");
}

import { useTranslation } from "react-i18next";
import { PageLink } from "@/app/links";
import { Ago } from "@/components/Ago";
import { CardButton } from "@/components/buttons";
import { Card, type Query } from "@/components/Card";
import { type Column, DataTable, plainColumn } from "@/components/DataTable";
import { StateMark } from "@/components/StateMark";
import { useCanWrite } from "@/components/useCan";
import type { WorkPause } from "./data";
import { openPause, openResume } from "./sheets";

interface Props {
  query: Query<WorkPause[]>;
  labelOf: (fsid: string, name: string) => string;
}

/** Whether each cluster is paused. Paused clusters come first. */
export function PausesCard({ query, labelOf }: Props) {
  const { t } = useTranslation("work");
  const mayPause = useCanWrite("orchestrator", "update");
  const columns: Column<WorkPause>[] = [
    {
      key: "cluster",
      title: t("column.cluster"),
      cell: ({ id, cluster }) => (
        <PageLink page="overview" fsid={id}>
          {labelOf(id, cluster)}
        </PageLink>
      ),
    },
    { key: "state", title: t("column.state"), cell: (pause) => <PauseState pause={pause} /> },
    plainColumn("user", t("column.user"), ({ user }) => user ?? "", { optional: true }),
    { key: "since", title: t("column.since"), cell: ({ since }) => <Ago time={since} never="" />, optional: true },
  ];
  if (mayPause) {
    columns.push({
      key: "actions",
      title: t("column.actions"),
      end: true,
      cell: (pause) => <PauseButton pause={pause} />,
    });
  }
  return (
    <Card title={t("pauses.title")} query={query} lines={2}>
      {(rows) => (
        <DataTable
          caption={t("pauses.title")}
          columns={columns}
          rows={rows.toSorted(pausedFirst)}
          rowKey={({ id }) => id}
          empty={t("pauses.empty")}
        />
      )}
    </Card>
  );
}

function pausedFirst(left: WorkPause, right: WorkPause): number {
  if (left.paused === right.paused) return left.cluster.localeCompare(right.cluster);
  return left.paused ? -1 : 1;
}

function PauseState({ pause }: { pause: WorkPause }) {
  const { t } = useTranslation("work");
  if (!pause.paused)
    return (
      <StateMark tone="info" icon="play">
        {t("pauses.notPaused")}
      </StateMark>
    );
  return (
    <>
      <StateMark tone="warn" icon="pause">
        {t(pause.after_restore ? "pauses.afterRestore" : "state.paused")}
      </StateMark>
      <div className="calamari-quiet calamari-break">{pause.reason}</div>
    </>
  );
}

function PauseButton({ pause }: { pause: WorkPause }) {
  const { t } = useTranslation("work");
  const openDialog = pause.paused ? openResume : openPause;
  return (
    <CardButton run={(from) => openDialog(pause, t, from)}>
      {t(pause.paused ? "resume.button" : "pause.button")}
    </CardButton>
  );
}

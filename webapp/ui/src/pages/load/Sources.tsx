import { Button } from "@mantine/core";
import { useTranslation } from "react-i18next";
import { useFsid } from "@/app/links";
import { Ago } from "@/components/Ago";
import { Card } from "@/components/Card";
import { type Column, DataTable } from "@/components/DataTable";
import { openSheet } from "@/components/sheets";
import { StateMark } from "@/components/StateMark";
import { useCan } from "@/components/useCan";
import { setOption, switchModule } from "@/api/configuration";
import type { SamplingRow, SourceRow } from "./data";

const MARKS = {
  measured: { tone: "ok", icon: "ok" },
  incomplete: { tone: "warn", icon: "warning" },
  measuring: { tone: "info", icon: "clock" },
  not_used: { tone: "quiet", icon: "info" },
  needs_setting: { tone: "info", icon: "lock" },
  not_available: { tone: "quiet", icon: "lock" },
  no_answer: { tone: "err", icon: "error" },
} as const;

type Source = (SourceRow | SamplingRow) & Partial<Pick<SourceRow, "fix">>;

/** Where the rows above come from, and which are missing. */
export function Sources({ sources }: { sources: Source[] }) {
  const { t } = useTranslation("load");

  const columns: Column<Source>[] = [
    { key: "id", title: t("kind"), cell: ({ id }) => t(`many.${id}`) },
    {
      key: "state",
      title: t("sources.state"),
      cell: ({ state }) => <StateMark {...MARKS[state]}>{t(`state.${state}`)}</StateMark>,
    },
    {
      key: "message",
      title: t("sources.detail"),
      cell: ({ message }) => <span className="calamari-break">{message}</span>,
    },
    {
      key: "age",
      title: t("age"),
      cell: ({ measured_at: at }) => at && <Ago time={at} never="" />,
      end: true,
      optional: true,
    },
    { key: "fix", title: t("sources.fix"), titleHidden: true, cell: ({ fix }) => fix && <Fix fix={fix} />, end: true },
  ];
  return (
    <Card title={t("sources.title")}>
      <DataTable caption={t("sources.caption")} columns={columns} rows={sources} rowKey={({ id }) => id} empty={null} />
    </Card>
  );
}

function Fix({ fix: { resource, name, who } }: { fix: NonNullable<SourceRow["fix"]> }) {
  const { t } = useTranslation("load");
  const fsid = useFsid();
  const isModule = resource === "mgr_module";
  if (!useCan()("config", isModule ? "update" : "create")) return null;
  const ask = (returnTo: HTMLElement) =>
    openSheet({
      actions: [
        isModule ? switchModule(fsid, name, true) : setOption(fsid, { who: who ?? "global", name, value: "true" }),
      ],
      title: t("fix.title", { name }),
      text: t(`fix.${resource}`),
      button: t("fix.button"),
      returnTo,
    });
  return (
    <Button
      size="compact-xs"
      variant="default"
      aria-label={t("fix.label", { name })}
      onClick={(event) => ask(event.currentTarget)}
    >
      {t("fix.button")}
    </Button>
  );
}

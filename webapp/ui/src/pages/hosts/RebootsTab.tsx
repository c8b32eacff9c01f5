import { Group, Stack, Text } from "@mantine/core";
import { useQuery } from "@tanstack/react-query";
import type { TFunction } from "i18next";
import { useTranslation } from "react-i18next";
import { action } from "@/api/action";
import { readResource, type Row } from "@/api/read";
import { create } from "@/api/resources";
import { CardButton } from "@/components/buttons";
import { Card } from "@/components/Card";
import { type Column, DataTable, plainColumn } from "@/components/DataTable";
import { type Focus, openForm, openSheet } from "@/components/sheets";
import { StateMark } from "@/components/StateMark";
import { useCanWrite } from "@/components/useCan";

type Series = Row<"/api/v2/cluster/{fsid}/rolling_reboot">;
type Verb = "pause" | "resume" | "cancel";
type T = TFunction<"hosts">;

interface Values {
  hosts: string[];
  update_packages: boolean;
  only_if_needed: boolean;
  windows?: string;
  time_zone: string;
}

const VERBS: Partial<Record<Series["state"], Verb[]>> = {
  running: ["pause", "cancel"],
  paused: ["resume", "cancel"],
  halted: ["resume", "cancel"],
};

function openStart(fsid: string, t: T, returnTo: Focus): void {
  openForm<Values>({
    title: t("reboot.start"),
    text: t("reboot.text"),
    button: t("reboot.start"),
    fields: [
      { name: "hosts", label: t("reboot.hosts"), help: t("reboot.hostsHelp"), kind: "words" },
      { name: "update_packages", label: t("reboot.update"), kind: "switch" },
      { name: "only_if_needed", label: t("reboot.onlyIfNeeded"), kind: "switch" },
      { name: "windows", label: t("reboot.windows"), help: t("reboot.windowsHelp"), advanced: true },
      { name: "time_zone", label: t("reboot.zone"), required: true, advanced: true },
    ],
    initial: {
      update_packages: true,
      only_if_needed: false,
      time_zone: Intl.DateTimeFormat().resolvedOptions().timeZone,
    },
    action: ({ windows = "", ...rest }) =>
      create(fsid, "rolling_reboot", { ...rest, windows: windows.split(";").filter((text) => text.trim()) }),
    headline: () => t("reboot.title"),
    desiredState: true,
    returnTo,
  });
}

/** The rolling reboot that is running, or else the last. */
export default function RebootsTab({ fsid }: { fsid: string }) {
  const { t } = useTranslation("hosts");
  const query = useQuery(readResource(fsid, "rolling_reboot"));
  const mayChange = useCanWrite("orchestrator", "update");
  const row = query.data?.data[0];
  const confirm = (verb: Verb, id: string, returnTo: Focus) =>
    openSheet({
      actions: [action("post", `/api/v2/cluster/{fsid}/rolling_reboot/{id}/${verb}`, { params: { fsid, id } })],
      title: t(`reboot.${verb}.button`),
      text: t(`reboot.${verb}.text`),
      button: t(`reboot.${verb}.button`),
      returnTo,
    });
  const columns: Column<Series["hosts"][number]>[] = [
    plainColumn("host", t("reservation.host"), ({ host }) => host),
    plainColumn("domain", t("reboot.domain"), (each) => each.failure_domain, { optional: true }),
    plainColumn("stage", t("reboot.step"), ({ stage }) => t(`reboot.stage.${stage}`)),
    plainColumn("status", t("reservation.status"), ({ status }) => status, { optional: true }),
  ];
  const buttons =
    row && !row.ended_at ? (
      VERBS[row.state]?.map((verb) => (
        <CardButton key={verb} run={(from) => confirm(verb, row.id, from)}>
          {t(`reboot.${verb}.button`)}
        </CardButton>
      ))
    ) : (
      <CardButton run={(from) => openStart(fsid, t, from)}>{t("reboot.start")}</CardButton>
    );
  return (
    <Card
      title={t("reboot.title")}
      query={query}
      summary={
        row && <StateMark tone={row.state === "halted" ? "err" : "info"}>{t(`reboot.state.${row.state}`)}</StateMark>
      }
      actions={mayChange && query.data && <Group gap="xs">{buttons}</Group>}
    >
      {() => (
        <Stack gap="xs">
          <Text>{row ? row.status : t("reboot.text")}</Text>
          {row && (
            <DataTable
              caption={t("reboot.hosts")}
              columns={columns}
              rows={row.hosts}
              rowKey={({ host }) => host}
              empty=""
            />
          )}
        </Stack>
      )}
    </Card>
  );
}

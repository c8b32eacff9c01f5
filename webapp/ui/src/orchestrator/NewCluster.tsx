import { Button, Text } from "@mantine/core";
import { useQuery } from "@tanstack/react-query";
import type { TFunction } from "i18next";
import { useTranslation } from "react-i18next";
import { action } from "@/api/action";
import { queries } from "@/api/queries";
import { read } from "@/api/read";
import type { ServerRow } from "@/api/types";
import { Card } from "@/components/Card";
import { PHASES } from "@/components/phases";
import { asOptions, type Check, openForm } from "@/components/sheets";
import { StateMark } from "@/components/StateMark";
import { useCanWrite } from "@/components/useCan";
import { type Format, useFormat } from "@/format/useFormat";
import type { DiskRow } from "./data";
import { newCluster } from "./newClusters";

/** Polled during bootstrap: there is no cluster yet whose stream messages would report progress. */
const WAITING = 3_000;
const NOW = ["new-cluster"];

const bootstrapQuery = () => ({
  ...read("/api/v2/request", { query: { object_type: "cluster", page_size: 1 }, key: [...NOW, "request"] }),
  refetchInterval: WAITING,
});

/** Bootstraps a cluster on the hosts that Calamari may manage. */
export default function NewCluster() {
  const { t } = useTranslation("orchestrator");
  const format = useFormat();
  const canWrite = useCanWrite("cluster", "create");
  const servers = useQuery(queries.allServers()).data?.data.filter(({ agent }) => agent.manage) ?? [];
  const some = servers.length > 0;
  const disks = useQuery({ ...read("/api/v2/disk", { key: [...NOW, "disk"], every: 60_000 }), enabled: some });
  const last = useQuery({ ...bootstrapQuery(), enabled: some }).data?.data.results[0];
  if (!some) return null;
  const busy = last !== undefined && last.state !== "complete";
  return (
    <Card title={t("bootstrap.title")} query={disks} lines={2}>
      {(rows) => (
        <div className="calamari-stack">
          <Text size="sm">
            {t("bootstrap.lead", { count: servers.length, hosts: servers.map(({ hostname }) => hostname).join(", ") })}
          </Text>
          {last && (
            <StateMark {...PHASES[last.phase]} wrap>
              {`${last.headline}: ${last.error_message || last.status}`}
            </StateMark>
          )}
          {canWrite && (
            <div>
              <Button size="xs" disabled={busy} onClick={(event) => ask(servers, rows, t, format, event.currentTarget)}>
                {t("bootstrap.title")}
              </Button>
            </div>
          )}
        </div>
      )}
    </Card>
  );
}

function ask(
  servers: readonly ServerRow[],
  rows: readonly DiskRow[],
  t: TFunction<"orchestrator">,
  format: Format,
  returnTo: HTMLElement,
): void {
  const free = rows.filter(({ available }) => available);
  const names = servers.map(({ hostname }) => hostname);
  openForm({
    title: t("bootstrap.title"),
    text: t("bootstrap.text"),
    button: t("bootstrap.button"),
    fields: [
      {
        name: "hosts",
        label: t("bootstrap.hosts"),
        help: t("bootstrap.hostsHelp"),
        kind: "checks",
        options: asOptions(names),
      },
      {
        name: "which",
        label: t("bootstrap.disks"),
        kind: "select",
        options: (["all", "some"] as const).map((value) => ({
          value,
          label: t(`bootstrap.which.${value}`, { count: free.length }),
        })),
      },
      {
        name: "disks",
        label: t("bootstrap.chosen"),
        kind: "checks",
        options: free.map(({ id, host, path, size, model }) => ({
          value: id,
          group: host,
          label: [path, format.bytes(size), model].filter(Boolean).join(" · "),
        })),
        when: ({ which }) => which === "some",
      },
      {
        name: "replicas",
        label: t("bootstrap.replicas"),
        help: t("bootstrap.replicasHelp"),
        kind: "integer",
        advanced: true,
      },
    ],
    initial: { hosts: names.join(" "), which: "all", disks: "", replicas: "" },
    action: (parsed) => action("post", "/api/v2/cluster", { body: newCluster(parsed, free), refresh: [NOW] }),
    headline: () => t("bootstrap.headline"),
    dryRun: async (actions) => bootstrapPlan(actions[0]!.body as ReturnType<typeof newCluster>, free, t),
    returnTo,
  });
}

/** The planned role of each host and disk. */
function bootstrapPlan(
  { host, join, services }: ReturnType<typeof newCluster>,
  free: readonly DiskRow[],
  t: TFunction<"orchestrator">,
): Check[] {
  const hosts = [host, ...join];
  const paths = new Map(
    services.map(({ service_id: id, data_devices: data }) => [String(id), (data as { paths?: string[] }).paths]),
  );
  const taken = free.filter(
    (disk) => hosts.includes(disk.host) && (paths.has("all") || paths.get(disk.host)?.includes(disk.path)),
  );
  return [
    { key: "first", tone: "ok", text: t("bootstrap.first", { host }) },
    join.length < 2
      ? { key: "few", tone: "warn", text: t("bootstrap.few") }
      : { key: "mons", tone: "ok", text: t("bootstrap.mons") },
    ...hosts.flatMap((name): Check[] => {
      const here = taken.filter((disk) => disk.host === name).map(({ path }) => path);
      const count = here.length;
      return count > 0
        ? [
            {
              key: name,
              tone: "warn",
              text: t("plan.osds", { host: name, disks: here.join(", "), count }),
              detail: t("plan.formats", { count }),
            },
          ]
        : [];
    }),
    ...(taken.length === 0 ? [{ key: "none", tone: "warn" as const, text: t("bootstrap.none") }] : []),
  ];
}

import { SegmentedControl } from "@mantine/core";
import { useQuery } from "@tanstack/react-query";
import { useNavigate } from "@tanstack/react-router";
import { useMemo } from "react";
import { useTranslation } from "react-i18next";
import { useIsConnected } from "@/api/clusters";
import { queries } from "@/api/queries";
import type { ServerRow } from "@/api/types";
import { useFsid } from "@/app/links";
import { choice, useUrlState } from "@/app/urlState";
import { Card } from "@/components/Card";
import { DataTable } from "@/components/DataTable";
import { Missing } from "@/components/Missing";
import { NeedsAgent } from "@/components/NeedsNote";
import { applicable, type RowAction } from "@/components/RowMenu";
import { useFormat } from "@/format/useFormat";
import { orchestrator, withEmptyHosts } from "@/orchestrator/data";
import { useManagedHostSheets } from "@/orchestrator/hostSheets";
import { useOrchestrated } from "@/orchestrator/useOrchestrated";
import { hostColumns, managedColumns } from "./columns";
import {
  hostLoad,
  hostQueries,
  hostsOf,
  hostView,
  type HostView,
  needsAttention,
  type Known,
  osdsById,
} from "@/hosts/data";
import { useHostActions } from "./hostActions";

const SEARCH = { show: choice(["all", "trouble"], "all") };
/** The columns that only an agent on the host fills. */
const OF_AGENTS = ["contact", "cpu", "memory", "load", "network", "clock", "agentVersion", "boot"];

export function HostsTab() {
  const { t } = useTranslation("hosts");
  const fsid = useFsid();
  const query = useQuery(hostQueries.servers());
  // Each from a call of its own: the table is there without them.
  const space = useQuery(hostQueries.df(fsid));
  const latest = useQuery(hostQueries.load(fsid));
  const maintained = useQuery(hostQueries.flags(fsid));
  const df = useMemo(() => space.data && new Map(space.data.data.map((one) => [one.id, one])), [space.data]);
  const load = useMemo(() => hostLoad(latest.data?.data), [latest.data]);
  const flags = maintained.data?.data;
  const osdRows = useQuery(queries.osds(fsid)).data?.data;
  const osds = useMemo(() => osdsById(osdRows), [osdRows]);
  const managedHosts = useQuery({ ...orchestrator.hosts(fsid), enabled: useOrchestrated(fsid) });
  const managed = useMemo(
    () => managedHosts.data && new Map(managedHosts.data.data.map((one) => [one.fqdn, one])),
    [managedHosts.data],
  );
  const known = useMemo(() => ({ df, load, flags, osds, managed }), [df, load, flags, osds, managed]);
  return (
    <Card title={t("tab.hosts")} query={query} lines={8} titleHidden>
      {(rows, { fetchedAt }) => (
        <>
          <Missing
            parts={[
              { what: t("column.fill"), query: space },
              { what: t("missing.load"), query: latest },
              { what: t("missing.maintenance"), query: maintained },
              { what: t("missing.managed"), query: managedHosts },
            ]}
          />
          <Hosts fsid={fsid} rows={rows} fetchedAt={fetchedAt} known={known} />
        </>
      )}
    </Card>
  );
}

interface Props {
  fsid: string;
  rows: ServerRow[];
  fetchedAt: number;
  known: Known;
}

function Hosts({ fsid, rows, fetchedAt, known }: Props) {
  const { t } = useTranslation("hosts");
  const format = useFormat();
  const navigate = useNavigate();
  const actionsOf = useHostActions(fsid);
  const { t: ofManaged } = useTranslation("orchestrator");
  const [{ show }, set] = useUrlState(SEARCH);
  const views = useMemo(
    () =>
      hostsOf(withEmptyHosts(rows, [...(known.managed?.values() ?? [])]), fsid).map((row) =>
        hostView(row, fsid, known),
      ),
    [rows, fsid, known],
  );
  const { bulk } = useManagedHostSheets(fsid);
  const addable = views.some(({ row, managed }) => row.agent.manage && !managed);
  const connected = useIsConnected(fsid);
  const troubled = useMemo(() => views.filter((view) => needsAttention(view, connected)), [views, connected]);
  const shown = show === "all" ? views : troubled;
  const agentless = connected && views.every(({ row }) => !row.managed);
  const isManaged = known.managed !== undefined;
  const columns = useMemo(() => {
    const [name, agent, contact, ...rest] = hostColumns(t, format, fetchedAt);
    // One more, and the menu would be off a laptop's screen.
    const all = isManaged
      ? [name!, agent!, ...managedColumns(ofManaged), { ...contact!, extra: true }, ...rest]
      : [name!, agent!, contact!, ...rest];
    return agentless ? all.filter(({ key }) => !OF_AGENTS.includes(key)) : all;
  }, [t, ofManaged, format, fetchedAt, isManaged, agentless]);
  const open = (row: ServerRow, tab?: string) =>
    void navigate({ to: `/cluster/${fsid}/hosts/${encodeURIComponent(row.fqdn)}`, search: () => (tab ? { tab } : {}) });
  const actions = (view: HostView): RowAction[] => [
    ...applicable([
      {
        key: "doctor",
        label: t("examine"),
        icon: "health",
        when: view.row.managed || !connected,
        run: () => open(view.row, "doctor"),
      },
      { key: "graphs", label: t("tab.graphs"), icon: "graphs", run: () => open(view.row, "graphs") },
    ]),
    ...actionsOf(view),
  ];
  return (
    <>
      {agentless && <NeedsAgent>{t("agentless")}</NeedsAgent>}
      <DataTable
        main="hosts"
        caption={t("caption")}
        columns={columns}
        rows={shown}
        rowKey={({ row }) => row.fqdn}
        onOpen={({ row }) => open(row)}
        actions={actions}
        bulk={
          addable
            ? (chosen) => (chosen.some(({ managed }) => managed) ? [] : bulk(chosen.map(({ row }) => row)))
            : undefined
        }
        empty={t(show === "all" ? "empty" : "noProblems")}
        toolbar={
          <SegmentedControl
            size="xs"
            aria-label={t("show")}
            value={show}
            onChange={(value) => set({ show: value as "all" | "trouble" })}
            data={[
              { value: "all", label: t("showAll") },
              { value: "trouble", label: t("showProblems", { count: troubled.length }) },
            ]}
          />
        }
      />
    </>
  );
}

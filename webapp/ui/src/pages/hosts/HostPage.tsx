import { Alert, Text } from "@mantine/core";
import { useQuery } from "@tanstack/react-query";
import { useNavigate } from "@tanstack/react-router";
import { type ComponentProps, lazy, Suspense, useMemo } from "react";
import { useTranslation } from "react-i18next";
import { ReservationsCard } from "./ReservationsCard";
import { useIsConnected } from "@/api/clusters";
import { keys } from "@/api/keys";
import { queries } from "@/api/queries";
import type { FlagRow, KeyRow, ServerRow } from "@/api/types";
import { type Command, useCommands } from "@/app/commands";
import { hostName, useFsid, useObjectId } from "@/app/links";
import { CardButton, PageButton } from "@/components/buttons";
import { Card } from "@/components/Card";
import { Facts } from "@/components/Facts";
import { Hint } from "@/components/Hint";
import { NeedsAgent } from "@/components/NeedsNote";
import { ObjectGate } from "@/components/ObjectGate";
import { ObjectHistory } from "@/components/ObjectHistory";
import { Page } from "@/components/Page";
import { RowMenu } from "@/components/RowMenu";
import { TabbedView } from "@/components/TabbedView";
import { useCanWrite } from "@/components/useCan";
import { Devices } from "@/devices/Devices";
import { Doctor } from "@/doctor/Doctor";
import { keyDoctor, serverDoctor } from "@/doctor/queries";
import { useFormat } from "@/format/useFormat";
import { useNow } from "@/format/useNow";
import { Icon } from "@/icons";
import { type HostRow, useManagedHost, withEmptyHosts } from "@/orchestrator/data";
import { HostState } from "@/orchestrator/HostState";
import { HostMark } from "@/orchestrator/marks";
import { type Drain, drainOf, hostQueries, maintenanceOf, osdsById } from "@/hosts/data";
import { type HostContext, useHostActions } from "./hostActions";
import classes from "@/hosts/Hosts.module.css";
import { HostSummary } from "./HostSummary";
import { keyActions } from "@/hosts/keySheets";
import { AgentMark, DrainMark, KeyMark, MaintenanceMark } from "./marks";
import { useHostSheets } from "@/hosts/sheets";

// uPlot is for those who look at graphs.
const ObjectGraphs = lazy(() =>
  import("@/graphs/ObjectGraphs").then(({ ObjectGraphs: component }) => ({ default: component })),
);
const DisksCard = lazy(() => import("@/orchestrator/DisksCard"));

/** A host by its FQDN; or, as long as it has never reported, by the id of its key. */
export default function HostPage() {
  const fsid = useFsid();
  const id = useObjectId();
  const servers = useQuery(hostQueries.servers());
  const agents = useQuery(queries.agents());
  const flags = useQuery(hostQueries.flags(fsid)).data?.data;
  const managed = useManagedHost(fsid, id);
  const server = useMemo(
    () => servers.data && withEmptyHosts(servers.data.data, managed && [managed]).find(({ fqdn }) => fqdn === id),
    [servers.data, managed, id],
  );
  const drain = useDrain(fsid, managed ? undefined : server);
  const key = agents.data?.data.find((one) => one.id === id);
  const waiting = {
    isPending: servers.isPending || (agents.isPending && !server),
    error: servers.error ?? agents.error,
  };
  // Only who has seen the list of servers can say that it is none.
  const found = server ?? (servers.data ? key : undefined);
  const flag = server && managed?.status !== "maintenance" ? maintenanceOf(server, flags) : undefined;
  const host = useMemo(
    () => server && { row: server, maintenance: flag, drain, managed },
    [server, flag, drain, managed],
  );
  return (
    <Page
      page="hosts"
      object={hostName(id)}
      summary={
        server ? (
          <>
            <AgentMark agent={server.agent} />
            {managed && (managed.status !== "ok" || managed.request) && <HostMark host={managed} server={server} />}
            {flag && <MaintenanceMark flag={flag} />}
            {drain && <DrainMark drain={drain} />}
          </>
        ) : (
          found && key && <KeyMark status={key.status} />
        )
      }
      actions={host ? <Actions fsid={fsid} host={host} /> : found && key && <KeyButtons row={key} />}
    >
      <ObjectGate page="hosts" name={id} query={waiting} found={found}>
        {() =>
          server ? (
            <div className="calamari-stack">
              {managed && <ManagedState fsid={fsid} host={host!} managed={managed} />}
              <ReservationsCard fsid={fsid} names={[server.hostname, server.fqdn]} />
              {flag && <Maintenance fsid={fsid} row={server} flag={flag} />}
              {drain && <Draining fsid={fsid} row={server} drain={drain} />}
              <Parts fsid={fsid} row={server} managed={managed} fetchedAt={servers.data?.fetchedAt ?? 0} />
            </div>
          ) : (
            <OnlyKey row={key!} />
          )
        }
      </ObjectGate>
    </Page>
  );
}

function useDrain(fsid: string, row: ServerRow | undefined): Drain | undefined {
  const rows = useQuery(queries.osds(fsid)).data?.data;
  const osds = useMemo(() => osdsById(rows), [rows]);
  const draining = row !== undefined && drainOf(row, fsid, { osds }) !== undefined;
  const space = useQuery({ ...hostQueries.df(fsid, true), enabled: draining }).data?.data;
  const df = useMemo(() => space && new Map(space.map((one) => [one.id, one])), [space]);
  return useMemo(() => row && drainOf(row, fsid, { osds, df }), [row, fsid, osds, df]);
}

function Actions({ fsid, host }: { fsid: string; host: HostContext }) {
  const { t } = useTranslation("hosts");
  const navigate = useNavigate();
  const actionsOf = useHostActions(fsid);
  const { row } = host;
  const actions = useMemo(
    () => actionsOf(host, () => void navigate({ to: `/cluster/${fsid}/hosts` })),
    [actionsOf, host, navigate, fsid],
  );
  const commands = useMemo<Command[]>(
    () =>
      actions.map(({ key, label, icon, run }) => ({
        id: `host.${key}`,
        label: t("command", { action: label, host: row.hostname }),
        icon,
        run: () => run(null),
      })),
    [actions, row.hostname, t],
  );
  useCommands(commands);
  const [first, ...rest] = actions;
  if (!first) return null;
  return (
    <>
      <PageButton icon={first.icon} run={first.run}>
        {first.label}
      </PageButton>
      {rest.length > 0 && <RowMenu name={row.fqdn} actions={rest} />}
    </>
  );
}

function KeyButtons({ row }: { row: KeyRow }) {
  const { t } = useTranslation("hosts");
  const canWrite = useCanWrite("key");
  if (!canWrite) return null;
  return keyActions(row, t).map(({ key, label, icon, run }) => (
    <PageButton key={key} icon={icon} run={run}>
      {label}
    </PageButton>
  ));
}

/** The maintenance banner. */
function Maintenance({ fsid, row, flag }: { fsid: string; row: ServerRow; flag: FlagRow }) {
  const { t } = useTranslation("hosts");
  const format = useFormat();
  const now = useNow();
  const canWrite = useCanWrite("config", "delete");
  const sheets = useHostSheets(fsid);
  if (sheets.reservationOf(row)) return null;
  return (
    <Alert color="orange" variant="light" icon={<Icon name="clock" />} title={t("maintenance.bannerTitle")}>
      <div className={classes.banner}>
        <div>
          <p>
            {flag.expires_at
              ? t("maintenance.banner", { time: format.moment(flag.expires_at, now) })
              : t("maintenance.bannerForever")}
          </p>
          {(flag.reason || flag.set_by) && (
            <p className="calamari-quiet">
              {flag.reason
                ? t("maintenance.bannerWhy", { user: flag.set_by ?? "", reason: flag.reason })
                : t("maintenance.bannerBy", { user: flag.set_by ?? "" })}
            </p>
          )}
        </div>
        {canWrite && <CardButton run={(from) => sheets.end(row, flag, from)}>{t("end.action")}</CardButton>}
      </div>
    </Alert>
  );
}

/** The drain progress, and how to cancel it. */
function Draining({ fsid, row, drain }: { fsid: string; row: ServerRow; drain: Drain }) {
  const { t } = useTranslation("hosts");
  const canWrite = useCanWrite("osd", "update");
  const sheets = useHostSheets(fsid);
  return (
    <Alert color="orange" variant="light" icon={<Icon name="recovery" />} title={t("drain.bannerTitle")}>
      <div className={classes.banner}>
        <p>{drain.pgs === 0 ? t("drain.bannerDone") : t("drain.banner")}</p>
        {canWrite && <CardButton run={(from) => sheets.undrain(row, drain, from)}>{t("undrain.action")}</CardButton>}
      </div>
    </Alert>
  );
}

/** Why Calamari deploys nothing there now, and the next step. */
function ManagedState({ fsid, host, managed }: { fsid: string; host: HostContext; managed: HostRow }) {
  const actionsOf = useHostActions(fsid);
  return <HostState fsid={fsid} host={managed} actions={actionsOf(host)} />;
}

interface PartsProps {
  fsid: string;
  row: ServerRow;
  managed: HostRow | undefined;
  fetchedAt: number;
}

function Parts({ fsid, row, managed, fetchedAt }: PartsProps) {
  const { t } = useTranslation("hosts");
  const agentless = useIsConnected(fsid) && !row.managed;
  const tabs = [
    {
      key: "summary",
      label: t("tab.summary"),
      content: () => <HostSummary fsid={fsid} row={row} managed={managed} fetchedAt={fetchedAt} />,
    },
    {
      key: "devices",
      label: t("tab.devices"),
      content: () => (
        <div className="calamari-stack">
          {managed && (
            <Suspense fallback={null}>
              <DisksCard fsid={fsid} host={managed.name} />
            </Suspense>
          )}
          <Devices fsid={fsid} of={{ server: row.fqdn }} />
        </div>
      ),
    },
    {
      key: "doctor",
      label: t("tab.doctor"),
      content: () =>
        agentless ? (
          <Card title={t("tab.doctor")} titleHidden>
            <NeedsAgent>{t("noAgentToCheck")}</NeedsAgent>
          </Card>
        ) : (
          <ServerDoctor fqdn={row.fqdn} />
        ),
    },
    {
      key: "graphs",
      label: t("tab.graphs"),
      content: () => (
        <Suspense fallback={null}>
          <ObjectGraphs fsid={fsid} scope="host" object={row.fqdn} title={t("tab.graphs")} />
        </Suspense>
      ),
    },
    {
      key: "events",
      label: t("tab.events"),
      content: () => (
        <ObjectHistory
          title={t("tab.events")}
          caption={t("event.caption")}
          empty={t("event.empty")}
          path={`/api/v2/server/${encodeURIComponent(row.fqdn)}/event`}
          queryKey={[...keys.events(), "list", "host", row.fqdn]}
        />
      ),
    },
  ];
  return <TabbedView label={row.fqdn} tabs={tabs} />;
}

function ServerDoctor({ fqdn }: { fqdn: string }) {
  return <DoctorCard query={useQuery(serverDoctor(fqdn))} host={fqdn} />;
}

function DoctorCard(props: ComponentProps<typeof Doctor>) {
  const { t } = useTranslation("doctor");
  return (
    <Card title={t("title")}>
      <Hint mb="xs">{t("lead")}</Hint>
      <Doctor {...props} />
    </Card>
  );
}

/** A host with only a minion key: it has never reported, so it has no `server` row. */
function OnlyKey({ row }: { row: KeyRow }) {
  const { t } = useTranslation("hosts");
  const query = useQuery(keyDoctor(row.id));
  return (
    <div className="calamari-stack">
      <Card title={t("card.key")}>
        <Text size="sm">{t("neverReported")}</Text>
        <Facts
          facts={[
            { label: t("column.key"), value: <KeyMark status={row.status} /> },
            {
              label: t("column.fingerprint"),
              value: <span className="calamari-code">{row.fingerprint || t("keys.noFingerprint")}</span>,
            },
          ]}
        />
      </Card>
      <DoctorCard query={query} host={row.id} />
    </div>
  );
}

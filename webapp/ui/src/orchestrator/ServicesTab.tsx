import { Alert, Text } from "@mantine/core";
import { useQuery } from "@tanstack/react-query";
import type { TFunction } from "i18next";
import { useMemo } from "react";
import { useTranslation } from "react-i18next";
import type { Action } from "@/api/action";
import { type Command, useCommands } from "@/app/commands";
import { CardButton, NewButton, PageButton } from "@/components/buttons";
import { Card } from "@/components/Card";
import { type Column, DataTable, plainColumn } from "@/components/DataTable";
import { HostLink, Links } from "@/components/ObjectLink";
import { applicable, type RowAction, RowMenu } from "@/components/RowMenu";
import { openSheet } from "@/components/sheets";
import { useCan } from "@/components/useCan";
import { secondsSince } from "@/format/age";
import { type Format, useFormat } from "@/format/useFormat";
import { useNow } from "@/format/useNow";
import { Icon, type IconName } from "@/icons";
import classes from "@/hosts/Hosts.module.css";
import { pause, tryAgain } from "./actions";
import { type Orchestrator, orchestrator, type ServiceRow } from "./data";
import { WhyNoCommands } from "./ForeignNote";
import { ServiceMark } from "./marks";
import { rollActions, serviceSheets } from "./serviceSheets";
import { askToUpgrade, Upgrade } from "./Upgrade";
import { isForeign, offers, useOwnOrchestrator } from "./useOrchestrated";
import { Waited } from "./Waited";

/** Seconds after which a running step is shown among the waits. */
const SLOW = 300;

/** The services with their placement and status; read-only in a cluster without managed hosts. */
export default function ServicesTab({ fsid }: { fsid: string }) {
  const { t } = useTranslation("orchestrator");
  const query = useQuery(orchestrator.services(fsid));
  const managed = useOwnOrchestrator(fsid);
  const { data, isPending } = useQuery(orchestrator.state(fsid));
  const state = data && (managed || isForeign(data.data)) ? data.data : undefined;
  return (
    <div className="calamari-stack">
      {state && <Upgrade state={state} />}
      {state && <Waiting fsid={fsid} state={state} />}
      {!state && !managed && !isPending && <Text size="sm">{t("service.readOnly")}</Text>}
      <Card title={t("service.title")} query={query} lines={6} titleHidden>
        {(rows) => (
          <Services
            fsid={fsid}
            rows={rows}
            managed={managed || (state?.backend === "cephadm" && !state.why_no_commands)}
            state={state}
          />
        )}
      </Card>
    </div>
  );
}

function Services({
  fsid,
  rows,
  managed,
  state,
}: {
  fsid: string;
  rows: ServiceRow[];
  /** Their specs can be changed. */
  managed: boolean;
  state: Orchestrator | undefined;
}) {
  const { t } = useTranslation("orchestrator");
  const format = useFormat();
  const can = useCan();
  const types = useQuery({ ...orchestrator.types(), enabled: managed }).data?.data;
  const hosts = useQuery({ ...orchestrator.hosts(fsid), enabled: managed }).data?.data;
  const foreign = state !== undefined && isForeign(state);
  const sheets = useMemo(
    () =>
      managed && types && hosts
        ? serviceSheets(
            fsid,
            { types, hosts, taken: new Set(rows.filter(hasSpec).map(({ id }) => id)) },
            t,
            can,
            foreign,
          )
        : undefined,
    [fsid, managed, types, hosts, rows, t, can, foreign],
  );
  const mayAdd = sheets !== undefined && can("orchestrator", "create");
  useCommands(
    useMemo<Command[]>(
      () =>
        mayAdd
          ? [{ id: "service.create", label: t("service.add.title"), icon: "plus", run: () => sheets.add(null) }]
          : [],
      [mayAdd, sheets, t],
    ),
  );
  const columns = useMemo(() => serviceColumns(fsid, t, format), [fsid, t, format]);
  const mayChange = state !== undefined && can("orchestrator", "update");
  const ofAll = mayChange ? stateActions(state, t) : [];
  return (
    <DataTable
      main="services"
      caption={t("service.title")}
      columns={columns}
      rows={rows}
      rowKey={({ id }) => id}
      onOpen={(row) =>
        hasSpec(row) && can("orchestrator", "update") && sheets?.edit(row, document.activeElement as HTMLElement | null)
      }
      actions={
        state &&
        ((row) => [
          ...(mayChange ? rollActions(fsid, row, t) : []),
          ...(sheets && hasSpec(row) ? sheets.actionsOf(row) : []),
        ])
      }
      empty={t("service.empty")}
      toolbar={
        <>
          {mayAdd && (
            <>
              <NewButton run={(from) => sheets.add(from)}>{t("service.add.button")}</NewButton>
              <PageButton run={(from) => sheets.addText(from)}>{t("service.addText")}</PageButton>
            </>
          )}
          {mayChange && isForeign(state) && offers(state, "start_upgrade") && (
            <PageButton icon="up" run={(from) => askToUpgrade(state, t, from)}>
              {t("upgrade.start.open")}
            </PageButton>
          )}
          {ofAll.length > 0 && <RowMenu name={t("state.title")} actions={ofAll} />}
        </>
      }
    />
  );
}

/** A service that was only discovered on unmanaged hosts has no stored spec to edit or remove. */
const hasSpec = ({ unmanaged, created_at: created }: ServiceRow) => !unmanaged || created !== null;

/** Actions on all services of a cluster. */
function stateActions(state: Orchestrator, t: TFunction<"orchestrator">): RowAction[] {
  const { id: fsid, paused } = state;
  const ask = (word: "pause" | "resume" | "retry", icon: IconName, action: Action): RowAction => ({
    key: word,
    label: t(`state.${word}.button`),
    icon,
    run: (returnTo) =>
      openSheet({
        actions: [action],
        title: t(`state.${word}.title`),
        text: t(word === "resume" && isForeign(state) ? "foreign.resume" : `state.${word}.text`),
        button: t(`state.${word}.button`),
        headline: t(`state.${word}.headline`),
        returnTo,
      }),
  });
  return applicable([
    { ...ask("resume", "play", pause(fsid, false)), when: paused && offers(state, "update") },
    { ...ask("retry", "recovery", tryAgain(fsid)), when: !paused && offers(state, "retry") },
    { ...ask("pause", "clock", pause(fsid, true)), when: !paused && offers(state, "update") },
  ]);
}

/** What blocks more than one service: a pause, hosts that need attention, or a slow step. */
function Waiting({ fsid, state }: { fsid: string; state: Orchestrator }) {
  const { paused, waiting, working } = state;
  const { t } = useTranslation("orchestrator");
  const can = useCan();
  const services = useQuery(orchestrator.services(fsid)).data?.data;
  // Each service shows its own reason.
  const covered = new Set(services?.flatMap(({ id, daemons }) => [id, ...daemons]));
  const now = useNow();
  const waits = [
    ...waiting.filter(({ about, queued }) => !queued && !covered.has(about)),
    ...working
      .filter(({ since }) => secondsSince(since, now) > SLOW)
      .map(({ request, headline, status, since }) => ({ about: request, why: `${headline}: ${status}`, since })),
  ];
  if (!paused && waits.length === 0) return null;
  const [resume] = stateActions(state, t);
  return (
    <Alert
      color="orange"
      variant="light"
      icon={<Icon name="clock" />}
      title={t(paused ? "state.paused" : "state.waiting")}
    >
      <div className={classes.banner}>
        {paused ? (
          <p>{t(isForeign(state) ? "foreign.paused" : "state.pausedText")}</p>
        ) : (
          <ul className="calamari-plain">
            {waits.map(({ about, why, since }) => (
              <li key={`${about} ${why}`}>
                <Waited why={why} since={since} />
              </li>
            ))}
          </ul>
        )}
        {paused && resume && can("orchestrator", "update") && <CardButton run={resume.run}>{resume.label}</CardButton>}
      </div>
    </Alert>
  );
}

function serviceColumns(fsid: string, t: TFunction<"orchestrator">, format: Format): Column<ServiceRow>[] {
  return [
    plainColumn("name", t("service.column.name"), ({ id }) => id),
    {
      key: "running",
      title: t("service.column.running"),
      cell: ({ running, size, daemons }) => t("service.runningOf", { running, size: size ?? daemons.length }),
      sort: ({ running }) => running,
    },
    {
      key: "status",
      title: t("service.column.status"),
      cell: ({ status, why, waiting_since: since, unmanaged, ...row }) => (
        <>
          {unmanaged ? (
            <span className="calamari-quiet">{t("service.unmanaged")}</span>
          ) : (
            <ServiceMark status={status} />
          )}
          {why && (
            <div className="calamari-quiet">
              <Waited why={why} since={since} />
            </div>
          )}
          {!why && <WhyNoCommands fsid={fsid} row={row} />}
        </>
      ),
      sort: ({ status, why }) => `${status} ${why}`,
    },
    {
      key: "placement",
      title: t("service.column.placement"),
      cell: ({ placement }) => <span className="calamari-code">{placement}</span>,
      sort: ({ placement }) => placement,
      optional: true,
    },
    {
      key: "daemons",
      title: t("service.column.daemons"),
      cell: ({ daemons }) => <Links names={daemons} as={HostLink} />,
      sort: ({ daemons }) => daemons.join(" "),
      optional: true,
    },
    {
      key: "changed",
      title: t("service.column.changed"),
      cell: ({ changed_at: at, changed_by: user }) => at && t("service.changed", { time: format.full(at), user }),
      sort: ({ changed_at: at }) => at ?? "",
      extra: true,
    },
  ];
}

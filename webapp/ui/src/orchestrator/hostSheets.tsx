import { Text } from "@mantine/core";
import { useQuery } from "@tanstack/react-query";
import type { TFunction } from "i18next";
import { useMemo } from "react";
import { useTranslation } from "react-i18next";
import type { Action } from "@/api/action";
import { osdAction } from "@/api/actions";
import { safeToDestroy } from "@/api/checks";
import { impactOf } from "@/api/impact";
import { queries } from "@/api/queries";
import type { ServerRow } from "@/api/types";
import { CodeBlock } from "@/components/CodeBlock";
import { removeAction, type RowAction } from "@/components/RowMenu";
import { type Check, type Focus, type FormField, openForm, openSheet } from "@/components/sheets";
import { useCan } from "@/components/useCan";
import { osdsOf } from "@/hosts/data";
import { addHost, editHost, hostCommand, type HostVerb, removeHost } from "./actions";
import { hostAdmission } from "./admission";
import { hostId, type HostRow, labelsOf } from "./data";
import { dryRun } from "./plans";
import { isForeign, offers } from "./useOrchestrated";

type T = TFunction<"orchestrator">;

const COPY_KEY = "ceph cephadm get-pub-key > ceph.pub && ssh-copy-id -f -i ceph.pub root@HOST";

/** What the server calls each action of a managed host. */
const COMMANDS: Record<string, string> = {
  labels: "update",
  activate: "activate",
  exit: "exit_maintenance",
  enter: "enter_maintenance",
  stopDraining: "stop_draining",
  drain: "drain",
  remove: "delete",
  giveUp: "give_up",
};

/** Actions on hosts that Calamari manages or may manage. */
export function useManagedHostSheets(fsid: string) {
  const { t } = useTranslation("orchestrator");
  const can = useCan();
  return useMemo(() => {
    const add = (server: ServerRow, returnTo: Focus = null) => {
      const host = server.hostname;
      openForm({
        title: t("host.add.title", { host }),
        text: server.agent.manage ? t("host.add.text") : <UnmanagedNote host={host} />,
        button: t("host.add.button"),
        fields: hostFields(t),
        initial: { labels: "", location: "", addr: "" },
        action: (parsed) => addHost(fsid, server.fqdn, parsed),
        headline: () => t("host.add.headline", { host }),
        desiredState: true,
        returnTo,
      });
    };

    const addToCephadm = (returnTo: Focus) =>
      openForm({
        title: t("foreign.add.title"),
        text: (
          <>
            <Text mb="xs">{t("foreign.add.text")}</Text>
            <CodeBlock text={COPY_KEY} label={t("foreign.add.key")} />
          </>
        ),
        button: t("host.add.button"),
        fields: [
          { name: "name", label: t("foreign.add.name"), help: t("foreign.add.nameHelp"), required: true },
          { name: "addr", label: t("host.addr"), help: t("foreign.add.addrHelp") },
          ...hostFields(t).filter(({ name }) => name === "labels"),
          { name: "location", label: t("host.location"), kind: "words", placeholder: "root=default rack=r1" },
        ],
        initial: { name: "", labels: "", location: "", addr: "" },
        action: ({ name, ...values }) => addHost(fsid, String(name), values),
        headline: ({ name }) => t("host.add.headline", { host: name }),
        returnTo,
      });

    const addAll = (servers: readonly ServerRow[], returnTo: Focus) => {
      const hosts = servers.map(({ hostname }) => hostname).join(", ");
      openSheet({
        actions: servers.map(({ fqdn }) => addHost(fsid, fqdn, {})),
        title: t("host.add.title", { host: hosts }),
        text: t("host.add.text"),
        button: t("host.add.buttonOf", { count: servers.length }),
        headline: t("host.add.headline", { host: hosts }),
        desiredState: true,
        returnTo,
      });
    };

    const edit = (host: HostRow, server: ServerRow, returnTo: Focus = null) => {
      const labels = labelsOf(host);
      const own = host.labels.filter((label) => !labels.includes(label));
      openForm({
        title: t(isForeign(host) ? "foreign.editTitle" : "host.edit.title", { host: host.name }),
        text: t("host.edit.text"),
        button: t("host.edit.button"),
        fields: hostFields(t).filter(({ name }) => name !== "location" || !isForeign(host)),
        initial: {
          labels: labels.join(" "),
          location: Object.entries(host.location)
            .map((one) => one.join("="))
            .join(" "),
          addr: host.addr,
        },
        changesOnly: true,
        action: ({ labels: wanted, ...rest }) =>
          editHost(fsid, host, { ...rest, ...(wanted ? { labels: [...(wanted as string[]), ...own] } : {}) }),
        dryRun: isForeign(host) ? undefined : async ([change]) => moveChecks(change!, osdsOf(server, fsid), t),
        headline: () => t("host.edit.headline", { host: host.name }),
        returnTo,
      });
    };

    /** A command of the API with a sheet of its name in the catalogue. */
    const ask = (host: HostRow, verb: HostVerb, more: Partial<Parameters<typeof openSheet>[0]> = {}) => {
      const values = { host: host.name, daemons: host.daemons.join(", ") || t("host.noDaemons") };
      openSheet({
        actions: [hostCommand(fsid, host, verb)],
        title: t(`host.${verb}.title`, values),
        text: t(`host.${verb}.text`, values),
        button: t(`host.${verb}.button`),
        headline: t(`host.${verb}.headline`, values),
        desiredState: true,
        ...more,
      });
    };

    const drain = (host: HostRow, server: ServerRow, returnTo: Focus = null) =>
      ask(host, "drain", { checks: drainChecks(fsid, host, osdsOf(server, fsid), t), typed: host.name, returnTo });

    const enter = (host: HostRow, server: ServerRow, returnTo: Focus = null) =>
      ask(host, "enter_maintenance", {
        checks: hostAdmission(fsid, hostId(host), osdsOf(server, fsid), t),
        typed: host.name,
        returnTo,
      });

    const remove = (host: HostRow, returnTo: Focus = null) =>
      openSheet({
        actions: [removeHost(fsid, host)],
        title: t("host.remove.title", { host: host.name }),
        text: t(isForeign(host) ? "foreign.removeHost" : "host.remove.text"),
        button: t("host.remove.button"),
        headline: t("host.remove.headline", { host: host.name }),
        desiredState: true,
        danger: true,
        returnTo,
      });

    const giveUp = (host: HostRow, server: ServerRow, returnTo: Focus = null) => {
      const osds = osdsOf(server, fsid);
      ask(host, "give_up", {
        danger: true,
        checks: osds.length > 0 ? safeToDestroy(fsid, osds) : undefined,
        typed: host.name,
        always: true,
        returnTo,
      });
    };

    /** The actions that the signed-in user may run now. `host`: undefined until it is added. */
    const actionsOf = (server: ServerRow, host: HostRow | undefined): RowAction[] => {
      if (!host) {
        return can("orchestrator", "create") && server.managed
          ? [{ key: "add", label: t("host.add.action"), icon: "plus", run: (from) => add(server, from) }]
          : [];
      }
      const { status } = host;
      const silent = status === "offline" || status === "unmanaged";
      const actions: RowAction[] = [];
      if (can("orchestrator", "update") && status !== "leaving") {
        actions.push({
          key: "labels",
          label: t(isForeign(host) ? "foreign.editHost" : "host.edit.action"),
          icon: "edit",
          run: (from) => edit(host, server, from),
        });
        actions.push({
          key: "activate",
          label: t("host.activate.button"),
          icon: "play",
          run: (returnTo) => ask(host, "activate", { returnTo }),
        });
        if (status === "maintenance") {
          actions.push({
            key: "exit",
            label: t("host.exit_maintenance.button"),
            icon: "play",
            run: (returnTo) => ask(host, "exit_maintenance", { returnTo }),
          });
        } else if (!silent) {
          actions.push({
            key: "enter",
            label: t("host.enter_maintenance.button"),
            icon: "clock",
            run: (from) => enter(host, server, from),
          });
        }
        if (status === "draining") {
          actions.push({
            key: "stopDraining",
            label: t("host.stop_draining.button"),
            icon: "undo",
            run: (returnTo) => ask(host, "stop_draining", { returnTo }),
          });
        } else if (!silent) {
          actions.push({
            key: "drain",
            label: t("host.drain.button"),
            icon: "recovery",
            run: (from) => drain(host, server, from),
          });
        }
      }
      if (can("orchestrator", "delete") && status !== "leaving") {
        if (host.daemons.length === 0) {
          actions.push(removeAction(t("host.remove.button"), (from) => remove(host, from)));
        } else if (silent) {
          actions.push({
            key: "giveUp",
            label: t("host.give_up.button"),
            icon: "trash",
            danger: true,
            run: (from) => giveUp(host, server, from),
          });
        }
      }
      return actions.filter(({ key }) => offers(host, COMMANDS[key]!));
    };

    /** For several: those that allow it can be added together. */
    const bulk = (servers: ServerRow[]): RowAction[] =>
      can("orchestrator", "create") && servers.every(({ agent }) => agent.manage)
        ? [
            {
              key: "add",
              label: t("host.add.buttonOf", { count: servers.length }),
              icon: "plus",
              run: (from) => addAll(servers, from),
            },
          ]
        : [];

    return { actionsOf, addToCephadm, bulk };
  }, [fsid, t, can]);
}

function hostFields(t: T): FormField[] {
  return [
    { name: "labels", label: t("host.labels"), help: t("host.labelsHelp"), kind: "words" },
    {
      name: "location",
      label: t("host.location"),
      help: t("host.locationHelp"),
      kind: "words",
      placeholder: "rack=r1",
    },
    { name: "addr", label: t("host.addr"), help: t("host.addrHelp"), advanced: true },
  ];
}

/** Says which OSDs a new location takes along. The server's dry run has the risks of that. */
function moveChecks({ body }: Action, osds: number[], t: T): Check[] {
  const { location = {} } = body as { location?: object };
  if (Object.keys(location).length === 0 || osds.length === 0)
    return [{ key: "location", tone: "ok", text: t("host.edit.stays") }];
  const detail = osds.map((id) => `osd.${id}`).join(", ");
  return [{ key: "location", tone: "warn", text: t("host.edit.moves"), detail }];
}

/** Where its daemons move, and how much data moves. cephadm has no plan to show, so its host must be able to stop. */
function drainChecks(fsid: string, host: HostRow, osds: number[], t: T) {
  return async (signal: AbortSignal): Promise<Check[]> => {
    const out = osds.map((id) => osdAction(fsid, { id }, "out"));
    const [copied, planned] = await Promise.all([
      osds.length > 0 ? impactOf(fsid, out, signal) : [],
      isForeign(host)
        ? hostAdmission(fsid, hostId(host), [], t)(signal)
        : dryRun(fsid, { specs: [], without: [host.name] }, signal),
    ]);
    return [...copied, ...planned];
  };
}

/** Only the host's own configuration can allow management. */
function UnmanagedNote({ host }: { host: string }) {
  const { t } = useTranslation("orchestrator");
  const command = useQuery(queries.info()).data?.data.bootstrap_rhel;
  return (
    <>
      <Text mb="xs">{t("host.add.reports", { host })}</Text>
      {command && <CodeBlock text={`${command} --manage`} label={t("host.add.allow")} />}
    </>
  );
}

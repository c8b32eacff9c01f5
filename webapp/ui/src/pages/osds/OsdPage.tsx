import { useQuery } from "@tanstack/react-query";
import { useNavigate } from "@tanstack/react-router";
import { lazy, Suspense, useMemo } from "react";
import { useTranslation } from "react-i18next";
import { queries } from "@/api/queries";
import type { OsdRow } from "@/api/types";
import { type Command, useCommands } from "@/app/commands";
import { PageLink, useFsid, useObjectId } from "@/app/links";
import { PageButton } from "@/components/buttons";
import { ObjectGate } from "@/components/ObjectGate";
import { Page } from "@/components/Page";
import { applicable, removeAction, type RowAction, RowMenu } from "@/components/RowMenu";
import { StateMark } from "@/components/StateMark";
import { TabbedView } from "@/components/TabbedView";
import { useCan } from "@/components/useCan";
import { Devices } from "@/devices/Devices";
import { ObjectGraphs } from "@/graphs/ObjectGraphs";
import { daemonActions } from "@/orchestrator/daemons";
import { isForeign } from "@/orchestrator/useOrchestrated";
import { OsdStateMark } from "./columns";
import { joinOsds } from "./data";
import { OsdAttributes } from "./OsdAttributes";
import { OsdCounters } from "./OsdCounters";
import { OsdDown } from "./OsdDown";
import { OsdHistory } from "./OsdHistory";
import { OsdPgs } from "./OsdPgs";
import { OsdReplace } from "./OsdReplace";
import { removalSheets } from "./removalSheets";
import { type ManagedOsd, stageOf, useManagedOsd } from "./removing";
import { useOsdSheets } from "./sheets";

// Only on a managed host.
const OsdReplacement = lazy(() => import("./OsdReplacement"));

export default function OsdPage() {
  const { t } = useTranslation("osds");
  const fsid = useFsid();
  const id = useObjectId();
  // Out of the list that the stream keeps fresh.
  const query = useQuery(queries.osds(fsid));
  const osd = query.data?.data.find((one) => String(one.id) === id);
  const name = `osd.${id}`;
  const managed = useManagedOsd(fsid, osd);
  return (
    <Page
      page="osds"
      object={name}
      summary={
        osd && (
          <>
            <OsdStateMark osd={joinOsds([osd], undefined, undefined)[0]!} t={t} />
            {managed?.removal && <RemovalMark removal={managed.removal} />}
          </>
        )
      }
      actions={osd && <Actions fsid={fsid} osd={osd} managed={managed} />}
    >
      <ObjectGate page="osds" name={name} query={query} found={osd}>
        {(found) => (
          <div className="calamari-stack">
            {!found.up && !found.destroyed && <OsdDown fsid={fsid} osd={found} daemon={managed?.daemon} />}
            <Parts fsid={fsid} osd={found} managed={managed} />
          </div>
        )}
      </ObjectGate>
    </Page>
  );
}

/** The removal or replacement status, shown on every tab. */
function RemovalMark({ removal }: { removal: NonNullable<ManagedOsd["removal"]> }) {
  const { t } = useTranslation("orchestrator");
  return (
    <StateMark tone="warn" icon="recovery">
      <PageLink page="osds" id={removal.osd} search={{ tab: "replace" }}>
        {t(`removal.short.${removal.replace ? stageOf(removal) : "leaving"}`)}
      </PageLink>
    </StateMark>
  );
}

/** These would orphan the daemon on a managed host, where the orchestrator removes OSDs. */
const BY_HAND = ["destroy", "purge"];

function useActions(fsid: string, osd: OsdRow, managed: ManagedOsd | undefined): RowAction[] {
  const { t } = useTranslation("orchestrator");
  const navigate = useNavigate();
  const can = useCan();
  const sheets = useOsdSheets(fsid);
  const daemon = managed?.daemon;
  const mayRemove = managed !== undefined && !managed.removal && !managed.whyNot && can("orchestrator", "create");
  const [foreign, wipes] = [managed !== undefined && isForeign(managed.host), managed?.wipes ?? false];
  return useMemo(() => {
    const usual = sheets.actionsOf(osd, () => void navigate({ to: `/cluster/${fsid}/osds` }));
    if (!daemon && !mayRemove) return usual;
    const ways = removalSheets(fsid, osd, { foreign, wipes }, t);
    return [
      ...usual.filter(({ key }) => osd.destroyed || !BY_HAND.includes(key)),
      ...(daemon && can("orchestrator", "update") ? daemonActions(fsid, daemon, t) : []),
      ...applicable([
        { key: "replace", label: t("removal.replace.button"), icon: "recovery", when: mayRemove, run: ways.replace },
        removeAction(t("removal.remove.action"), ways.remove, { when: mayRemove && !osd.destroyed }),
      ]),
    ];
  }, [fsid, osd, daemon, mayRemove, foreign, wipes, sheets, navigate, can, t]);
}

function Actions({ fsid, osd, managed }: { fsid: string; osd: OsdRow; managed: ManagedOsd | undefined }) {
  const { t } = useTranslation("osds");
  const actions = useActions(fsid, osd, managed);
  const name = `osd.${osd.id}`;
  const commands = useMemo<Command[]>(
    () =>
      actions.map(({ key, label, icon, run }) => ({
        id: `osd.${key}`,
        label: t("command", { action: label, osd: name }),
        icon,
        run: () => run(null),
      })),
    [actions, name, t],
  );
  useCommands(commands);
  const [first] = actions;
  if (!first) return null;
  const edit = actions.find(({ key }) => key === "edit");
  return (
    <>
      {!first.danger && <PageButton run={first.run}>{first.label}</PageButton>}
      {edit && (
        <PageButton icon="edit" run={edit.run}>
          {edit.label}
        </PageButton>
      )}
      <RowMenu name={name} actions={actions} />
    </>
  );
}

function Parts({ fsid, osd, managed }: { fsid: string; osd: OsdRow; managed: ManagedOsd | undefined }) {
  const { t } = useTranslation("osds");
  const sheets = useOsdSheets(fsid);
  const id = osd.id ?? 0;
  const tabs = [
    { key: "attributes", label: t("tab.attributes"), content: () => <OsdAttributes fsid={fsid} osd={osd} /> },
    { key: "pgs", label: t("tab.pgs"), content: () => <OsdPgs fsid={fsid} id={id} /> },
    { key: "devices", label: t("tab.devices"), content: () => <Devices fsid={fsid} of={{ daemon: `osd.${id}` }} /> },
    { key: "counters", label: t("tab.counters"), content: () => <OsdCounters fsid={fsid} id={id} /> },
    {
      key: "replace",
      label: t("tab.replace"),
      content: () =>
        managed ? (
          <Suspense fallback={null}>
            <OsdReplacement fsid={fsid} osd={osd} managed={managed} />
          </Suspense>
        ) : (
          <OsdReplace fsid={fsid} osd={osd} sheets={sheets} />
        ),
    },
    {
      key: "graphs",
      label: t("tab.graphs"),
      content: () => <ObjectGraphs fsid={fsid} scope="osd" object={String(id)} title={t("tab.graphs")} />,
    },
    { key: "history", label: t("tab.history"), content: () => <OsdHistory fsid={fsid} id={id} /> },
  ];
  return <TabbedView label={`osd.${id}`} tabs={tabs} />;
}

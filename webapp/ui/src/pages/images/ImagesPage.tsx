import { Alert } from "@mantine/core";
import { useQuery } from "@tanstack/react-query";
import { useSearch } from "@tanstack/react-router";
import { useMemo } from "react";
import { useIsConnected } from "@/api/clusters";
import { type Command, useCommands } from "@/app/commands";
import { PageLink } from "@/app/links";
import { NewButton } from "@/components/buttons";
import { Card } from "@/components/Card";
import { Page } from "@/components/Page";
import { type Tab, TabbedView } from "@/components/TabbedView";
import { Icon } from "@/icons";
import { BusiestTab } from "./BusiestTab";
import { type Context, imageQueries, KEEP_WATCHED, useImageContext } from "./data";
import { ImageList } from "./ImageList";
import classes from "./Images.module.css";
import { createImage } from "./imageSheets";
import { NamespacesTab } from "./NamespacesTab";
import { AccessNotes, Running, StaleNote } from "./Notes";
import { OwnersTab } from "./OwnersTab";
import { SchedulesCard } from "./SchedulesCard";
import { SpaceTab } from "./SpaceTab";
import { TrashTab } from "./TrashTab";

const ROLLING_BACK = { unfinished: "rollback" };
/** Images that a note names. */
const NAMED = 5;

export default function ImagesPage() {
  const context = useImageContext();
  const { t, fsid, format, namespaces, may } = context;
  const { place } = useSearch({ strict: false }) as { place?: string };
  const reply = useQuery(imageQueries.namespaces(fsid, KEEP_WATCHED)).data;
  const noPool = reply?.data.length === 0;
  const inTrash = namespaces.reduce((sum, row) => sum + row.trash_images, 0);
  // The smaller profiles of a connection leave images out, so each tab would fail for the reason that is shown.
  const shut =
    useIsConnected(fsid) &&
    namespaces.length > 0 &&
    namespaces.every(({ problem }) => problem?.code === "no_list_caps");
  const mayCreate = may("create") && namespaces.length > 0 && !shut;
  useCommands(
    useMemo<Command[]>(
      () =>
        mayCreate
          ? [{ id: "image.create", label: t("create.title"), icon: "plus", run: () => createImage(context) }]
          : [],
      [mayCreate, context, t],
    ),
  );
  const tabs: Tab[] = [
    {
      key: "images",
      label: t("tab.images"),
      content: () => (noPool ? <NoPool context={context} /> : <ImageList context={context} />),
    },
    { key: "busiest", label: t("tab.busiest"), content: () => <BusiestTab context={context} /> },
    { key: "owners", label: t("tab.owners"), content: () => <OwnersTab context={context} /> },
    {
      key: "trash",
      label: t("tab.trash"),
      hint: inTrash > 0 && format.number(inTrash),
      content: () => <TrashTab context={context} />,
    },
    { key: "space", label: t("tab.space"), content: () => <SpaceTab context={context} /> },
    { key: "schedules", label: t("tab.schedules"), content: () => <SchedulesCard context={context} /> },
    { key: "namespaces", label: t("tab.namespaces"), content: () => <NamespacesTab context={context} /> },
  ];
  return (
    <Page
      page="images"
      lead={t("lead")}
      actions={
        mayCreate && <NewButton run={(from) => createImage(context, from, place)}>{t("create.label")}</NewButton>
      }
    >
      <div className={`calamari-stack ${classes.notes}`}>
        <Rollbacks context={context} />
        <AccessNotes namespaces={namespaces} />
        {!shut && <StaleNote reply={reply} />}
        <Running />
      </div>
      {!shut && <TabbedView label={t("tab.images")} tabs={tabs} />}
    </Page>
  );
}

function NoPool({ context: { t } }: { context: Context }) {
  return (
    <Card title={t("noPool.title")}>
      <p className={classes.text}>{t("noPool.text")}</p>
      <PageLink page="pools">{t("noPool.link")}</PageLink>
    </Card>
  );
}

/** Whatever the list's filter and page are. */
function Rollbacks({ context: { t, fsid } }: { context: Context }) {
  const rows = useQuery(imageQueries.ids(fsid, ROLLING_BACK)).data?.data ?? [];
  if (rows.length === 0) return null;
  return (
    <Alert
      role="note"
      color="red"
      variant="light"
      icon={<Icon name="error" />}
      title={t("note.rollbacks", { count: rows.length })}
    >
      <p>{t("note.rollback")}</p>
      <ul className="calamari-plain calamari-break">
        {rows.slice(0, NAMED).map(({ id }) => (
          <li key={id}>
            <PageLink page="images" id={id} search={{ tab: "snapshots" }} className="calamari-inlink" />
          </li>
        ))}
      </ul>
    </Alert>
  );
}

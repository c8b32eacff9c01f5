import { Alert } from "@mantine/core";
import { useQuery } from "@tanstack/react-query";
import { useNavigate } from "@tanstack/react-router";
import { useEffect, useMemo } from "react";
import { isNotFound } from "@/api/problem";
import { type Command, useCommands } from "@/app/commands";
import { useObjectId } from "@/app/links";
import { pageHref } from "@/app/pages";
import { ActionButtons } from "@/components/buttons";
import { Missing } from "@/components/Missing";
import { ObjectGate } from "@/components/ObjectGate";
import { Page } from "@/components/Page";
import { RowMenu } from "@/components/RowMenu";
import { type Tab, TabbedView } from "@/components/TabbedView";
import { UsedByCard } from "@/components/UsedByCard";
import { ObjectGraphs } from "@/graphs/ObjectGraphs";
import { Icon } from "@/icons";
import { ImageMarks } from "./cells";
import { type Context, imageQueries, type ImageRow, useImageContext } from "./data";
import { ImageList } from "./ImageList";
import classes from "./Images.module.css";
import { imageActions } from "./imageSheets";
import { ImageSummary } from "./ImageSummary";
import { AccessNotes, Running, StaleNote } from "./Notes";
import { page } from "./route";
import { SchedulesCard } from "./SchedulesCard";
import { SnapshotsCard } from "./SnapshotsCard";
import { graphObject, namespaceOf } from "./words";

/** Actions that have a button; the others are in the menu. */
const BUTTONS = new Set(["promote", "resize", "snapshot", "remove"]);

export default function ImagePage() {
  const context = useImageContext();
  const { t, fsid, namespaces } = context;
  const id = useObjectId();
  const query = useQuery(imageQueries.image(fsid, id));
  const gone = isNotFound(query.error);
  const image = gone ? undefined : query.data?.data;
  useFollowRename(fsid, gone ? query.data?.data : undefined);
  return (
    <Page
      page="images"
      object={id}
      summary={image && !image.error && <ImageMarks image={image} />}
      actions={image && <Actions context={context} image={image} />}
    >
      <div className={`calamari-stack ${classes.notes}`}>
        {image && <Trouble context={context} image={image} />}
        {image && <Restrictions context={context} image={image} />}
        <AccessNotes namespaces={namespaces.filter((row) => row.id === namespaceOf(id))} />
        {image && <StaleNote reply={query.data} />}
        {image && <Missing parts={[{ what: t("note.notReloaded"), query }]} />}
        <Running image={id} />
      </div>
      <ObjectGate page="images" name={id} query={gone ? { isPending: false, error: null } : query} found={image}>
        {(found) => <Parts key={id} context={context} image={found} />}
      </ObjectGate>
    </Page>
  );
}

/** Goes to the new address of an image that has disappeared from this one. */
function useFollowRename(fsid: string, lost: ImageRow | undefined): void {
  const navigate = useNavigate();
  const { pool = "", namespace = "", image_id: imageId = "" } = lost ?? {};
  const found = useQuery({
    ...imageQueries.ids(fsid, { pool, namespace, image_id: imageId }),
    enabled: imageId !== "",
    gcTime: 0,
  }).data?.data[0]?.id;
  useEffect(() => {
    if (found) void navigate({ to: pageHref(page, fsid, found), search: true, replace: true });
  }, [found, fsid, navigate]);
}

function Trouble({ context: { t }, image: { error, unfinished } }: { context: Context; image: ImageRow }) {
  if (!error && !unfinished) return null;
  return (
    <Alert
      role="note"
      color={error || unfinished === "rollback" ? "red" : "orange"}
      variant="light"
      icon={<Icon name="error" />}
    >
      {error && <p>{t("state.damaged", { reason: error })}</p>}
      {unfinished && <p>{t(`note.${unfinished}`)}</p>}
    </Alert>
  );
}

/** Why actions are missing. `Trouble` explains errors, and a schedule says which images it skips. */
function Restrictions({ context: { t }, image: { restrictions, error } }: { context: Context; image: ImageRow }) {
  const shown = restrictions.filter(
    ({ reason, refuses }) => reason !== error && refuses.some((one) => one !== "schedule"),
  );
  const labels: Record<string, string> = {
    shrink: t("restriction.shrink"),
    flatten: t("flatten.label"),
    copy: t("copy.label"),
    remove: t("remove.label"),
  };
  return shown.map(({ code, reason, refuses }) => (
    <Alert key={code} role="note" variant="light" color="orange" icon={<Icon name="info" />}>
      <p>
        {refuses.includes("change")
          ? t("restriction.all")
          : t("restriction.some", { actions: refuses.flatMap((one) => labels[one] ?? []).join(", ") })}
      </p>
      <p>{reason}</p>
    </Alert>
  ));
}

function Actions({ context, image }: { context: Context; image: ImageRow }) {
  const { t } = context;
  const actions = useMemo(() => imageActions(context, image, () => context.go()), [context, image]);
  useCommands(
    useMemo<Command[]>(
      () =>
        actions.map(({ key, label, icon, run }) => ({
          id: `image.${key}`,
          label: t("command", { action: label, image: image.name }),
          icon,
          run: () => run(null),
        })),
      [actions, image.name, t],
    ),
  );
  const others = actions.filter(({ key }) => !BUTTONS.has(key));
  return (
    <ActionButtons actions={actions.filter(({ key }) => BUTTONS.has(key))}>
      {others.length > 0 && <RowMenu name={image.id} actions={others} />}
    </ActionButtons>
  );
}

function Parts({ context, image }: { context: Context; image: ImageRow }) {
  const { t, fsid, format } = context;
  const count = (number: number) => number > 0 && format.number(number);
  const tabs: Tab[] = [
    {
      key: "summary",
      label: t("tab.summary"),
      content: () => (
        <div className="calamari-stack">
          <ImageSummary context={context} image={image} />
          <UsedByCard fsid={fsid} kind="rbd_image" id={image.id} />
        </div>
      ),
    },
    {
      key: "snapshots",
      label: t("column.snapshots"),
      hint: count(image.snapshots),
      content: () => (
        <div className="calamari-stack">
          <SnapshotsCard context={context} image={image} />
          <SchedulesCard context={context} image={image} />
        </div>
      ),
    },
    {
      key: "clones",
      label: t("column.clones"),
      hint: count(image.clones),
      content: () => <ImageList context={context} parent={image.id} />,
    },
    {
      key: "graphs",
      label: t("tab.graphs"),
      content: () => (
        <>
          <p className={`calamari-quiet ${classes.text}`}>{t("busiest.sparse")}</p>
          <ObjectGraphs fsid={fsid} scope="rbd_image" object={graphObject(image.id)} title={t("tab.graphs")} />
        </>
      ),
    },
  ];
  return <TabbedView label={image.id} tabs={tabs} />;
}

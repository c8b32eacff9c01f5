import { NativeSelect } from "@mantine/core";
import { useDebouncedValue } from "@mantine/hooks";
import { useMemo } from "react";
import { keys } from "@/api/keys";
import { choice, order, text, useUrlState } from "@/app/urlState";
import { Card } from "@/components/Card";
import { Cut } from "@/components/Cut";
import { type Column, DataTable, serverColumn } from "@/components/DataTable";
import { ifOffered } from "@/components/RowMenu";
import { useServerList } from "@/components/useServerList";
import { ImageMarks, mirroringText, parentLink, parentText, sharedColumns } from "./cells";
import { type Context, type ImageRow, KEEP_WATCHED } from "./data";
import { bulkActions, imageActions } from "./imageSheets";
import { OWNER_KINDS, placeOption } from "./words";

/** The API's filter for each choice. */
const SHOW = {
  all: {},
  locked: { locked: "true" },
  unlocked: { locked: "false" },
  snapshots: { snapshots__gt: "0" },
  clones: { "parent.in_trash__ne": "null" },
  parents: { clones__gt: "0" },
  mirrored: { "mirroring.mode__ne": "null" },
  notMirrored: { "mirroring.mode": "null" },
  unfinished: { unfinished__ne: "null" },
  damaged: { error__ne: "null" },
} as const;
const SHOWN = Object.keys(SHOW) as (keyof typeof SHOW)[];
const OWNERS = ["any", ...OWNER_KINDS, "null"] as const;
const SORTED = [
  "id",
  "locked",
  "size",
  "used_bytes",
  "owner.name",
  "parent.name",
  "snapshots",
  "clones",
  "last_opened",
  "mirroring.primary",
  "data_pool",
  "created_at",
  "image_id",
];
/** `place` is the id of a namespace; that of a default one stands for its whole pool. */
const SEARCH = {
  find: text(),
  sort: order(SORTED),
  place: text(),
  show: choice(SHOWN, "all"),
  owner: choice(OWNERS, "any"),
};
/** Milliseconds. */
const TYPING = 150;

function imageColumns(context: Context, troubled: boolean): Column<ImageRow>[] {
  const { t, format } = context;
  const shared = sharedColumns(context);
  const own = serverColumn<ImageRow>;
  return [
    shared.image,
    own("locked", t("column.state"), (image) => <ImageMarks image={image} />, { optional: !troubled }),
    { ...shared.size, optional: troubled },
    { ...shared.used, optional: true },
    shared.owner,
    own(
      "parent.name",
      t("column.parent"),
      ({ parent }) => parent && <Cut title={parentText(context, parent)}>{parentLink(context, parent)}</Cut>,
    ),
    shared.snapshots,
    own("clones", t("column.clones"), ({ clones }) => (clones ? format.number(clones) : null), {
      end: true,
      extra: true,
    }),
    { ...shared.opened, extra: true },
    own(
      "mirroring.primary",
      t("column.mirroring"),
      ({ mirroring }) => <Cut title={mirroringText(context, mirroring)} />,
      { extra: true },
    ),
    own("features", t("column.features"), ({ features }) => <Cut title={features.join(", ")} />, {
      field: undefined,
      extra: true,
    }),
    own("data_pool", t("column.dataPool"), (image) => <Cut title={image.data_pool ?? ""} />, { extra: true }),
    own(
      "created_at",
      t("column.created"),
      (image) => image.created_at && <Cut title={format.full(image.created_at)} />,
      { extra: true },
    ),
    own("image_id", t("column.imageId"), (image) => image.image_id, { extra: true }),
  ];
}

/** The server sorts, filters and pages it. With `parent`, the clones of that image. */
export function ImageList({ context, parent }: { context: Context; parent?: string }) {
  const { t, fsid, namespaces } = context;

  const [{ find, sort, place, show, owner }, set] = useUrlState(SEARCH);
  const [search] = useDebouncedValue(find, TYPING);
  const chosen = namespaces.find(({ id }) => id === place);
  const [pool, namespace] = chosen ? [chosen.pool, chosen.name] : place.split("/");
  const words = {
    search,
    sort,
    pool,
    namespace,
    "parent.id": parent,
    "owner.kind": owner === "any" ? undefined : owner,
    ...SHOW[show],
  };
  const { rows, remote, query } = useServerList<ImageRow>(
    [...keys.resource(fsid, "rbd_image"), "list"],
    `/api/v2/cluster/${fsid}/rbd_image`,
    words,
    { every: KEEP_WATCHED },
  );
  // A phone has room for either the state or the size.
  const troubled = rows.some(({ error, unfinished }) => error || unfinished);
  const columns = useMemo(() => imageColumns(context, troubled), [context, troubled]);
  const filtered = place !== "" || show !== "all" || owner !== "any";
  const filters = (
    <>
      <NativeSelect
        size="xs"
        aria-label={t("field.place")}
        value={place}
        onChange={(event) => set({ place: event.currentTarget.value })}
        data={[
          { value: "", label: t("filter.anyPool") },
          ...namespaces.map(placeOption),
          ...(place && !chosen ? [place] : []),
        ]}
      />
      <NativeSelect
        size="xs"
        aria-label={t("column.owner")}
        value={owner}
        onChange={(event) => set({ owner: event.currentTarget.value as typeof owner })}
        data={OWNERS.map((value) => ({ value, label: t(`filter.owner.${value}`) }))}
      />
      <NativeSelect
        size="xs"
        aria-label={t("column.state")}
        value={show}
        onChange={(event) => set({ show: event.currentTarget.value as typeof show })}
        data={SHOWN.map((value) => ({ value, label: t(`filter.show.${value}`) }))}
      />
    </>
  );
  return (
    <Card title={t(parent ? "column.clones" : "tab.images")} titleHidden query={query} lines={8}>
      {() => (
        <DataTable
          main="images"
          caption={t("caption.images")}
          columns={columns}
          rows={rows}
          rowKey={({ id }) => id}
          onOpen={({ id }) => context.go(id)}
          actions={(image) => imageActions(context, image)}
          bulk={ifOffered((images: ImageRow[]) => bulkActions(context, images))}
          remote={remote}
          empty={t(filtered ? "empty.filtered" : parent ? "empty.clones" : "empty.images")}
          toolbar={filters}
          maxHeight="max(20rem, calc(100dvh - 18rem))"
        />
      )}
    </Card>
  );
}

import type { ReactNode } from "react";
import { useTranslation } from "react-i18next";
import { PageLink } from "@/app/links";
import { Cut } from "@/components/Cut";
import type { Column } from "@/components/DataTable";
import { StateMark } from "@/components/StateMark";
import { Ago } from "@/components/Ago";
import type { Context, ImageRow } from "./data";
import classes from "./Images.module.css";
import { MirrorMark } from "./MirrorCopy";
import { ownerText } from "./words";

/** To the image's page, or to its row in the trash. */
export function ImageLink({ id, name = id, inTrash }: { id: string; name?: string; inTrash?: boolean }) {
  return (
    <PageLink page="images" id={inTrash ? undefined : id} search={inTrash ? { tab: "trash", find: id } : undefined}>
      {name}
    </PageLink>
  );
}

/** What is unusual about an image; nothing for most. */
export function ImageMarks({
  image: { error, unfinished, migration, locked, mirroring, group, restrictions },
}: {
  image: ImageRow;
}) {
  const { t } = useTranslation("images");
  return (
    <span className={classes.marks}>
      {error && (
        <StateMark tone="err">
          <Cut title={t("state.damaged", { reason: error })} />
        </StateMark>
      )}
      {unfinished && (
        <StateMark tone={unfinished === "rollback" ? "err" : "warn"} icon="warning">
          {t(`state.${unfinished}`)}
        </StateMark>
      )}
      {migration && (
        <StateMark tone="info" icon="running">
          {t("state.migration", { state: migration })}
        </StateMark>
      )}
      {group && (
        <StateMark tone="info">
          <Cut title={t("state.group", { group: group.name ?? group.group_id })} />
        </StateMark>
      )}
      {restrictions.some(({ code }) => code === "encrypted_clone") && (
        <StateMark tone="info" icon="lock">
          {t("state.encrypted")}
        </StateMark>
      )}
      {locked && (
        <StateMark tone="info" icon="lock">
          {t("state.locked")}
        </StateMark>
      )}
      {mirroring && <MirrorMark mirroring={mirroring} />}
    </span>
  );
}

export function parentText({ t }: Context, parent: NonNullable<ImageRow["parent"]>): string {
  if (parent.id === null) return t("parent.unknown");
  const snapshot = `${parent.name}@${parent.snapshot ?? ""}`;
  if (parent.in_trash) return t("parent.inTrash", { snapshot });
  return parent.snapshot_deleted ? t("parent.deleted", { snapshot }) : snapshot;
}

export function parentLink(context: Context, parent: ImageRow["parent"]): ReactNode {
  if (!parent) return null;
  const text = parentText(context, parent);
  return parent.id === null ? text : <ImageLink id={parent.id} name={text} inTrash={parent.in_trash} />;
}

export function mirroringText({ t }: Context, mirroring: ImageRow["mirroring"]): string {
  if (!mirroring) return "";
  const { mode, state, primary } = mirroring;
  if (state !== "enabled" || typeof primary !== "boolean") return `${mode}, ${state}`;
  return t(primary ? "mirroring.primary" : "mirroring.secondary", { mode });
}

type Sized = Pick<ImageRow, "size" | "used_bytes" | "owner" | "snapshots" | "last_opened">;

/** Columns of several tables: `field` is for those that the server sorts, `sort` for the others. */
export function sharedColumns({ t, format }: Context) {
  const bytes = (value: number | null) =>
    value === null ? <span className="calamari-quiet">{t("unknown")}</span> : format.bytes(value);
  return {
    image: {
      key: "id",
      field: "id",
      title: t("column.image"),
      cell: ({ id }) => (
        <Cut title={id}>
          <ImageLink id={id} />
        </Cut>
      ),
      sort: ({ id }) => id,
    } as Column<{ id: string }>,
    size: {
      key: "size",
      field: "size",
      title: t("column.size"),
      end: true,
      cell: (row) => bytes(row.size),
      sort: (row) => row.size ?? -1,
    } as Column<Pick<Sized, "size">>,
    used: {
      key: "used_bytes",
      field: "used_bytes",
      title: t("column.used"),
      end: true,
      cell: (row) => bytes(row.used_bytes),
      sort: (row) => row.used_bytes ?? -1,
    } as Column<Pick<Sized, "used_bytes">>,
    owner: {
      key: "owner.name",
      field: "owner.name",
      title: t("column.owner"),
      optional: true,
      cell: (row) => <Cut title={ownerText(row.owner)} />,
      sort: (row) => ownerText(row.owner),
    } as Column<Pick<Sized, "owner">>,
    snapshots: {
      key: "snapshots",
      field: "snapshots",
      title: t("column.snapshots"),
      end: true,
      optional: true,
      cell: (row) => (row.snapshots ? format.number(row.snapshots) : null),
      sort: (row) => row.snapshots,
    } as Column<Pick<Sized, "snapshots">>,
    opened: {
      key: "last_opened",
      field: "last_opened",
      title: t("column.opened"),
      optional: true,
      cell: (row) => <Ago time={row.last_opened} never={t("unknown")} />,
      sort: (row) => row.last_opened ?? "",
    } as Column<Pick<Sized, "last_opened">>,
  };
}

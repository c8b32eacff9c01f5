import { useMemo } from "react";
import { type Column, serverColumn } from "@/components/DataTable";
import { StateMark } from "@/components/StateMark";
import type { BucketRow, Context } from "./data";
import { NameLink, S3List, usageColumns } from "./parts";
import { bucketActions, bulkActions } from "./sheets";

/** Ceph's `rgw_max_objs_per_shard`. */
const FULL_SHARD = 100_000;

export function bucketColumns(context: Context): Column<BucketRow>[] {
  const { t, format } = context;
  const [used, objects, measured] = usageColumns<BucketRow>(context);
  const own = serverColumn<BucketRow>;
  const onOff = (value: boolean | null | undefined) => (value == null ? null : t(value ? "on" : "off"));
  const perShard = ({ objects_per_shard: count }: BucketRow) => {
    if (count == null) return null;
    return count > FULL_SHARD ? <StateMark tone="warn">{format.number(count)}</StateMark> : format.number(count);
  };
  const lock = ({ object_lock: locked, retention }: BucketRow) =>
    retention
      ? t("retention.summary", { mode: t(`retention.${retention.mode as "governance"}`), count: retention.days })
      : onOff(locked);
  const access = ({ public: open, public_by: by = [] }: BucketRow) => {
    if (open === false) return t("public.no");
    if (!open)
      return (
        <StateMark tone="quiet" icon="info">
          {t("public.unknown")}
        </StateMark>
      );
    return (
      <StateMark tone="warn" wrap>
        {t("public.yes", { by: by.map((each) => t(`public.${each as "acl"}`)).join(", ") })}
      </StateMark>
    );
  };
  return [
    own("id", t("column.name"), ({ id }) => <NameLink resource="bucket" id={id} />, { optional: false }),
    own("owner", t("column.owner"), ({ owner, account }) =>
      account ? t("account", { account }) : owner && <NameLink resource="s3_user" id={owner} />,
    ),
    own("public", t("column.public"), access),
    used,
    objects,
    own("objects_per_shard", t("column.perShard"), perShard, { end: true, extra: true }),
    own("shards", t("column.shards"), ({ shards }) => shards, { end: true, extra: true }),
    own(
      "rules",
      t("column.rules"),
      (row) => (["policy", "lifecycle"] as const).flatMap((kind) => (row[kind] ? t(`${kind}.title`) : [])).join(", "),
      { field: undefined },
    ),
    own("versioning", t("column.versioning"), ({ versioning }) => onOff(versioning)),
    own("object_lock", t("column.lock"), lock, { extra: true }),
    own("placement", t("column.placement"), ({ placement }) => placement, { extra: true }),
    own("zonegroup", t("column.zonegroup"), ({ zonegroup }) => zonegroup, { extra: true }),
    own("created_at", t("column.created"), ({ created_at: time }) => time && format.full(time), { extra: true }),
    measured,
  ];
}

export function BucketList({ context, owner }: { context: Context; owner?: string }) {
  const { t } = context;
  const columns = useMemo(() => bucketColumns(context), [context]);
  return (
    <S3List
      context={context}
      resource="bucket"
      caption={t("caption")}
      columns={columns}
      actions={(bucket) => bucketActions(context, bucket)}
      bulk={(buckets) => bulkActions(context, buckets)}
      empty={t(owner ? "emptyOfOwner" : "empty")}
      only={owner ? { owner__eq: owner } : undefined}
    />
  );
}

import { Cut } from "@/components/Cut";
import { type Column, serverColumn } from "@/components/DataTable";
import { Meter } from "@/components/Meter";
import { ObjectLink, PoolLink } from "@/components/ObjectLink";
import { StateMark } from "@/components/StateMark";
import { Ago } from "@/components/Ago";
import type { Context, SubvolumeRow } from "./data";

const STATES = {
  complete: ["ok", "ok"],
  pending: ["info", "clock"],
  "in-progress": ["info", "running"],
  canceled: ["warn", "cancel"],
  failed: ["err", "error"],
  "snapshot-retained": ["quiet", "camera"],
  unreadable: ["err", "error"],
} as const;

function stateMark({ t, format }: Context, { state, clone_percent: percent, used_percent: used }: SubvolumeRow) {
  if (state === "complete" && (used ?? 0) >= 100) return <StateMark tone="err">{t("state.full")}</StateMark>;
  if (!state || !(state in STATES)) return state;
  const known = state as keyof typeof STATES;
  return (
    <StateMark tone={STATES[known][0]} icon={STATES[known][1]}>
      {typeof percent === "number"
        ? t("state.percent", { percent: format.percent(percent / 100) })
        : t(`state.${known}`)}
    </StateMark>
  );
}

function ownerText({ t }: Context, { owner }: SubvolumeRow): string {
  return owner ? t(`owner.${owner.kind}`, { name: [owner.namespace, owner.name].filter(Boolean).join("/") }) : "";
}

/** The subvolume's own page shows all but the first as facts. */
export function subvolumeColumns(context: Context): Column<SubvolumeRow>[] {
  const { t, format } = context;
  const column = serverColumn<SubvolumeRow>;
  return [
    column(
      "id",
      t("column.id"),
      ({ id }) => (
        <Cut title={id}>
          <ObjectLink kind="subvolume" id={id} />
        </Cut>
      ),
      { optional: false },
    ),
    column("state", t("column.state"), (row) => stateMark(context, row)),
    column(
      "used_bytes",
      t("column.used"),
      ({ used_bytes: used }) => (typeof used === "number" ? format.bytes(used) : null),
      { end: true, optional: false },
    ),
    column(
      "quota_bytes",
      t("column.quota"),
      ({ quota_bytes: quota, path }) => (quota ? format.bytes(quota) : path && t("none")),
      { end: true },
    ),
    column("used_percent", t("column.full"), ({ used_percent: used }) =>
      typeof used === "number" ? (
        <Meter ratio={used / 100} warn={0.9} full={1} label={format.percent(used / 100)} />
      ) : null,
    ),
    column("owner.name", t("column.owner"), (row) => row.owner && <Cut title={ownerText(context, row)} />),
    column("data_pool", t("column.pool"), (row) => row.data_pool && <PoolLink name={row.data_pool} />, { extra: true }),
    column("measured_at", t("column.measured"), (row) => <Ago time={row.measured_at ?? null} never={t("notYet")} />),
  ];
}

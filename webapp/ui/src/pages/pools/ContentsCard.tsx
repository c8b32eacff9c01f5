import { useQuery } from "@tanstack/react-query";
import { useTranslation } from "react-i18next";
import type { Data } from "@/api/read";
import { PageLink } from "@/app/links";
import { Card } from "@/components/Card";
import { type Column, DataTable } from "@/components/DataTable";
import { Hint } from "@/components/Hint";
import { NeedsCap } from "@/components/NeedsNote";
import { missingCapIn } from "@/components/problemText";
import { StateMark } from "@/components/StateMark";
import { UsedByCard } from "@/components/UsedByCard";
import { WithCode } from "@/components/WithCode";
import { useFormat } from "@/format/useFormat";
import classes from "@/storage/breakdown/Breakdown.module.css";
import { breakdownQueries, sumOf } from "@/storage/breakdown/data";
import { RawRows, StoredRows } from "@/storage/breakdown/Rows";
import { MeasureButton, MeasurementNote } from "./Measuring";

type Contents = Data<"/api/v2/cluster/{fsid}/pool/{id}/contents">;
type Part = Contents["parts"][number];

const PAGE = {
  rbd_image: "images",
  filesystem: "filesystems",
  subvolume: "subvolumes",
  rgw: "buckets",
  bucket: "buckets",
  nfs_export: "nfs",
} as const;
/** The server's reason for a part whose count is right, and whose bytes are not. */
const ABOUT_BYTES = /^The usage of /;

/** Where the space of a pool has gone, what lives in it, and who uses it. */
export default function ContentsCard({ fsid, id, name }: { fsid: string; id: number; name: string }) {
  const { t } = useTranslation(["pools", "breakdown"]);
  const query = useQuery(breakdownQueries.pool(fsid, id));
  const contents = query.data?.data;
  const isMeasuring = contents?.measurement?.state === "running";
  return (
    <div className="calamari-stack">
      <Card
        title={t("contents.title")}
        query={query}
        lines={8}
        actions={<MeasureButton fsid={fsid} pool={name} disabled={isMeasuring} />}
      >
        {({ raw, breakdown, measurement, message }) => (
          <>
            {measurement && <MeasurementNote fsid={fsid} measurement={measurement} />}
            {message && (
              <p className={classes.status}>
                <StateMark tone="quiet" wrap>
                  <WithCode text={message} />
                </StateMark>
              </p>
            )}
            {sumOf(raw) > 0 && <RawRows title={t("rawOfPool", { ns: "breakdown" })} rows={raw} />}
            {breakdown.length > 0 && <StoredRows rows={breakdown} />}
            {!message && breakdown.length === 0 && <Hint>{t("contents.empty")}</Hint>}
          </>
        )}
      </Card>
      {contents && <Parts contents={contents} />}
      <UsedByCard fsid={fsid} kind="pool" id={String(id)} />
    </div>
  );
}

/** How many there are of each kind, and where they are listed. It has bytes only while there is no breakdown. */
function Parts({ contents: { parts, hidden, stored_bytes: stored } }: { contents: Contents }) {
  const { t } = useTranslation("pools");
  const format = useFormat();
  const hasBytes = stored == null;
  const columns: Column<Part>[] = [
    {
      key: "kind",
      title: t("contents.what"),
      cell: ({ kind, name }) => (
        <PageLink page={PAGE[kind]} id={kind === "filesystem" && name ? name : undefined} search={searchOf(kind, name)}>
          {t(`contents.kinds.${kind}`)}
        </PageLink>
      ),
    },
    { key: "name", title: t("contents.where"), cell: ({ name }) => name },
    { key: "role", title: t("contents.role"), cell: ({ role }) => role && t(`contents.roles.${role}`), optional: true },
    {
      key: "count",
      title: t("contents.count"),
      cell: ({ count }) => count !== null && format.number(count),
      end: true,
    },
    {
      key: "bytes",
      title: t("contents.bytes"),
      cell: ({ used_bytes: bytes }) => bytes !== null && format.bytes(bytes),
      end: true,
    },
    {
      key: "state",
      title: t("contents.state"),
      titleHidden: true,
      cell: ({ state, message }) =>
        state !== "known" &&
        (hasBytes || !ABOUT_BYTES.test(message ?? "")) && (
          <StateMark tone="warn" wrap>
            {t(`contents.states.${state}`, { message: missingCapIn(message ?? "")?.text ?? message })}
          </StateMark>
        ),
    },
  ];
  const lacking = parts.map(({ message }) => missingCapIn(message ?? "")).find(Boolean);
  return (
    <Card title={t("contents.parts")}>
      <DataTable
        caption={t("contents.caption")}
        columns={columns.filter(({ key }) => hasBytes || key !== "bytes")}
        rows={parts}
        rowKey={({ kind, name, role }) => `${kind} ${role} ${name}`}
        empty={t(hidden.length ? "contents.noneVisible" : "contents.none")}
      />
      {lacking && <NeedsCap {...lacking} />}
      {hidden.length > 0 && <p className="calamari-quiet">{t("contents.hidden")}</p>}
    </Card>
  );
}

function searchOf(kind: Part["kind"], name: string | null): Record<string, string> | undefined {
  if (name === null) return undefined;
  return kind === "rbd_image" ? { place: name } : kind === "subvolume" ? { filesystem: name } : undefined;
}

import { useQuery } from "@tanstack/react-query";
import { useTranslation } from "react-i18next";
import { keys } from "@/api/keys";
import { type Data, read } from "@/api/read";
import { PageLink } from "@/app/links";
import { Card } from "@/components/Card";
import { type Column, DataTable } from "@/components/DataTable";
import { NeedsCap } from "@/components/NeedsNote";
import { missingCapIn } from "@/components/problemText";
import { StateMark } from "@/components/StateMark";
import { UsedByCard } from "@/components/UsedByCard";
import { useFormat } from "@/format/useFormat";

type Part = Data<"/api/v2/cluster/{fsid}/pool/{id}/contents">["parts"][number];

const PAGE = {
  rbd_image: "images",
  filesystem: "filesystems",
  subvolume: "subvolumes",
  rgw: "buckets",
  bucket: "buckets",
  nfs_export: "nfs",
} as const;
/** Milliseconds. */
const EVERY = 60_000;

/** What lives in a pool, and who uses it. */
export default function ContentsCard({ fsid, id }: { fsid: string; id: number }) {
  return (
    <div className="calamari-stack">
      <Totals fsid={fsid} id={id} />
      <UsedByCard fsid={fsid} kind="pool" id={String(id)} />
    </div>
  );
}

function Totals({ fsid, id }: { fsid: string; id: number }) {
  const { t } = useTranslation("pools");
  const format = useFormat();
  const key = [...keys.resource(fsid, "pool"), "contents", id];
  const query = useQuery(
    read("/api/v2/cluster/{fsid}/pool/{id}/contents", { params: { fsid, id }, key, every: EVERY }),
  );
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
        state !== "known" && (
          <StateMark tone="warn" wrap>
            {t(`contents.states.${state}`, { message: missingCapIn(message ?? "")?.text ?? message })}
          </StateMark>
        ),
    },
  ];
  return (
    <Card title={t("contents.title")} query={query}>
      {({ parts, hidden }) => (
        <>
          <DataTable
            caption={t("contents.caption")}
            columns={columns}
            rows={parts}
            rowKey={({ kind, name, role }) => `${kind} ${role} ${name}`}
            empty={t(hidden.length ? "contents.noneVisible" : "contents.none")}
          />
          {parts
            .flatMap(({ message }) => missingCapIn(message ?? "") ?? [])
            .slice(0, 1)
            .map((lacking) => (
              <NeedsCap key={lacking.text} {...lacking} />
            ))}
          {hidden.length > 0 && <p className="calamari-quiet">{t("contents.hidden")}</p>}
        </>
      )}
    </Card>
  );
}

function searchOf(kind: Part["kind"], name: string | null): Record<string, string> | undefined {
  if (name === null) return undefined;
  return kind === "rbd_image" ? { place: name } : kind === "subvolume" ? { filesystem: name } : undefined;
}

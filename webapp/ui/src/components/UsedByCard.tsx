import { useQuery } from "@tanstack/react-query";
import { type ComponentProps, Suspense } from "react";
import { useTranslation } from "react-i18next";
import { keys } from "@/api/keys";
import { read } from "@/api/read";
import { PageLink } from "@/app/links";
import { Card } from "./Card";
import { type Column, DataTable } from "./DataTable";
import { StateMark } from "./StateMark";
import type { Dependent } from "./usedBy";

interface Props {
  fsid: string;
  kind: "pool" | "rbd_image" | "filesystem" | "subvolume" | "bucket" | "s3_user" | "cephx_user";
  id: string;
}

/** Milliseconds. */
const EVERY = 60_000;

/** By resource: where the UI shows an object of it. */
const PLACES: Record<string, (id: string, name: string) => Omit<ComponentProps<typeof PageLink>, "children">> = {
  rbd_image: (id) => ({ page: "images", id }),
  rbd_trash: () => ({ page: "images", search: { tab: "trash" } }),
  filesystem: (id) => ({ page: "filesystems", id }),
  fs_client: (id) => ({ page: "filesystems", id: id.split("/")[0], search: { tab: "clients" } }),
  subvolume: (id) => ({ page: "subvolumes", id }),
  bucket: (id) => ({ page: "buckets", id }),
  nfs_cluster: () => ({ page: "nfs" }),
  // Its name is `<pseudo path> of <NFS cluster>`
  nfs_export: (_, name) => ({ page: "nfs", search: { find: name.slice(0, name.lastIndexOf(" of ")) } }),
  cephx_user: (id) => ({ page: "cephx", search: { find: id } }),
};

function link({ resource, id, name }: Dependent) {
  const place = PLACES[resource ?? ""]?.(id ?? "", name);
  return <span className="calamari-break">{place ? <PageLink {...place}>{name}</PageLink> : name}</span>;
}

/** What is in an object and what uses it, as links. */
export function UsedByCard(props: Props) {
  return (
    <Suspense>
      <Loaded {...props} />
    </Suspense>
  );
}

function Loaded({ fsid, kind, id }: Props) {
  const { t } = useTranslation("usedBy");
  const key = [...keys.resource(fsid, "used_by"), kind, id];
  const query = useQuery({ ...read(`/api/v2/cluster/{fsid}/used_by/${kind}/{id}`, { params: { fsid, id }, key, every: EVERY }), staleTime: 0 });
  const columns: Column<Dependent>[] = [
    { key: "name", title: t("name"), cell: link },
    { key: "kind", title: t("kind"), cell: (row) => t(`kinds.${row.kind}`) },
    { key: "relation", title: t("relation"), cell: ({ relation }) => t(`relations.${relation}`), optional: true },
  ];
  return (
    <Card title={t("title")} query={query} lines={2}>
      {({ dependents, counts, unknown, hidden }) => {
        const more = Object.values(counts).reduce((sum, count) => sum + count, 0) - dependents.length;
        return (
          <>
            <DataTable caption={t("title")} columns={columns} rows={dependents} rowKey={(row) => `${row.kind} ${row.id} ${row.name}`} empty={t(unknown.length + hidden.length ? "noneKnown" : "none")} />
            {more > 0 && <p className="calamari-quiet">{t("more", { number: more })}</p>}
            {unknown.map((each) => (
              <p key={each.kind + each.message}>
                <StateMark tone="warn" icon="warning" wrap>
                  {t("unknown", { message: each.message })}
                </StateMark>
              </p>
            ))}
            {hidden.length > 0 && <p className="calamari-quiet">{t("hidden")}</p>}
          </>
        );
      }}
    </Card>
  );
}

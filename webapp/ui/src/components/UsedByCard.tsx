import { useQuery } from "@tanstack/react-query";
import { Suspense } from "react";
import { useTranslation } from "react-i18next";
import { keys } from "@/api/keys";
import { read } from "@/api/read";
import { Card } from "./Card";
import { type Column, DataTable } from "./DataTable";
import { ObjectLink } from "./ObjectLink";
import { StateMark } from "./StateMark";
import type { Dependent } from "./usedBy";

interface Props {
  fsid: string;
  kind: "pool" | "rbd_image" | "filesystem" | "subvolume" | "bucket" | "s3_user" | "cephx_user";
  id: string;
}

/** Milliseconds. */
const EVERY = 60_000;

function link({ resource, id, name }: Dependent) {
  // The name of an export is `<pseudo path> of <NFS cluster>`, and its list is searched by the path.
  const target = resource === "nfs_export" ? name.slice(0, name.lastIndexOf(" of ")) : id;
  return (
    <span className="calamari-break">
      <ObjectLink kind={resource} id={target}>
        {name}
      </ObjectLink>
    </span>
  );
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
  const query = useQuery({
    ...read(`/api/v2/cluster/{fsid}/used_by/${kind}/{id}`, { params: { fsid, id }, key, every: EVERY }),
    staleTime: 0,
  });
  const columns: Column<Dependent>[] = [
    { key: "name", title: t("name"), cell: link },
    { key: "kind", title: t("kind"), cell: (row) => t(`kinds.${row.kind}`) },
    {
      key: "relation",
      title: t("relation"),
      // The relation `owned` is also that of a bucket to its S3 user, which is the other direction.
      cell: (row) => t(row.kind === "owner" ? "owns" : `relations.${row.relation}`),
      optional: true,
    },
  ];
  return (
    <Card title={t("title")} query={query} lines={2}>
      {({ dependents, counts, unknown, hidden }) => {
        const more = Object.values(counts).reduce((sum, count) => sum + count, 0) - dependents.length;
        return (
          <>
            <DataTable
              caption={t("title")}
              columns={columns}
              rows={dependents}
              rowKey={(row) => `${row.kind} ${row.id} ${row.name}`}
              empty={t(unknown.length + hidden.length ? "noneKnown" : "none")}
            />
            {more > 0 && <p className="calamari-quiet">{t("more", { number: more })}</p>}
            {unknown.map((each) => (
              <p key={each.kind + each.message}>
                <StateMark tone="warn" wrap>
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

import { useQuery } from "@tanstack/react-query";
import type { ReactNode } from "react";
import { useTranslation } from "react-i18next";
import { queries } from "@/api/queries";
import type { ServerRow } from "@/api/types";
import { PageLink, useFsid } from "@/app/links";
import type { AffectedRow } from "./data";
import classes from "./Health.module.css";

/** What a check is about, as links; more than `most` are counted. */
export function Objects({ code, objects, most }: { code: string; objects: AffectedRow[]; most?: number }) {
  const { t } = useTranslation("health");
  const shown = objects.slice(0, most);
  const link = useObjectLinks(shown);
  if (objects.length === 0) return null;
  return (
    <ul className={classes.objects} aria-label={t("objects", { code })}>
      {shown.map((one) => (
        <li key={`${one.kind} ${one.id}`}>{link(one)}</li>
      ))}
      {objects.length > shown.length && (
        <li>
          <PageLink page="health" id={code}>
            {t("moreObjects", { count: objects.length - shown.length })}
          </PageLink>
        </li>
      )}
    </ul>
  );
}

/** Each object's name and link. Pools and daemons are fetched only if one is named. */
export function useObjectLinks(objects: readonly AffectedRow[]): (object: AffectedRow) => ReactNode {
  const { t } = useTranslation("health");
  const fsid = useFsid();
  const names = (...kinds: AffectedRow["kind"][]) => objects.some(({ kind }) => kinds.includes(kind));
  const pools = useQuery({ ...queries.pools(fsid), enabled: names("pool") }).data?.data;
  const servers = useQuery({ ...queries.servers(fsid), enabled: names("host", "mon", "mgr", "mds", "rgw") }).data?.data;
  return ({ kind, id }) => {
    switch (kind) {
      case "osd":
        return (
          <PageLink page="osds" id={id}>
            {`osd.${id}`}
          </PageLink>
        );
      case "pg":
        return <PageLink page="pgs" id={id} />;
      case "pool": {
        const pool = pools?.find(({ name }) => name === id);
        const name = t("object.pool", { pool: id });
        return pool?.id == null ? (
          name
        ) : (
          <PageLink page="pools" id={pool.id}>
            {name}
          </PageLink>
        );
      }
      case "flag":
        return (
          <PageLink page="configuration" search={{ tab: "flags" }}>
            {id}
          </PageLink>
        );
      case "fs":
        return (
          <PageLink page="filesystems" id={id}>
            {t("object.fs", { fs: id })}
          </PageLink>
        );
      default: {
        const fqdn = hostOf(servers, kind, id);
        const name = kind === "host" ? id : `${kind}.${id}`;
        return fqdn === undefined ? (
          name
        ) : (
          <PageLink page="hosts" id={fqdn}>
            {name}
          </PageLink>
        );
      }
    }
  };
}

/** CRUSH and daemons use short host names; the host page needs the FQDN. */
function hostOf(servers: readonly ServerRow[] | undefined, kind: string, id: string): string | undefined {
  return servers?.find(({ fqdn, hostname, services }) =>
    kind === "host" ? fqdn === id || hostname === id : services.some((one) => one.type === kind && one.id === id),
  )?.fqdn;
}

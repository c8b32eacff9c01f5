import { Alert, Text } from "@mantine/core";
import { useQuery } from "@tanstack/react-query";
import { Fragment } from "react";
import { useTranslation } from "react-i18next";
import { useCluster } from "@/api/clusters";
import { readResource, type Row } from "@/api/read";
import { PageLink } from "@/app/links";
import { useFormat } from "@/format/useFormat";
import { Icon } from "@/icons";

type Cause = Row<"/api/v2/cluster/{fsid}/blocked_io">;

/** More pools than this are counted, not named. */
const NAMED = 12;

/** Shown while clients cannot read or write; only then are the causes fetched. */
export function BlockedIo({ fsid, plain }: { fsid: string; plain?: boolean }) {
  const { t } = useTranslation();
  if (useCluster(fsid)?.client_io !== "blocked") return null;
  if (plain) return <Causes fsid={fsid} />;
  return (
    <Alert color="red" variant="light" mb="md" icon={<Icon name="error" />} title={t("blocked.title")}>
      <Causes fsid={fsid} />
    </Alert>
  );
}

function Causes({ fsid }: { fsid: string }) {
  const { t } = useTranslation();
  const causes = useQuery(readResource(fsid, "blocked_io")).data?.data;
  return (
    <div data-testid="blocked-io">
      {causes?.map((cause) => (
        <Text key={cause.id} size="sm">
          <strong>{t(`blocked.waits.${!cause.reads ? "writes" : cause.writes ? "both" : "reads"}`)}</strong>{" "}
          <Pools cause={cause} />
          <br />
          {t(`blocked.cause.${cause.id}`)}
        </Text>
      ))}
    </div>
  );
}

function Pools({ cause: { id: cause, pools } }: { cause: Cause }) {
  const { t } = useTranslation();
  const format = useFormat();
  const ofPgs = cause === "inactive" || cause === "unfound";
  return (
    <>
      {pools.slice(0, NAMED).map(({ id, name, pgs, pg_num: total }, at) => (
        <Fragment key={id}>
          {at > 0 && ", "}
          <PageLink page="pools" id={id} className="calamari-inlink">
            {name}
          </PageLink>
          {ofPgs && ` ${t("blocked.pgs", { some: format.number(pgs), total: format.number(total) })}`}
        </Fragment>
      ))}
      {pools.length > NAMED && ` ${t("blocked.more", { more: format.number(pools.length - NAMED) })}`}
    </>
  );
}

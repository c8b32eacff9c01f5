import { Button } from "@mantine/core";
import { useQuery } from "@tanstack/react-query";
import { useTranslation } from "react-i18next";
import { queries } from "@/api/queries";
import type { OsdRow } from "@/api/types";
import { PageLink } from "@/app/links";
import { Card } from "@/components/Card";
import { CodeBlock } from "@/components/CodeBlock";
import { Facts } from "@/components/Facts";
import { NeedsAgent } from "@/components/NeedsNote";
import { problemText } from "@/components/problemText";
import { StateMark } from "@/components/StateMark";
import { useCanWrite } from "@/components/useCan";
import { useFormat } from "@/format/useFormat";
import { useNow } from "@/format/useNow";
import { daemonActions } from "@/orchestrator/daemons";
import type { DaemonRow } from "@/orchestrator/data";
import { useStopText } from "@/orchestrator/stops";
import { osdQueries } from "./data";
import { type Cause, causeOf, downQueries, logOf, readLog } from "./down";
import classes from "./Osds.module.css";

/** Those that a start of the daemon may bring back; the others need something else first. */
const STARTED: readonly Cause[] = ["ended", "crashed", "stopped", "full", "noAgent", "notYet"];

interface Props {
  fsid: string;
  osd: OsdRow;
  /** Where Calamari can start it. */
  daemon: DaemonRow | undefined;
}

/** Why an OSD is down, since when, its last log lines, and how to fix it. */
export function OsdDown({ fsid, osd, daemon }: Props) {
  const { t } = useTranslation("osds");
  const { t: common } = useTranslation();
  const format = useFormat();
  const now = useNow();
  const id = osd.id ?? 0;
  const servers = useQuery(queries.servers(fsid));
  const server = servers.data?.data.find(({ fqdn }) => fqdn === osd.server);
  const answers = server?.agent.state === "ok" || server?.agent.state === "error";
  const logs = useQuery({ ...downQueries.logs(server?.fqdn ?? ""), enabled: answers });
  const path = logOf(logs.data?.data, fsid, id);
  const log = useQuery({ ...downQueries.log(server?.fqdn ?? "", path ?? ""), enabled: path !== undefined });
  const analysis = log.data && readLog(log.data.data.lines);
  const since = useQuery(downQueries.since(fsid, id)).data?.data.results[0]?.when;
  const contained = (useQuery(osdQueries.metadata(fsid, id)).data?.data as { container_image?: string } | undefined)
    ?.container_image;
  const stop = daemon?.stopped;
  const stopText = useStopText(stop);
  const cause = causeOf(server, fsid, id, analysis, stop);
  // While its host is in maintenance, or while it is being removed, Calamari would stop it again.
  const held = stop && stop.reason !== "request" ? stop.reason : undefined;
  const host = server?.hostname ?? osd.server ?? common("unknown");
  const unit = contained ? `ceph-${fsid}@osd.${id}` : `ceph-osd@${id}`;
  const command =
    cause === "unreachable" ? `systemctl restart ${unit}` : STARTED.includes(cause) && `systemctl start ${unit}`;
  const failed = logs.error ?? log.error;
  return (
    <Card title={t("down.title", { osd: `osd.${id}` })} query={servers}>
      {() => (
        <div className={classes.down}>
          {stopText && cause === "stopped" ? (
            <StateMark tone="warn" wrap strong>
              {stopText}
            </StateMark>
          ) : (
            <StateMark tone="err" wrap strong>
              {t(`down.cause.${cause === "ended" && !analysis ? "unread" : cause}`, { host })}
            </StateMark>
          )}
          <Facts
            facts={[
              {
                label: t("down.since"),
                value: since
                  ? t("down.sinceWhen", { time: format.full(since), age: format.age(since, now) })
                  : t("down.sinceUnknown"),
              },
              { label: t("column.host"), value: server && <PageLink page="hosts" id={server.fqdn} /> },
              {
                label: t("down.request"),
                value: stop && (
                  <PageLink page="requests" search={{ task: stop.request }}>
                    {stop.request.slice(0, 8)}
                  </PageLink>
                ),
              },
              {
                label: t("down.says"),
                value: analysis?.line && <span className="calamari-code calamari-break">{analysis.line}</span>,
              },
            ]}
          />
          <section>
            <h3>{t("down.back.title")}</h3>
            <p>
              {daemon?.why_no_commands || t(daemon ? `down.managed.${held ?? cause}` : `down.back.${cause}`, { host })}
            </p>
            {command &&
              !held &&
              (daemon ? (
                <Start fsid={fsid} daemon={daemon} />
              ) : (
                <CodeBlock text={command} label={t("down.back.title")} />
              ))}
            {cause === "disk" && (
              <PageLink page="osds" id={id} search={{ tab: "replace" }}>
                {t("tab.replace")}
              </PageLink>
            )}
          </section>
          {server && !server.managed && <NeedsAgent>{t("down.logNeedsAgent", { host })}</NeedsAgent>}
          {answers && (
            <section>
              <h3>{t("down.log")}</h3>
              {analysis?.end ? (
                <CodeBlock text={analysis.end} label={t("down.log")} />
              ) : (
                <p className="calamari-quiet" role="status">
                  {failed
                    ? problemText(failed, common)
                    : logs.isPending || log.isLoading
                      ? common("loading")
                      : t("down.noLog", { host, unit })}
                </p>
              )}
            </section>
          )}
        </div>
      )}
    </Card>
  );
}

/** The daemon's first valid action: start or restart. */
function Start({ fsid, daemon }: Pick<Props, "fsid"> & { daemon: DaemonRow }) {
  const { t } = useTranslation("orchestrator");
  const canWrite = useCanWrite("orchestrator", "update");
  const [first] = daemonActions(fsid, daemon, t);
  if (!canWrite || !first) return null;
  return (
    <Button size="compact-sm" onClick={(event) => first.run(event.currentTarget)}>
      {first.label}
    </Button>
  );
}

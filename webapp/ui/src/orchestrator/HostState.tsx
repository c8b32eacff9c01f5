import { Alert } from "@mantine/core";
import { useQuery } from "@tanstack/react-query";
import { useTranslation } from "react-i18next";
import { PageLink } from "@/app/links";
import { CardButton } from "@/components/buttons";
import type { RowAction } from "@/components/RowMenu";
import { Icon } from "@/icons";
import classes from "@/hosts/Hosts.module.css";
import { type HostRow, orchestrator } from "./data";
import { isForeign } from "./useOrchestrated";
import { Waited } from "./Waited";

interface Props {
  fsid: string;
  host: HostRow;
  /** The host's actions; the banner offers those that continue or cancel. */
  actions: RowAction[];
}

const WAYS = ["activate", "exit", "stopDraining", "remove", "giveUp"];

/** Why a host gets no daemons, its drain progress, and the next step. */
export function HostState({ fsid, host, actions }: Props) {
  const { t } = useTranslation("orchestrator");
  const { status, why } = host;
  // With cephadm, the status changes only when the request has done its work.
  if (status === "ok" && !host.request) return null;
  const foreign = isForeign(host);
  const emptied = status === "draining" && host.daemons.length === 0;
  return (
    <Alert
      color="orange"
      variant="light"
      icon={<Icon name="clock" />}
      title={t(status === "ok" ? "host.changing" : `host.status.${status}`)}
    >
      <div className={classes.banner}>
        <div>
          {status !== "ok" && <p>{t(emptied ? "host.emptied" : `host.means.${status}`, { host: host.name })}</p>}
          {foreign && status === "maintenance" && !host.request && <p>{t("foreign.mayStop")}</p>}
          {why && (
            <p>
              <Waited why={why} since={host.waiting_since} />
            </p>
          )}
          {status === "draining" && !emptied && <Left fsid={fsid} host={host} />}
        </div>
        <div className={classes.ways}>
          {actions
            .filter(({ key }) => WAYS.includes(key))
            .map(({ key, label, run }) => (
              <CardButton key={key} run={run}>
                {label}
              </CardButton>
            ))}
        </div>
      </div>
    </Alert>
  );
}

/** The daemons left on a draining host. */
function Left({ fsid, host }: { fsid: string; host: HostRow }) {
  const { t } = useTranslation("orchestrator");
  const rows = useQuery(orchestrator.removals(fsid)).data?.data.filter((one) => one.host === host.name) ?? [];
  const others = host.daemons.filter((name) => !rows.some(({ osd }) => name === `osd.${osd}`));
  return (
    <ul className="calamari-plain">
      {rows.map((row) => (
        <li key={row.osd}>
          <PageLink page="osds" id={row.osd} search={{ tab: "replace" }}>{`osd.${row.osd}`}</PageLink>
          {": "}
          <Waited
            why={row.pgs ? t("removal.left", { count: row.pgs }) : row.status || t(`removal.phase.${row.phase}`)}
            since={row.waiting_since}
          />
        </li>
      ))}
      {others.length > 0 && <li>{t("host.others", { daemons: others.join(", ") })}</li>}
    </ul>
  );
}

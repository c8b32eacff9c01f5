import { Paper, Stack, Text, Title } from "@mantine/core";
import { useQuery, type UseQueryResult } from "@tanstack/react-query";
import { lazy, Suspense, useEffect } from "react";
import { useTranslation } from "react-i18next";
import type { Reply } from "@/api/client";
import { isServersMinion } from "@/api/minions";
import { queries } from "@/api/queries";
import type { ClusterRow, KeyRow } from "@/api/types";
import { Card } from "@/components/Card";
import { StateMark } from "@/components/StateMark";
import { useIsLimited } from "@/components/useCan";
import { Connect } from "@/connections/Connect";
import { Doctor } from "@/doctor/Doctor";
import { waitingDoctor } from "@/doctor/queries";
import { AddHost } from "@/hosts/AddHost";
import { KeysCard } from "./KeysCard";
import classes from "./Overview.module.css";
import { Problems } from "./Problems";

const NewCluster = lazy(() => import("@/orchestrator/NewCluster"));

/** How many hosts are checked automatically: each costs the server a call, an unresponsive one eight seconds. */
const EXAMINED = 8;

interface Props {
  clusters: UseQueryResult<Reply<ClusterRow[]>>;
  onConnecting: (connecting: boolean) => void;
}

/** Shown while there is no cluster: the form that connects one, and the status of each host with an agent. */
export function NoClusterPage({ clusters, onConnecting }: Props) {
  const { t } = useTranslation("overview");
  const agents = useQuery(queries.agents());
  const limited = useIsLimited();

  useEffect(() => {
    document.title = t("noCluster.documentTitle");
  }, [t]);

  if (clusters.error && !clusters.data) {
    return (
      <Card title={t("title")} query={clusters}>
        {() => null}
      </Card>
    );
  }
  const hosts = agents.data?.data.filter(({ id }) => !isServersMinion(id)) ?? [];
  const ways = [
    <Connect key="connect" onConnecting={onConnecting} />,
    <Stack key="agents">
      <KeysCard />
      <Suspense fallback={null}>
        <NewCluster />
      </Suspense>
      <Card title={t("noCluster.agents")} query={agents}>
        {() => <Agents rows={hosts} />}
      </Card>
      <AddHost />
    </Stack>,
  ];
  return (
    <Stack maw={800} mx="auto">
      <Paper withBorder p="lg">
        <Title order={1} size="h3" mb="xs">
          {t("noCluster.title")}
        </Title>
        <Text>{t(limited ? "noCluster.limited" : "noCluster.lead")}</Text>
      </Paper>
      {/* Somebody who has installed an agent has chosen that way. */}
      {!limited && (hosts.length > 0 ? ways.toReversed() : ways)}
    </Stack>
  );
}

function Agents({ rows }: { rows: KeyRow[] }) {
  const { t } = useTranslation("overview");
  if (rows.length === 0) {
    return (
      <>
        <Text fw={500}>{t("noCluster.noHosts")}</Text>
        <Text size="sm">{t("noCluster.noHostsFix")}</Text>
        <Text size="sm">{t("noCluster.bootstrap")}</Text>
      </>
    );
  }
  return (
    <ul className={classes.list}>
      {rows.map((key, at) => (
        <li key={key.id} className={classes.item}>
          <div className={classes.row}>
            <Text fw={500}>{key.id}</Text>
            <StateMark tone={key.status === "accepted" ? "ok" : "warn"}>{t(`keys.status.${key.status}`)}</StateMark>
          </div>
          {key.status === "accepted" ? (
            <Examined agent={key} atOnce={at < EXAMINED} />
          ) : (
            <Problems problems={key.agent.problems} />
          )}
        </li>
      ))}
    </ul>
  );
}

/** The doctor's result for a host with an accepted minion key, with the exact error and the fix. */
function Examined({ agent, atOnce }: { agent: KeyRow; atOnce: boolean }) {
  const { t } = useTranslation("overview");
  const query = useQuery({ ...waitingDoctor(agent.id), enabled: atOnce });
  return (
    <>
      <Doctor query={query} host={agent.id} brief />
      {query.data?.data.verdict === "ok" && <Text size="sm">{t("noCluster.waiting")}</Text>}
      {!query.data && <Problems problems={agent.agent.problems} />}
    </>
  );
}

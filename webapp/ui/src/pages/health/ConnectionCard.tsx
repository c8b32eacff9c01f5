import { useQuery } from "@tanstack/react-query";
import { useTranslation } from "react-i18next";
import { queries } from "@/api/queries";
import type { AgentProblem } from "@/api/types";
import { PageLink, useFsid } from "@/app/links";
import { Card } from "@/components/Card";
import { Missing } from "@/components/Missing";
import { StateMark } from "@/components/StateMark";
import { useConnection } from "@/connections/data";
import { ConnectionProblems } from "@/connections/marks";
import { useFormat } from "@/format/useFormat";
import { useNow } from "@/format/useNow";
import { useLive } from "@/api/live";
import classes from "@/health/Health.module.css";

/** Calamari's own problems: lost contact, a connection with problems, and agents with errors. */
export function ConnectionCard() {
  const { t } = useTranslation("health");
  const fsid = useFsid();
  const query = useQuery(queries.servers(fsid));
  const contact = useLive().contacts[fsid];
  const { connected, row, query: connections } = useConnection(fsid);
  const troubled = row !== undefined && row.problems.length > 0;
  return (
    <Card
      title={t("connection.title")}
      query={query}
      lines={2}
      actions={
        connected && (
          <PageLink page="connections" id={fsid}>
            {t("connection.show", { ns: "common" })}
          </PageLink>
        )
      }
    >
      {(servers) => {
        const hosts = servers.filter(({ agent }) => agent.problems.length > 0);
        const managed = servers.filter((server) => server.managed).length;
        return (
          <>
            {contact?.stale && <Stale since={contact.confirmedAt} error={contact.error} />}
            {connected && <Missing parts={[{ what: t("connection.title"), query: connections }]} />}
            {troubled && <ConnectionProblems row={row} />}
            {hosts.length > 0 && (
              <ul className={classes.list} aria-label={t("connection.agents")}>
                {hosts.map(({ fqdn, agent }) => (
                  <li key={fqdn} className={classes.check}>
                    <div className={classes.head}>
                      <StateMark tone="warn" wrap>
                        <PageLink page="hosts" id={fqdn} />
                      </StateMark>
                    </div>
                    <Problems problems={agent.problems} />
                  </li>
                ))}
              </ul>
            )}
            {hosts.length === 0 && !contact?.stale && !troubled && (!connected || row) && (
              <p className={classes.plain}>
                <StateMark tone="ok" wrap>
                  {row && managed === 0
                    ? t("connection.byKey", { user: row.user })
                    : t("connection.none", { count: managed })}
                </StateMark>
              </p>
            )}
          </>
        );
      }}
    </Card>
  );
}

function Stale({ since, error }: { since: number; error: string | null }) {
  const { t } = useTranslation("health");
  const format = useFormat();
  const now = useNow();
  return (
    <p className={classes.plain}>
      <StateMark tone="err" wrap>
        {t("connection.stale", { age: format.age(since, now), error: error ?? "" })}
      </StateMark>
    </p>
  );
}

function Problems({ problems }: { problems: AgentProblem[] }) {
  const { t } = useTranslation("health");
  return (
    <ul className={classes.body}>
      {problems.map(({ code, message, fix }) => (
        <li key={`${code} ${message}`}>
          {message}
          {fix && (
            <>
              <br />
              <strong>{t("todo")}</strong> {fix}
            </>
          )}
        </li>
      ))}
    </ul>
  );
}

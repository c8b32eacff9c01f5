import { Text } from "@mantine/core";
import { useQuery } from "@tanstack/react-query";
import { useTranslation } from "react-i18next";
import { PageLink, useObjectId } from "@/app/links";
import { Ago } from "@/components/Ago";
import { Card } from "@/components/Card";
import { CodeBlock } from "@/components/CodeBlock";
import { Facts } from "@/components/Facts";
import { Hint } from "@/components/Hint";
import { Missing } from "@/components/Missing";
import { ObjectGate } from "@/components/ObjectGate";
import { Page } from "@/components/Page";
import { StateMark } from "@/components/StateMark";
import { useIsSuperuser } from "@/components/useCan";
import classes from "@/connections/Connections.module.css";
import { connectionQueries, type ConnectionRow, PROFILES } from "@/connections/data";
import { ConnectionMark, ConnectionProblems } from "@/connections/marks";
import { Actions } from "./Actions";

export default function ConnectionPage() {
  const { t } = useTranslation("connections");
  const fsid = useObjectId();
  const superuser = useIsSuperuser();
  const query = useQuery(connectionQueries.all());
  const found = query.data?.data.find(({ id }) => id === fsid);
  return (
    <Page
      page="connections"
      object={found?.name ?? fsid}
      summary={found && <ConnectionMark state={found.state} />}
      lead={found && t(`state.${found.state}`)}
      actions={found && superuser && <Actions row={found} />}
    >
      <ObjectGate page="connections" name={fsid} query={query} found={found}>
        {(row) => (
          <div className="calamari-stack">
            <Missing parts={[{ what: t("column.state"), query }]} />
            {row.problems.length > 0 && (
              <Card title={t("problems.title")}>
                <ConnectionProblems row={row} />
              </Card>
            )}
            <div className="calamari-halves">
              <Allowed row={row} />
              <Access row={row} />
            </div>
            {!superuser && <Hint>{t("superusersOnly")}</Hint>}
          </div>
        )}
      </ObjectGate>
    </Page>
  );
}

/** Each profile: whether the key has it, or else the command that adds its caps. */
function Allowed({ row }: { row: ConnectionRow }) {
  const { t } = useTranslation("connections");
  return (
    <Card title={t("allowed.title")}>
      <ul className={`calamari-plain ${classes.problems}`}>
        {PROFILES.map((id) => {
          const [name, command] = [t(`profile.${id}.name`), row.more_caps[id]];
          return (
            <li key={id}>
              <StateMark tone={command ? "quiet" : "ok"} icon={command ? "lock" : "ok"}>
                {t(command ? "allowed.no" : "allowed.yes", { profile: name })}
              </StateMark>
              <Hint mb={4}>{t(`profile.${id}.allows`)}</Hint>
              {command && <CodeBlock text={command} label={t("allowed.command", { profile: name })} wrap />}
            </li>
          );
        })}
      </ul>
      {Object.keys(row.more_caps).length > 0 && (
        <Text size="sm" mt="sm">
          {t("allowed.how")}
        </Text>
      )}
    </Card>
  );
}

function lines(texts: readonly string[]) {
  return texts.map((text) => (
    <div key={text} className="calamari-code calamari-break">
      {/* A line may break after each address. */}
      {text.replaceAll(/,(?! )/g, ", ")}
    </div>
  ));
}

function Access({ row }: { row: ConnectionRow }) {
  const { t } = useTranslation("connections");
  const caps = row.caps && Object.entries(row.caps).map(([service, cap]) => `${service} '${cap}'`);
  return (
    <Card title={t("access.title")}>
      <Facts
        facts={[
          {
            label: t("column.name"),
            value: (
              <PageLink page="overview" fsid={row.id}>
                {row.name}
              </PageLink>
            ),
          },
          { label: t("access.fsid"), value: lines([row.id]) },
          { label: t("access.monitors"), value: lines(row.monitors.split(/(?<=\]),/)) },
          { label: t("access.given"), value: lines([row.mon_host]) },
          { label: t("form.user.label"), value: row.user },
          { label: t("access.keyType"), value: row.key_type },
          { label: t("access.caps"), value: caps && lines(caps) },
          { label: t("column.checked"), value: <Ago time={row.checked_at} never="" /> },
        ]}
      />
    </Card>
  );
}

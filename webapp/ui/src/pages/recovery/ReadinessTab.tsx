import { useMutation, useQueryClient } from "@tanstack/react-query";
import { action } from "@/api/action";
import { keys } from "@/api/keys";
import { PageLink } from "@/app/links";
import { Ago } from "@/components/Ago";
import { CardButton } from "@/components/buttons";
import { Card, type Query } from "@/components/Card";
import { CodeBlock } from "@/components/CodeBlock";
import { type Column, DataTable } from "@/components/DataTable";
import { Facts } from "@/components/Facts";
import { Hint } from "@/components/Hint";
import { toasts } from "@/components/toasts";
import { AgeAtMost, Direction, OperationMark, Reason } from "./cells";
import type { Context, Plan } from "./data";
import classes from "./Recovery.module.css";

type Check = Plan["checks"][number];
type WatchedCopy = Plan["zone_copies"][number];

const URGENCY = { ok: 0, unknown: 1, warning: 2, error: 3 };

interface Props {
  context: Context;
  plan: Plan;
}

export function ReadinessTab({ context, plan, query }: Props & { query: Query<Plan> }) {
  const { t } = context;
  return (
    <div className={classes.columns}>
      <div className="calamari-stack">
        <Card title={t("checks.title")} query={query} actions={<CheckButton context={context} plan={plan} />}>
          {() => <Checks context={context} plan={plan} />}
        </Card>
        <WatchedCard context={context} title={t("check.directories")} copies={plan.directory_copies} />
        <WatchedCard context={context} title={t("check.zones")} copies={plan.zone_copies} />
      </div>
      <div className="calamari-stack">
        <StateCard context={context} plan={plan} />
        <SettingsCard context={context} plan={plan} />
      </div>
    </div>
  );
}

function CheckButton({ context: { t }, plan: { id } }: Props) {
  const client = useQueryClient();
  const check = useMutation({
    mutationFn: () => action("post", "/api/v2/recovery_plan/{id}/check", { params: { id } }).run(),
    onError: (error) => toasts.show({ tone: "bad", text: t("checks.failed"), detail: error.message }),
    onSettled: () => client.invalidateQueries({ queryKey: keys.recovery() }),
  });
  return (
    <CardButton run={() => check.mutate()} loading={check.isPending}>
      {t("checks.now")}
    </CardButton>
  );
}

function Checks({ context: { t }, plan }: Props) {
  if (plan.checks.length === 0) return <Hint>{t("checks.none")}</Hint>;
  const checks = plan.checks.toSorted((left, right) => URGENCY[right.verdict.state] - URGENCY[left.verdict.state]);
  return (
    <dl className={classes.checks}>
      {groupRepeated(checks).map(([first, ...others]) => {
        const { name, verdict, commands = [] } = first!;
        return (
          <div key={name} data-check={name}>
            <dt>{t(`check.${name}`)}</dt>
            <dd>
              <Reason verdict={verdict} />
              {others.length > 0 && (
                <Hint>
                  {t("checks.alsoUnknown", { checks: others.map((other) => t(`check.${other.name}`)).join(", ") })}
                </Hint>
              )}
              {commands.length > 0 && (
                <CodeBlock
                  text={commands.join("\n")}
                  label={t("checks.commands", { check: t(`check.${name}`) })}
                  wrap
                />
              )}
            </dd>
          </div>
        );
      })}
    </dl>
  );
}

/** Groups the checks that are unknown for the same reason, as most are when a cluster is lost. */
function groupRepeated(checks: readonly Check[]): Check[][] {
  const groups = new Map<string, Check[]>();
  for (const check of checks) {
    const isOnlyUnknown = check.verdict.state === "unknown" && !check.commands?.length;
    const key = isOnlyUnknown ? check.verdict.reason : check.name;
    groups.set(key, [...(groups.get(key) ?? []), check]);
  }
  return [...groups.values()];
}

function StateCard({ context: { t, format }, plan }: Props) {
  const { operation } = plan;
  const lastOperation = operation?.ended_at && (
    <>
      <PageLink page="recovery" id={plan.id} search={{ tab: "operations" }}>
        {t(`kind.${operation.kind}`)}
      </PageLink>{" "}
      <OperationMark operation={operation} />
      <div className="calamari-quiet">{operation.status}</div>
    </>
  );
  return (
    <Card title={t("column.state")}>
      <Facts
        facts={[
          { label: t("column.direction"), value: <Direction plan={plan} /> },
          { label: t("fact.images"), value: format.number(plan.images) },
          { label: t("column.oldestCopy"), value: plan.images > 0 ? <AgeAtMost time={plan.oldest_copy} /> : null },
          { label: t("column.lastDrill"), value: <Ago time={plan.last_drill} never={t("never")} /> },
          { label: t("fact.lastOperation"), value: lastOperation },
          { label: t("fact.read"), value: <Ago time={plan.read_at} never={t("never")} /> },
        ]}
      />
    </Card>
  );
}

function SettingsCard({ context: { t, format, clusters }, plan }: Props) {
  const link = (fsid: string, name: string) => {
    if (!clusters.some(({ id }) => id === fsid)) return name;
    return (
      <PageLink page="images" fsid={fsid}>
        {name}
      </PageLink>
    );
  };
  const budget = format.bytes(plan.drill_budget);
  const drills = plan.drill_every
    ? t("fact.drillsEvery", { interval: format.duration(plan.drill_every), budget })
    : t("fact.drillsOnDemand", { budget });
  return (
    <Card title={t("settings")}>
      <Facts
        facts={[
          { label: t("field.primary"), value: link(plan.primary, plan.primary_name) },
          { label: t("field.secondary"), value: link(plan.secondary, plan.secondary_name) },
          { label: t("field.namespaces"), value: plan.namespaces.join(", ") },
          { label: t("field.excluded"), value: plan.excluded.join(", ") },
          { label: t("fact.targetAge"), value: format.duration(plan.target_age) },
          { label: t("fact.newImages"), value: t(plan.mirrors_new_images ? "fact.mirrored" : "fact.notMirrored") },
          { label: t("fact.drills"), value: drills },
        ]}
      />
    </Card>
  );
}

function WatchedCard({ context: { t }, title, copies }: { context: Context; title: string; copies: WatchedCopy[] }) {
  if (copies.length === 0) return null;
  const columns: Column<WatchedCopy>[] = [
    { key: "name", title: t("field.name"), cell: ({ name }) => <span className="calamari-break">{name}</span> },
    { key: "age", title: t("column.age"), cell: (copy) => <AgeAtMost time={copy.copy_time} /> },
    { key: "verdict", title: t("column.state"), cell: ({ verdict }) => <Reason verdict={verdict} /> },
  ];
  return (
    <Card title={title}>
      <DataTable caption={title} columns={columns} rows={copies} rowKey={({ name }) => name} empty={null} />
      <Hint mt="xs">{t("onlyWatched")}</Hint>
    </Card>
  );
}

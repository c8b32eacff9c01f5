/** What a plan's page begins with from the loss of a site until the failback. */

import { Button, Text } from "@mantine/core";
import { useQuery } from "@tanstack/react-query";
import { Card } from "@/components/Card";
import { StateMark } from "@/components/StateMark";
import { NextStep, OperationMark, Reason } from "./cells";
import {
  type Context,
  endedFailoverOf,
  isInterrupted,
  nameOf,
  openOperationOf,
  type Operation,
  operationsQuery,
  type Plan,
} from "./data";
import { operationActions } from "./operationSheets";
import classes from "./Recovery.module.css";
import { StepsTable } from "./StepsTable";

interface Props {
  context: Context;
  plan: Plan;
}

/** Shows the result of a failover, or else whether one would work, and the next step. In normal times it shows nothing. */
export function LostSiteCard({ context, plan }: Props) {
  const failover = endedFailoverOf(plan);
  const open = openOperationOf(plan);
  // The card of that operation has the next step.
  if (open && !isInterrupted(plan, open)) return null;
  if (failover) return <FailoverResult context={context} plan={plan} failover={failover} />;
  if (plan.lost_cluster) return <Takeover context={context} plan={plan} />;
  if (plan.next_step) return <Card title={context.t("lost.nextStep")}>{plan.next_step}</Card>;
  return null;
}

function Takeover({ context, plan }: Props) {
  const { t } = context;
  const to = nameOf(plan, plan.takeover_by);
  const needsFailover = plan.active === plan.lost_cluster;
  const failover = operationActions(context, plan).find(({ key }) => key === "failover");
  return (
    <Card title={needsFailover ? t("lost.canTakeOver", { to }) : t("lost.isActive", { to })}>
      <div className={classes.lead}>
        <Reason verdict={plan.takeover_verdict} strong />
        <NextStep plan={plan} />
        {needsFailover && failover && (
          <Button color="red" onClick={(event) => failover.run(event.currentTarget)}>
            {t("lost.failOver", { to })}
          </Button>
        )}
        {needsFailover && !failover && <Text>{t("lost.forbidden")}</Text>}
      </div>
    </Card>
  );
}

function FailoverResult({ context, plan, failover }: Props & { failover: Operation }) {
  const { t } = context;
  const query = useQuery(operationsQuery(plan.id));
  const steps = query.data?.data.find(({ id }) => id === failover.id)?.images ?? [];
  const hasMovedAll = steps.length > 0 && steps.every(({ stage }) => stage === "done");
  return (
    <Card title={t("lost.result", { to: nameOf(plan, failover.to!) })} summary={<OperationMark operation={failover} />}>
      <div className="calamari-stack">
        <div className={classes.lead}>
          <StateMark tone={hasMovedAll ? "ok" : "info"} strong wrap>
            {failover.status}
          </StateMark>
          <NextStep plan={plan} />
        </div>
        {steps.length > 0 && <StepsTable steps={steps} kind={failover.kind} caption={t("lost.steps")} />}
      </div>
    </Card>
  );
}

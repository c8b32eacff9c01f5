import { useQuery } from "@tanstack/react-query";
import { isNotFound } from "@/api/problem";
import { useObjectId } from "@/app/links";
import { ActionButtons } from "@/components/buttons";
import type { Query } from "@/components/Card";
import { ObjectGate } from "@/components/ObjectGate";
import { Page } from "@/components/Page";
import { RowMenu } from "@/components/RowMenu";
import { type Tab, TabbedView } from "@/components/TabbedView";
import { Readiness } from "./cells";
import { type Context, openOperationOf, type Plan, planQuery, useRecoveryContext } from "./data";
import { ImagesTab } from "./ImagesTab";
import { OpenOperationCard, OperationsTab } from "./Operations";
import { operationActions } from "./operationSheets";
import { planActions } from "./planSheets";
import { ReadinessTab } from "./ReadinessTab";

/** One recovery plan. It reads no cluster's own resources, so it works while one of them is lost. */
export default function PlanPage() {
  const context = useRecoveryContext();
  const id = useObjectId();
  const query = useQuery(planQuery(id));
  const isGone = isNotFound(query.error);
  const plan = isGone ? undefined : query.data?.data;
  const verdict = plan && query.error ? { state: "unknown" as const, reason: query.error.message } : plan?.verdict;
  return (
    <Page
      page="recovery"
      object={id}
      summary={verdict && <Readiness verdict={verdict} strong />}
      lead={verdict && <span className="calamari-break">{verdict.reason || context.t("readyText")}</span>}
      actions={plan && <Actions context={context} plan={plan} />}
    >
      <ObjectGate page="recovery" name={id} query={isGone ? { isPending: false, error: null } : query} found={plan}>
        {(found) => <Parts key={id} context={context} plan={found} query={query} />}
      </ObjectGate>
    </Page>
  );
}

function Actions({ context, plan }: { context: Context; plan: Plan }) {
  const others = planActions(context, plan);
  return (
    <ActionButtons actions={operationActions(context, plan)}>
      {others.length > 0 && <RowMenu name={plan.id} actions={others} />}
    </ActionButtons>
  );
}

function Parts({ context, plan, query }: { context: Context; plan: Plan; query: Query<Plan> }) {
  const { t, format } = context;
  const operation = openOperationOf(plan);
  const tabs: Tab[] = [
    {
      key: "readiness",
      label: t("column.readiness"),
      content: () => <ReadinessTab context={context} plan={plan} query={query} />,
    },
    {
      key: "images",
      label: t("column.images"),
      hint: plan.images > 0 && format.number(plan.images),
      content: () => <ImagesTab context={context} plan={plan} />,
    },
    { key: "operations", label: t("operations"), content: () => <OperationsTab context={context} plan={plan} /> },
  ];
  return (
    <div className="calamari-stack">
      {operation && <OpenOperationCard context={context} plan={plan} operation={operation} />}
      <TabbedView label={plan.id} tabs={tabs} />
    </div>
  );
}

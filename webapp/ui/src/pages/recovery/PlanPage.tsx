import { useQuery } from "@tanstack/react-query";
import { isNotFound } from "@/api/problem";
import { useObjectId } from "@/app/links";
import { ActionButtons } from "@/components/buttons";
import type { Query } from "@/components/Card";
import { ObjectGate } from "@/components/ObjectGate";
import { Page } from "@/components/Page";
import { RowMenu } from "@/components/RowMenu";
import { type Tab, TabbedView } from "@/components/TabbedView";
import { ContactLoss, LostMark, Readiness } from "./cells";
import { type Context, nameOf, openOperationOf, type Plan, planQuery, useRecoveryContext } from "./data";
import { ImagesTab } from "./ImagesTab";
import { LostSiteCard } from "./LostSite";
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
  return (
    <Page
      page="recovery"
      object={id}
      {...(plan && headOf(context, plan, query.error))}
      actions={plan && <Actions context={context} plan={plan} />}
    >
      <ObjectGate page="recovery" name={id} query={isGone ? { isPending: false, error: null } : query} found={plan}>
        {(found) => <Parts key={id} context={context} plan={found} query={query} />}
      </ObjectGate>
    </Page>
  );
}

/** Returns what stands beside and below the title. `error` is that of the last attempt to read the plan. */
function headOf({ t }: Context, plan: Plan, error: Error | null) {
  if (plan.lost_cluster && !error) {
    return {
      summary: <LostMark plan={plan} lost={plan.lost_cluster} strong />,
      lead: <ContactLoss cluster={nameOf(plan, plan.lost_cluster)} time={plan.contact_lost_at} />,
    };
  }
  const verdict = error ? { state: "unknown" as const, reason: error.message } : plan.verdict;
  return {
    summary: <Readiness verdict={verdict} strong />,
    lead: <span className="calamari-break">{verdict.reason || t("readyText")}</span>,
  };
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
      {!query.error && <LostSiteCard context={context} plan={plan} />}
      {operation && <OpenOperationCard context={context} plan={plan} operation={operation} />}
      <TabbedView label={plan.id} tabs={tabs} />
    </div>
  );
}

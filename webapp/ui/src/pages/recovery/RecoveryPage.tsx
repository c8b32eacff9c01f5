import { useQuery } from "@tanstack/react-query";
import { Navigate } from "@tanstack/react-router";
import { plansQuery } from "@/api/recoveryPlans";
import { PageLink } from "@/app/links";
import { pageHref } from "@/app/pages";
import { text, useUrlState } from "@/app/urlState";
import { Ago } from "@/components/Ago";
import { NewButton } from "@/components/buttons";
import { Card } from "@/components/Card";
import { Cut } from "@/components/Cut";
import { type Column, DataTable, numberColumn } from "@/components/DataTable";
import { Page } from "@/components/Page";
import { AgeAtMost, ContactLoss, Direction, LostMark, OperationMark, Readiness, Reason } from "./cells";
import { type Context, nameOf, openOperationOf, type Plan, useRecoveryContext } from "./data";
import { createPlan, planActions } from "./planSheets";
import { page } from "./route";

/** The page Work knows an operation by its id, but not its plan. */
const SEARCH = { operation: text() };

/** The recovery plans of all clusters. */
export default function RecoveryPage() {
  const context = useRecoveryContext();
  const { t, may, clusters, go } = context;
  const query = useQuery(plansQuery());
  const [{ operation }] = useUrlState(SEARCH);
  const wanted = query.data?.data.find((plan) => plan.operation?.id === operation);
  if (wanted) return <Navigate to={pageHref(page, "", wanted.id)!} replace />;
  const hasTwoClusters = clusters.length > 1;
  return (
    <Page
      page="recovery"
      lead={t("lead")}
      actions={
        may("create") &&
        hasTwoClusters && <NewButton run={(from) => createPlan(context, from)}>{t("create.label")}</NewButton>
      }
    >
      <Card title={t("plans")} titleHidden query={query} lines={3}>
        {(plans) => (
          <DataTable
            main="recovery"
            caption={t("plans")}
            columns={planColumns(context)}
            rows={plans}
            rowKey={({ id }) => id}
            onOpen={({ id }) => go(id)}
            actions={(plan) => planActions(context, plan)}
            empty={t(hasTwoClusters ? "empty.plans" : "empty.oneCluster")}
          />
        )}
      </Card>
    </Page>
  );
}

function planColumns({ t, format }: Context): Column<Plan>[] {
  return [
    {
      key: "id",
      title: t("column.plan"),
      cell: ({ id }) => (
        <Cut title={id}>
          <PageLink page="recovery" id={id} />
        </Cut>
      ),
      sort: ({ id }) => id,
    },
    {
      key: "verdict",
      title: t("column.readiness"),
      cell: (plan) => <PlanState plan={plan} />,
      sort: ({ verdict }) => `${verdict.state} ${verdict.reason}`,
    },
    {
      key: "direction",
      title: t("column.direction"),
      cell: (plan) => <Direction plan={plan} />,
      sort: (plan) => `${nameOf(plan, plan.active)} ${plan.primary_name} ${plan.secondary_name}`,
      optional: true,
    },
    numberColumn("images", t("column.images"), ({ images }) => images, format.number, { optional: true }),
    {
      key: "oldest",
      title: t("column.oldestCopy"),
      cell: (plan) => plan.images > 0 && <AgeAtMost time={plan.oldest_copy} />,
      sort: (plan) => plan.oldest_copy ?? "",
      optional: true,
    },
    {
      key: "drill",
      title: t("column.lastDrill"),
      cell: (plan) => <Ago time={plan.last_drill} never={t("never")} />,
      sort: (plan) => plan.last_drill ?? "",
      optional: true,
    },
  ];
}

function PlanState({ plan }: { plan: Plan }) {
  const operation = openOperationOf(plan);
  return (
    <div className="calamari-break">
      {plan.lost_cluster ? (
        <>
          <LostMark plan={plan} lost={plan.lost_cluster} />
          <div className="calamari-quiet">
            <ContactLoss cluster={nameOf(plan, plan.lost_cluster)} time={plan.contact_lost_at} />
          </div>
          <Reason verdict={plan.takeover_verdict} />
        </>
      ) : (
        <>
          <Readiness verdict={plan.verdict} />
          <div className="calamari-quiet">{plan.verdict.reason}</div>
        </>
      )}
      {operation && (
        <div>
          <OperationMark operation={operation} /> {operation.headline}
        </div>
      )}
    </div>
  );
}

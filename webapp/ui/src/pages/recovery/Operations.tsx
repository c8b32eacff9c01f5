import { Progress, Text } from "@mantine/core";
import { useQuery } from "@tanstack/react-query";
import { PageLink } from "@/app/links";
import { text, useUrlState } from "@/app/urlState";
import { Ago } from "@/components/Ago";
import { CardButton } from "@/components/buttons";
import { Card } from "@/components/Card";
import { type Column, DataTable, plainColumn } from "@/components/DataTable";
import { Moment } from "@/components/Moment";
import { NextStep, OperationMark } from "./cells";
import { clustersOf, type Context, isInterrupted, type Operation, operationsQuery, type Plan, type Step } from "./data";
import { cancelOperation, resumeOperation } from "./operationSheets";
import { StepsTable } from "./StepsTable";

const SEARCH = { operation: text() };
const FINAL_STAGES: readonly Step["stage"][] = ["done", "differs", "skipped"];

interface Props {
  context: Context;
  plan: Plan;
}

/** The operation that has not ended, with the stage of each image. */
export function OpenOperationCard({ context, plan, operation }: Props & { operation: Operation }) {
  const { t, may } = context;
  const query = useQuery(operationsQuery(plan.id));
  const changed = operation.kind === "failover" && operation.to ? [operation.to] : clustersOf(plan);
  const buttons = may("update", changed) && (
    <>
      {operation.state === "halted" && (
        <CardButton icon="play" run={(from) => resumeOperation(context, plan, operation, from)}>
          {t("resume.label")}
        </CardButton>
      )}
      <CardButton icon="cancel" run={(from) => cancelOperation(context, plan, operation, from)}>
        {t(operation.state === "cancelling" ? "abandon.label" : "cancel.label")}
      </CardButton>
    </>
  );
  return (
    <Card
      title={operation.headline}
      summary={<OperationMark operation={operation} />}
      actions={buttons}
      query={query}
      lines={2}
    >
      {(operations) => {
        const steps = operations.find(({ id }) => id === operation.id)?.images ?? [];
        const finished = steps.filter(({ stage }) => FINAL_STAGES.includes(stage));
        return (
          <div className="calamari-stack" data-testid="open-operation">
            <Text size="sm" role="status" className="calamari-break">
              {operation.status}
            </Text>
            {!isInterrupted(plan, operation) && <NextStep plan={plan} />}
            {steps.length > 0 && (
              <>
                <Progress value={(100 * finished.length) / steps.length} aria-label={t("progress")} />
                <StepsTable steps={steps} kind={operation.kind} caption={t("openSteps")} />
              </>
            )}
          </div>
        );
      }}
    </Card>
  );
}

/** The last operations, and the images of the chosen one. By default, that is the last that has ended. */
export function OperationsTab({ context, plan }: Props) {
  const { t } = context;
  const query = useQuery(operationsQuery(plan.id));
  const [{ operation: wanted }] = useUrlState(SEARCH);
  const ended = query.data?.data.filter((operation) => operation.ended_at) ?? [];
  const chosen = ended.find(({ id }) => id === wanted) ?? ended[0];
  return (
    <div className="calamari-stack">
      <Card title={t("operations")} titleHidden query={query} lines={3}>
        {() => (
          <DataTable
            caption={t("operationsCaption")}
            columns={operationColumns(context, plan)}
            rows={ended}
            rowKey={({ id }) => id}
            empty={t("empty.operations")}
          />
        )}
      </Card>
      {chosen && chosen.images.length > 0 && (
        <Card title={chosen.headline} summary={<Moment time={chosen.started_at} className="calamari-quiet" />}>
          <StepsTable steps={chosen.images} kind={chosen.kind} caption={t("pastSteps")} />
        </Card>
      )}
    </div>
  );
}

function operationColumns({ t }: Context, plan: Plan): Column<Operation>[] {
  return [
    { key: "state", title: t("column.state"), cell: (operation) => <OperationMark operation={operation} /> },
    {
      key: "operation",
      title: t("column.operation"),
      cell: ({ id, headline, status }) => (
        <div className="calamari-break">
          <PageLink page="recovery" id={plan.id} search={{ tab: "operations", operation: id }}>
            {headline}
          </PageLink>
          <div className="calamari-quiet">{status}</div>
        </div>
      ),
    },
    plainColumn("user", t("column.user"), ({ user }) => user, { optional: true }),
    {
      key: "ended",
      title: t("column.ended"),
      cell: (operation) => <Ago time={operation.ended_at} never="" />,
      sort: (operation) => operation.ended_at ?? "",
      optional: true,
    },
  ];
}

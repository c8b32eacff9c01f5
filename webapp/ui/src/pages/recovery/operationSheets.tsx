import { Button } from "@mantine/core";
import { action } from "@/api/action";
import { api } from "@/api/client";
import { keys } from "@/api/keys";
import { applicable, type RowAction } from "@/components/RowMenu";
import { type Check, type Focus, openForm, openSheet } from "@/components/sheets";
import { writeBytes } from "@/format/bytes";
import { Store, useStore } from "@/store";
import { ContactLoss } from "./cells";
import {
  clustersOf,
  type Context,
  defaultTarget,
  type Move,
  nameOf,
  type Operation,
  otherThan,
  type Plan,
  type PlanImage,
  type Preview,
} from "./data";
import classes from "./Recovery.module.css";
import { PreviewTable } from "./StepsTable";

const refresh = [keys.recovery(), keys.work()];

/** Returns the operations that the role may start for these images. Without any, they are for the whole plan. */
export function operationActions(context: Context, plan: Plan, images: readonly PlanImage[] = []): RowAction[] {
  const { t, may, can, clusters } = context;
  if (plan.namespaces.length === 0) return [];
  // All but a failover need both clusters.
  const hasBoth = may("update", clustersOf(plan)) && !plan.lost_cluster;
  const move = (kind: Move) => (from: Focus) =>
    openMove(context, { plan, kind, images, to: defaultTarget(kind, plan, images, clusters), returnTo: from });
  return applicable([
    {
      key: "setUp",
      label: t("setUp.label"),
      when: hasBoth && can("cephx", "update") && can("orchestrator", "update") && images.length === 0,
      run: (from) => setUp(context, plan, from),
    },
    { key: "drill", label: t("drill.label"), when: hasBoth, run: (from) => drill(context, plan, images, from) },
    { key: "switch", label: t("switch.label"), when: hasBoth, run: move("switch") },
    { key: "failover", label: t("failover.label"), when: may("update"), danger: true, run: move("failover") },
    { key: "failback", label: t("failback.label"), when: hasBoth && may("delete"), run: move("failback") },
  ]);
}

const idsOf = (images: readonly PlanImage[]) => (images.length > 0 ? images.map(({ id }) => id) : undefined);

function setUp({ t }: Context, plan: Plan, returnTo: Focus): void {
  openSheet({
    actions: [action("post", "/api/v2/recovery_plan/{id}/set_up", { params: { id: plan.id }, refresh })],
    title: t("setUp.title", { plan: plan.id }),
    text: t("setUp.text", { primary: plan.primary_name, secondary: plan.secondary_name }),
    facts: [{ label: t("field.namespaces"), value: plan.namespaces.join(", ") }],
    button: t("setUp.label"),
    desiredState: true,
    returnTo,
  });
}

function drill({ t }: Context, plan: Plan, images: readonly PlanImage[], returnTo: Focus): void {
  const title =
    images.length > 0 ? t("drill.titleOfSome", { count: images.length }) : t("drill.title", { plan: plan.id });
  openForm<{ budget: number }>({
    title,
    text: t("drill.text"),
    button: t("drill.button"),
    fields: [{ name: "budget", label: t("field.budget"), help: t("field.budgetHelp"), kind: "bytes", required: true }],
    initial: { budget: writeBytes(plan.drill_budget) },
    action: ({ budget }) =>
      action("post", "/api/v2/recovery_plan/{id}/drill", {
        params: { id: plan.id },
        body: { budget, images: idsOf(images) },
        refresh,
      }),
    headline: () => title,
    desiredState: true,
    returnTo,
  });
}

interface WantedMove {
  plan: Plan;
  kind: Move;
  images: readonly PlanImage[];
  /** It is always sent, so that the operation cannot take another direction than its preview. */
  to: string;
  returnTo: Focus;
}

/** Opens the dialog of a move. Its check reads the preview, so nothing can be sent before that is shown. */
function openMove(context: Context, move: WantedMove): void {
  const { t } = context;
  const { plan, kind, to, returnTo } = move;
  const params = { id: plan.id };
  const body = { to, images: idsOf(move.images) };
  const names = { plan: plan.id, to: nameOf(plan, to) };
  const count = move.images.length;
  const shown = new Store<Preview | null>(null);

  async function checks(signal: AbortSignal): Promise<Check[]> {
    shown.set(null);
    const { data } = await api.POST("/api/v2/recovery_plan/{id}/preview", {
      params: { path: params },
      body: { kind, ...body },
      signal,
    });
    shown.set(data!);
    return [summaryOf(context, data!, nameOf(plan, to))];
  }

  openSheet({
    actions: [action("post", `/api/v2/recovery_plan/{id}/${kind}`, { params, body, refresh })],
    title: count > 0 ? t(`${kind}.titleOfSome`, { ...names, count }) : t(`${kind}.title`, names),
    text: <MovePreview context={context} move={move} shown={shown} />,
    button: t(`${kind}.label`),
    size: "xl",
    checks,
    danger: kind !== "switch",
    typed: plan.id,
    always: kind !== "switch",
    desiredState: true,
    returnTo,
  });
}

function summaryOf({ t }: Context, { images, risks }: Preview, to: string): Check {
  const count = images.filter(({ stage }) => stage !== "done" && stage !== "skipped").length;
  if (count === 0) return { key: "preview", tone: "warn", text: t("move.nothing", { to }), risks };
  if (risks.length > 0) return { key: "preview", tone: "warn", text: t("move.withRisks", { count, to }), risks };
  return { key: "preview", tone: "ok", text: t("move.withoutRisks", { count, to }) };
}

function MovePreview({ context, move, shown }: { context: Context; move: WantedMove; shown: Store<Preview | null> }) {
  const { t, may, clusters } = context;
  const { plan, kind, to } = move;
  const preview = useStore(shown);
  const other = otherThan(plan, to);
  const isOtherLost = other === plan.lost_cluster || clusters.some(({ id, stale }) => id === other && stale);
  return (
    <div className="calamari-stack">
      <div>
        {preview?.contact_lost_at && (
          <div>
            <strong>
              <ContactLoss cluster={nameOf(plan, other)} time={preview.contact_lost_at} />
            </strong>
          </div>
        )}
        {t(`${kind}.text`, { from: nameOf(plan, other), to: nameOf(plan, to) })}
      </div>
      {!isOtherLost && may("update", [other]) && (
        <Button
          size="compact-sm"
          variant="default"
          className={classes.reverse}
          onClick={() => openMove(context, { ...move, to: other })}
        >
          {t("move.reverse", { to: nameOf(plan, other) })}
        </Button>
      )}
      {preview && <PreviewTable preview={preview} />}
    </div>
  );
}

export function resumeOperation({ t }: Context, { id }: Plan, operation: Operation, returnTo: Focus): void {
  openSheet({
    actions: [action("post", "/api/v2/recovery_plan/{id}/resume", { params: { id }, refresh })],
    title: t("resume.title"),
    text: t("resume.text"),
    facts: [{ label: operation.headline, value: operation.status }],
    button: t("resume.label"),
    desiredState: true,
    returnTo,
  });
}

/** Opens the dialog that cancels an operation. A second cancellation of a move ends it at once. */
export function cancelOperation({ t }: Context, { id }: Plan, operation: Operation, returnTo: Focus): void {
  const isSecond = operation.state === "cancelling";
  const texts = isSecond ? "abandon" : "cancel";
  openSheet({
    actions: [action("post", "/api/v2/recovery_plan/{id}/cancel", { params: { id }, refresh })],
    title: t(`${texts}.title`),
    text: t(operation.to ? `${texts}.text` : "cancel.textWithoutMove"),
    facts: [{ label: t("column.operation"), value: operation.headline }],
    button: t(`${texts}.label`),
    keep: t("cancel.keep"),
    danger: true,
    typed: id,
    always: isSecond,
    desiredState: true,
    returnTo,
  });
}

import { useQuery } from "@tanstack/react-query";
import { useNavigate } from "@tanstack/react-router";
import { useMemo } from "react";
import { useTranslation } from "react-i18next";
import { keys } from "@/api/keys";
import { queries } from "@/api/queries";
import { read, type Row } from "@/api/read";
import { PLAN_POLL_INTERVAL_MS } from "@/api/recoveryPlans";
import type { components } from "@/api/schema";
import { pageHref } from "@/app/pages";
import { type Permission, useCan, useIsLimited } from "@/components/useCan";
import { useFormat } from "@/format/useFormat";
import { page } from "./route";

export type Plan = Row<"/api/v2/recovery_plan">;
export type PlanImage = Row<"/api/v2/recovery_plan/{id}/images">;
export type Operation = Row<"/api/v2/recovery_plan/{id}/operations">;
export type Step = Operation["images"][number];
export type Preview = components["schemas"]["RecoveryPreview"];
export type Move = "switch" | "failover" | "failback";
export type Context = ReturnType<typeof useRecoveryContext>;

export const planQuery = (id: string) =>
  read("/api/v2/recovery_plan/{id}", {
    params: { id },
    key: [...keys.recovery(), "plan", id],
    every: PLAN_POLL_INTERVAL_MS,
  });

export const imagesQuery = (id: string) =>
  read("/api/v2/recovery_plan/{id}/images", {
    params: { id },
    key: [...keys.recovery(), "images", id],
    every: PLAN_POLL_INTERVAL_MS,
  });

export const operationsQuery = (id: string) =>
  read("/api/v2/recovery_plan/{id}/operations", { params: { id }, key: [...keys.recovery(), "operations", id] });

/** Returns what the columns, menus and dialogs of these pages need. */
export function useRecoveryContext() {
  const { t } = useTranslation("recovery");
  const format = useFormat();
  const can = useCan();
  const navigate = useNavigate();
  const isLimited = useIsLimited();
  const known = useQuery(queries.clusters()).data?.data;
  return useMemo(() => {
    const clusters = known ?? [];
    const hasCluster = (fsid: string) => !isLimited || clusters.some(({ id }) => id === fsid);
    return {
      t,
      format,
      clusters,
      can,
      /** Whether the role has this permission in all of these clusters. */
      may: (permission: Permission, fsids: readonly string[] = []) => can("rbd", permission) && fsids.every(hasCluster),
      /** Goes to a plan's page, or to the list. */
      go: (id?: string) => void navigate({ to: pageHref(page, "", id)!, search: () => ({}) }),
    };
  }, [t, format, can, navigate, isLimited, known]);
}

export const clustersOf = (plan: Plan) => [plan.primary, plan.secondary];

export const nameOf = (plan: Plan, fsid: string) => (fsid === plan.primary ? plan.primary_name : plan.secondary_name);

export const otherThan = (plan: Plan, fsid: string) => (fsid === plan.primary ? plan.secondary : plan.primary);

export const openOperationOf = ({ operation }: Plan) => (operation?.ended_at === null ? operation : undefined);

/** Whether the loss of a cluster has become more urgent than this open operation. */
export const isInterrupted = (plan: Plan, open: Operation) => plan.lost_cluster !== null && open.kind !== "failover";

/** Returns the latest operation if that is a failover whose consequences the operator still has to deal with. */
export function endedFailoverOf({ operation, lost_cluster: lost, next_step: nextStep }: Plan): Operation | undefined {
  if (operation?.kind !== "failover" || operation.state !== "complete") return undefined;
  // The cluster that took over may be the next to be lost.
  if (operation.to === lost) return undefined;
  return lost || nextStep ? operation : undefined;
}

/** Returns the cluster that a move goes to, unless the operator chooses the other. */
export function defaultTarget(
  move: Move,
  plan: Plan,
  images: readonly PlanImage[],
  clusters: readonly { id: string; stale: boolean }[],
): string {
  if (move === "failback") return plan.primary;
  if (move === "failover" && plan.lost_cluster) return plan.takeover_by;
  const answering = clusters.filter(({ id, stale }) => !stale && clustersOf(plan).includes(id));
  if (move === "failover" && answering.length === 1) return answering[0]!.id;
  const standby = otherThan(plan, plan.active);
  const areInStandby = images.length > 0 && images.every((image) => image.primary_in.join() === standby);
  return areInStandby ? plan.active : standby;
}

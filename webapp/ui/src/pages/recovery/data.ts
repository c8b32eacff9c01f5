import { useQuery } from "@tanstack/react-query";
import { useNavigate } from "@tanstack/react-router";
import { useMemo } from "react";
import { useTranslation } from "react-i18next";
import { keys } from "@/api/keys";
import { queries } from "@/api/queries";
import { read, type Row } from "@/api/read";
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

/** The stream says nothing when a verdict becomes unknown by its age alone. */
const POLL_INTERVAL_MS = 60_000;

export const plansQuery = () =>
  read("/api/v2/recovery_plan", { key: [...keys.recovery(), "list"], every: POLL_INTERVAL_MS });

export const planQuery = (id: string) =>
  read("/api/v2/recovery_plan/{id}", {
    params: { id },
    key: [...keys.recovery(), "plan", id],
    every: POLL_INTERVAL_MS,
  });

export const imagesQuery = (id: string) =>
  read("/api/v2/recovery_plan/{id}/images", {
    params: { id },
    key: [...keys.recovery(), "images", id],
    every: POLL_INTERVAL_MS,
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

/** Returns the cluster that a move goes to, unless the operator chooses the other. */
export function defaultTarget(
  move: Move,
  plan: Plan,
  images: readonly PlanImage[],
  clusters: readonly { id: string; stale: boolean }[],
): string {
  if (move === "failback") return plan.primary;
  const answering = clusters.filter(({ id, stale }) => !stale && clustersOf(plan).includes(id));
  if (move === "failover" && answering.length === 1) return answering[0]!.id;
  const standby = otherThan(plan, plan.active);
  const areInStandby = images.length > 0 && images.every((image) => image.primary_in.join() === standby);
  return areInStandby ? plan.active : standby;
}

import i18next from "i18next";
import { api } from "@/api/client";
import type { components } from "@/api/schema";
import type { Check } from "@/components/sheets";
import type { Spec } from "./actions";

export type Plan = components["schemas"]["ServicePlan"];

/** Maximum number of hosts or notes to list. */
const MOST_LISTED = 12;

interface PlanQuery {
  specs: Spec[];
  /** Hosts to treat as drained. */
  without?: string[];
}

/** A dry run of these service specs; without any, of the existing services. The specs must not replace one that is `taken`. */
export async function dryRun(
  fsid: string,
  query: PlanQuery,
  signal: AbortSignal,
  taken?: ReadonlySet<string>,
): Promise<Check[]> {
  const [{ data }] = await Promise.all([
    api.POST("/api/v2/cluster/{fsid}/service_plan", { params: { path: { fsid } }, body: query, signal }),
    i18next.loadNamespaces("orchestrator"),
  ]);
  const { service } = data!.find((plan) => taken?.has(plan.service)) ?? {};
  if (!service) return planChecks(data!);
  return [{ key: "exists", tone: "err", text: i18next.getFixedT(null, "orchestrator")("service.exists", { service }) }];
}

/** Plans as checks: the daemons to deploy and remove, and the OSDs to create. */
export function planChecks(plans: readonly Plan[]): Check[] {
  const t = i18next.getFixedT(null, "orchestrator");
  const checks = plans.flatMap(({ service, adds, removes, osds, notes }): Check[] => [
    ...summarize(
      adds.map(({ host }) => host),
      (hosts, count) => ({ key: `${service} adds`, tone: "ok", text: t("plan.adds", { service, hosts, count }) }),
    ),
    ...summarize(
      removes.map(({ host, daemon }) => t("plan.place", { daemon, host })),
      (daemons, count) => ({ key: `${service} removes`, tone: "warn", text: t("plan.removes", { daemons, count }) }),
    ),
    ...disksByHost(osds).map(([host, disks]): Check => ({
      key: `${service} ${host}`,
      tone: "ok",
      text: t("plan.osds", { host, disks: disks.join(", "), count: disks.length }),
      detail: t("plan.formats", { count: disks.length }),
    })),
    ...notes.map((text): Check => ({ key: `${service} ${text}`, tone: "warn", text })),
  ]);
  if (checks.length === 0) return [{ key: "nothing", tone: "ok", text: t("plan.nothing") }];
  const rest = checks.length - MOST_LISTED;
  return rest > 1
    ? [...checks.slice(0, MOST_LISTED), { key: "more", tone: "ok", text: t("plan.more", { count: rest }) }]
    : checks;
}

function summarize(names: string[], check: (names: string, count: number) => Check): Check[] {
  return names.length > 0 ? [check(names.join(", "), names.length)] : [];
}

function disksByHost(osds: Plan["osds"]): [string, string[]][] {
  const t = i18next.getFixedT(null, "orchestrator");
  const found = new Map<string, string[]>();
  for (const { host, disk, db, wal } of osds) {
    const beside = [db, wal].filter(Boolean).join(", ");
    found.set(host, [...(found.get(host) ?? []), beside ? t("plan.beside", { disk, beside }) : disk]);
  }
  return [...found];
}

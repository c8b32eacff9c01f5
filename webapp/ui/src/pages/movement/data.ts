import { keepPreviousData, queryOptions } from "@tanstack/react-query";
import { SURVEY } from "@/api/capacity";
import { api, reply } from "@/api/client";
import { readResource, type Row } from "@/api/read";
import type { Creation } from "@/api/resources";

export type Movement = Row<"/api/v2/cluster/{fsid}/movement">;
export type Domain = Row<"/api/v2/cluster/{fsid}/failure_domain">;
export type Goal = Creation<"movement_plan">;
export type Plan = Awaited<ReturnType<typeof planOf>>["data"];

export const movementsQuery = (fsid: string) => readResource(fsid, "movement");
export const domainsQuery = (fsid: string) => readResource(fsid, "failure_domain", { every: SURVEY });

export const isRunning = ({ ended_at: ended }: Movement) => ended === null;

export const planOf = (fsid: string, body: Goal, signal: AbortSignal) =>
  reply(api.POST("/api/v2/cluster/{fsid}/movement_plan", { params: { path: { fsid } }, body, signal }));

/** It is calculated again when `when` changes. */
export const planQuery = (fsid: string, goal: Goal, when?: string) =>
  queryOptions({
    queryKey: ["movement plan", fsid, goal, when],
    queryFn: ({ signal }) => planOf(fsid, goal, signal),
    placeholderData: keepPreviousData,
  });

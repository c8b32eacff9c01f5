/** Keys of the query cache. All that belongs to one cluster begins with `["cluster", fsid]`. */
export const keys = {
  me: () => ["user", "me"] as const,
  /** A custom role's permissions. */
  role: (name: string) => ["role", name] as const,
  declared: () => ["cluster_spec"] as const,
  clusters: () => ["clusters"] as const,
  /** The lists over all clusters. */
  fleet: () => ["fleet"] as const,
  /** One cluster's row of the fleet. */
  summary: (fsid: string) => ["cluster", fsid, "summary"] as const,
  /** The work and the pauses of all clusters. */
  work: () => ["work"] as const,
  /** The recovery plans. Each belongs to two clusters. */
  recovery: () => ["recovery_plan"] as const,
  connections: () => ["connections"] as const,
  servers: () => ["servers"] as const,
  agents: () => ["keys"] as const,
  alerts: () => ["alert"] as const,
  cluster: (fsid: string) => ["cluster", fsid] as const,
  resource: (fsid: string, resource: string) => ["cluster", fsid, resource] as const,
  syncObject: (fsid: string, type: string) => ["cluster", fsid, "sync_object", type] as const,
  requests: (fsid: string) => ["cluster", fsid, "request"] as const,
  /** Those that have not ended, and those that failed. */
  tray: (fsid: string) => ["cluster", fsid, "request", "tray"] as const,
  /** The output of a request's command. */
  output: (fsid: string, id: string) => ["cluster", fsid, "request", "output", id] as const,
  /** Without a cluster: those of all clusters and of none. */
  events: (fsid?: string) => (fsid ? (["cluster", fsid, "event"] as const) : (["events"] as const)),
};

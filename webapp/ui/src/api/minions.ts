/** Whether this minion key is that of a Calamari server, which uses it for connections. It is no host. */
export function isServersMinion(id: string): boolean {
  return /^calamari-server-[0-9a-f]{12}$/.test(id);
}

/** The keys of hosts that wait to be accepted. A server accepts the key of its own minion by itself. */
export function waitingHosts<T extends { id: string; status: string }>(keys: readonly T[] = []): T[] {
  return keys.filter(({ id, status }) => status === "pre" && !isServersMinion(id));
}

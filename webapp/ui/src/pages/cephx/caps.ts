export type Caps = Record<string, string>;

export const SERVICES = ["mon", "mgr", "osd", "mds"] as const;

export interface Change {
  service: string;
  grant: string;
  added: boolean;
}

/** The comma-separated parts of a cap; commas within quotes or between gids do not separate. */
export function grantsOf(cap = ""): string[] {
  return (cap.match(/(?:"[^"]*"|'[^']*'|,(?=\s*\d)|[^,;])+/g) ?? []).map((grant) => grant.trim()).filter(Boolean);
}

/** The grants that are removed and added, by service. */
export function difference(before: Caps, after: Caps): Change[] {
  return SERVICES.flatMap((service) => {
    const [old, wanted] = [new Set(grantsOf(before[service])), new Set(grantsOf(after[service]))];
    return [
      ...[...old].filter((grant) => !wanted.has(grant)).map((grant) => ({ service, grant, added: false })),
      ...[...wanted].filter((grant) => !old.has(grant)).map((grant) => ({ service, grant, added: true })),
    ];
  });
}

import { DataTable } from "@/components/DataTable";
import type { Context } from "@/s3/data";

type Rule = Record<string, unknown>;

/** The columns of each document, and the members of a rule that each shows. All other members go into the last. */
const COLUMNS = {
  policy: { effect: ["Effect"], who: ["Principal"], actions: ["Action"], on: ["Resource"], other: [] },
  lifecycle: { id: ["ID"], status: ["Status"], objects: ["Filter", "Prefix"], does: [] },
  cors: { origins: ["AllowedOrigins"], methods: ["AllowedMethods"], other: [] },
} as const;

/** `{"Days": 30}` as `Days: 30`. Member names stay those of S3, so that nothing is lost or misread. */
export function inWords(value: unknown): string {
  if (Array.isArray(value)) return value.map(inWords).join(", ");
  if (typeof value !== "object" || value === null) return String(value ?? "");
  const nested = (one: unknown) => (typeof one === "object" ? `(${inWords(one)})` : inWords(one));
  return Object.entries(value)
    .map(([name, one]) => `${name}: ${nested(one)}`)
    .join(", ");
}

export function rulesOf(text: string): Rule[] {
  try {
    const found = JSON.parse(text) as Record<string, Rule | Rule[] | undefined>;
    return [found.Statement ?? found.Rules ?? found.CORSRules ?? []].flat();
  } catch {
    return []; // The gateway also accepts policies with comments.
  }
}

/** A policy, a lifecycle or the CORS rules, with one row for each rule. */
export function Rules({ context: { t }, kind, text }: { context: Context; kind: keyof typeof COLUMNS; text: string }) {
  const rules = rulesOf(text);
  const parts: [string, readonly string[]][] = Object.entries(COLUMNS[kind]);
  const named = parts.flatMap(([, members]) => members);
  const columns = parts.map(([key, members]) => ({
    key,
    title: t(`rules.${key as "effect"}`),
    cell: (rule: Rule) => {
      const rest = Object.fromEntries(Object.entries(rule).filter(([name]) => !named.includes(name)));
      const words = inWords(members.length > 0 ? members.flatMap((name) => rule[name] ?? []) : rest);
      return <span className={words.length > 12 ? "calamari-break" : undefined}>{words}</span>;
    },
  }));
  return (
    <DataTable
      caption={t(`rules.${kind}`)}
      columns={columns}
      rows={rules}
      rowKey={(rule) => rules.indexOf(rule)}
      empty={t("rules.unreadable")}
    />
  );
}

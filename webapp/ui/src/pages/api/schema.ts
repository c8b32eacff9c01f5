import { keys } from "@/api/keys";
import type { Reply } from "@/api/client";
import { ApiProblem } from "@/api/problem";
import { PREFIX } from "@/base";

export interface Parameter {
  name: string;
  in: "path" | "query";
  required: boolean;
  description: string;
}

export interface Operation {
  key: string;
  method: string;
  path: string;
  summary: string;
  description: string;
  parameters: Parameter[];
  /** Names and descriptions of the body's fields. */
  fields: { name: string; type: string; required: boolean; description: string }[];
}

interface Schema {
  paths: Record<string, Record<string, RawOperation>>;
  components: { schemas: Record<string, RawSchema> };
}

interface RawOperation {
  summary?: string;
  description?: string;
  parameters?: { name: string; in: string; required?: boolean; description?: string }[];
  requestBody?: { content?: Record<string, { schema?: RawSchema }> };
}

interface RawSchema {
  $ref?: string;
  type?: string;
  allOf?: RawSchema[];
  oneOf?: RawSchema[];
  description?: string;
  readOnly?: boolean;
  required?: string[];
  properties?: Record<string, RawSchema>;
}

const METHODS = ["get", "post", "put", "patch", "delete"];

/** The OpenAPI schema of this server. */
export const schemaQuery = {
  queryKey: [...keys.me(), "schema"],
  queryFn: async ({ signal }: { signal: AbortSignal }): Promise<Reply<Operation[]>> => {
    const fetchedAt = Date.now();
    const response = await fetch(`${PREFIX}/api/v2/schema`, {
      headers: { Accept: "application/vnd.oai.openapi+json, application/json" },
      credentials: "same-origin",
      signal,
    });
    if (!response.ok) throw await ApiProblem.from(response);
    const data = operations((await response.json()) as Schema);
    return { data, fetchedAt, confirmedAt: null, stale: false, allow: new Set() };
  },
};

export function operations(schema: Schema): Operation[] {
  const resolve = (node: RawSchema | undefined): RawSchema => {
    if (!node) return {};
    if (node.$ref) return resolve(schema.components.schemas[node.$ref.split("/").at(-1)!]);
    const parts = node.allOf ?? node.oneOf;
    return parts ? { ...resolve(parts[0]), ...(node.description ? { description: node.description } : {}) } : node;
  };
  return Object.entries(schema.paths).flatMap(([path, methods]) =>
    METHODS.filter((method) => methods[method]).map((method): Operation => {
      const raw = methods[method]!;
      const body = resolve(Object.values(raw.requestBody?.content ?? {})[0]?.schema);
      const required = new Set(body.required);
      return {
        key: `${method.toUpperCase()} ${path}`,
        method: method.toUpperCase(),
        path,
        summary: raw.summary ?? "",
        description: raw.description ?? "",
        parameters: (raw.parameters ?? []).flatMap((one) =>
          one.in === "path" || one.in === "query"
            ? [
                {
                  name: one.name,
                  in: one.in,
                  required: one.required ?? one.in === "path",
                  description: one.description ?? "",
                },
              ]
            : [],
        ),
        fields: Object.entries(body.properties ?? {}).flatMap(([name, field]) => {
          const known = resolve(field);
          return known.readOnly
            ? []
            : [{ name, type: known.type ?? "", required: required.has(name), description: known.description ?? "" }];
        }),
      };
    }),
  );
}

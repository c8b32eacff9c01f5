import type { Risk } from "./types";

/** An error reply of the API (problem details, RFC 9457), or that there was no reply. */
export class ApiProblem extends Error {
  constructor(
    /** HTTP status; 0 when the server could not be reached. */
    readonly status: number,
    /** Stable code, for programs. */
    readonly code: string,
    /** For people. */
    readonly detail: string,
    /** Messages by input field. */
    readonly errors: Readonly<Record<string, string[]>> = {},
    /** What the call would have to accept. */
    readonly risks: readonly Risk[] = [],
  ) {
    super(detail || code);
    this.name = "ApiProblem";
  }

  static async from(response: Response): Promise<ApiProblem> {
    const body: unknown = await response.json().catch(() => null);
    if (typeof body === "string") return new ApiProblem(response.status, "error", body);
    if (typeof body !== "object" || body === null) {
      return new ApiProblem(response.status, "error", response.statusText);
    }
    const { code, detail, errors, risks } = body as Record<string, unknown>;
    return new ApiProblem(
      response.status,
      typeof code === "string" ? code : "error",
      typeof detail === "string" ? detail : response.statusText,
      fieldErrors(errors),
      Array.isArray(risks) ? (risks as Risk[]) : [],
    );
  }

  /** A retry of the same call may succeed. */
  get temporary(): boolean {
    return this.status === 0 || this.status >= 500;
  }
}

function fieldErrors(errors: unknown): Record<string, string[]> {
  if (typeof errors !== "object" || errors === null) return {};
  return Object.fromEntries(
    Object.entries(errors).map(([field, messages]) => [
      field,
      Array.isArray(messages) ? messages.map(String) : [String(messages)],
    ]),
  );
}

export function risksOf(error: unknown): readonly Risk[] {
  return error instanceof ApiProblem ? error.risks : [];
}

export function isNotFound(error: unknown): boolean {
  return error instanceof ApiProblem && error.status === 404;
}

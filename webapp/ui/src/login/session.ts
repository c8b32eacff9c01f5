import { XSRF_HEADER, xsrfToken } from "@/api/cookies";
import { PREFIX } from "@/base";

const URL = `${PREFIX}/api/v2/auth/login`;

export type LoginResult = "ok" | "wrong" | "locked" | "unreachable" | { refused: Refusal } | { detail: string };

const REFUSALS = ["no_role", "disabled", "denied", "invalid_state", "invalid_token", "provider_unavailable"] as const;
type Refusal = (typeof REFUSALS)[number];

/** Why single sign-on has failed. Only known codes: the URL must not put a text on this page. */
export function refusal(code: string | null | undefined): LoginResult | null {
  const refused = REFUSALS.find((known) => known === code);
  return refused ? { refused } : null;
}

/** The OpenID Connect provider, if the server has one. */
export async function provider(): Promise<{ label: string } | undefined> {
  try {
    const response = await fetch(URL, { credentials: "same-origin" });
    return ((await response.json()) as { oidc?: { label: string } }).oidc;
  } catch {
    return undefined;
  }
}

/** Sign in with a session. The GET gives the CSRF cookie which the POST must show. */
export async function signIn(username: string, password: string): Promise<LoginResult> {
  try {
    await fetch(URL, { credentials: "same-origin" });
    const response = await fetch(URL, {
      method: "POST",
      credentials: "same-origin",
      headers: { "Content-Type": "application/json", [XSRF_HEADER]: xsrfToken() },
      body: JSON.stringify({ username, password }),
    });
    if (response.ok) return "ok";
    if (response.status === 401) return "wrong";
    if (response.status === 429) return "locked";
    const body = (await response.json().catch(() => ({}))) as { code?: string; detail?: string };
    return refusal(body.code) ?? { detail: body.detail ?? `HTTP ${response.status}` };
  } catch {
    return "unreachable";
  }
}

/** Where to go after signing in: only to a page of ours, whatever the URL says. */
export function nextPage(search: string, origin: string): string {
  const home = `${PREFIX}/`;
  const next = new URLSearchParams(search).get("next");
  if (!next) return home;
  try {
    const url = new globalThis.URL(next, origin);
    const ours = url.origin === origin && url.pathname.startsWith(home) && !url.pathname.startsWith(`${home}login`);
    return ours ? url.pathname + url.search + url.hash : home;
  } catch {
    return home;
  }
}

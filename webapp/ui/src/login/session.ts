import { XSRF_HEADER, xsrfToken } from "@/api/cookies";

const URL = "/api/v2/auth/login";

export type LoginResult = "ok" | "wrong" | "locked" | "unreachable" | { detail: string };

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
    const body = (await response.json().catch(() => ({}))) as { detail?: string };
    return { detail: body.detail ?? `HTTP ${response.status}` };
  } catch {
    return "unreachable";
  }
}

/** Where to go after signing in: only to a page of ours, whatever the URL says. */
export function nextPage(search: string, origin: string): string {
  const next = new URLSearchParams(search).get("next");
  if (!next) return "/";
  try {
    const url = new globalThis.URL(next, origin);
    const ours = url.origin === origin && !url.pathname.startsWith("/login");
    return ours ? url.pathname + url.search + url.hash : "/";
  } catch {
    return "/";
  }
}

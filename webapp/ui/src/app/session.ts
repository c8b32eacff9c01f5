import { XSRF_HEADER, xsrfToken } from "@/api/cookies";
import { PREFIX } from "@/base";

/** The session is over: leave for the sign-in page, and come back here afterwards. */
export function goToLogin(): void {
  const { pathname, search, hash } = window.location;
  const query = new URLSearchParams({ next: pathname + search + hash, expired: "1" });
  window.location.replace(`${PREFIX}/login?${query}`);
}

export async function signOut(): Promise<void> {
  await fetch(`${PREFIX}/api/v2/auth/logout`, {
    method: "POST",
    credentials: "same-origin",
    headers: { [XSRF_HEADER]: xsrfToken() },
  }).catch(() => undefined);
  window.location.replace(`${PREFIX}/login`);
}

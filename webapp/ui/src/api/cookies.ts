/** The XSRF-TOKEN cookie, which must be sent back in a header with every change. */
export function xsrfToken(cookies: string = document.cookie): string {
  for (const pair of cookies.split("; ")) {
    const [name, ...value] = pair.split("=");
    if (name === "XSRF-TOKEN") return decodeURIComponent(value.join("="));
  }
  return "";
}

export const XSRF_HEADER = "X-XSRF-TOKEN";

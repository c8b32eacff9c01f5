/**
 * Prefetches the overview's data and translations while its code loads. Queries (api/ahead.ts) and i18next
 * pick up the responses.
 */

import { prefetch } from "@/api/ahead";
import { PREFIX } from "@/base";
import { catalogue, preferredLanguage } from "@/i18n/catalogues";

/** Cluster-relative paths, exactly as the overview's tiles fetch them. */
const OVERVIEW = ["mon", "server", "pool", "status"];

const fsid = /^\/cluster\/([\w-]+)\/?$/.exec(window.location.pathname.slice(PREFIX.length))?.[1];

// Translations first: nothing renders without them, and a browser has only six connections.
for (const name of fsid ? ["common", "overview"] : ["common"]) {
  // The consumer fetches it again and handles the failure.
  catalogue(preferredLanguage(), name).catch(() => undefined);
}
// Vite starts an import one microtask after the call.
queueMicrotask(() => {
  prefetch("/api/v2/user/me");
  prefetch("/api/v2/cluster");
  if (fsid) prefetch(`/api/v2/fleet?cluster=${fsid}`);
  if (fsid) for (const part of OVERVIEW) prefetch(`/api/v2/cluster/${fsid}/${part}`);
});

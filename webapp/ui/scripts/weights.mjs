// Prints the gzipped size of each page's first load (HTML assets, code, translations) from the build
// manifests, and fails when one exceeds its limit.
import { readFileSync } from "node:fs";
import { dirname, join } from "node:path";
import { fileURLToPath } from "node:url";
import { gzipSync } from "node:zlib";

const dist = process.env.CALAMARI_UI ?? join(dirname(dirname(fileURLToPath(import.meta.url))), "dist");
const read = (file) => readFileSync(join(dist, file), "utf8");
const manifest = { ...JSON.parse(read(".vite/login.json")), ...JSON.parse(read(".vite/manifest.json")) };
const KB = 1024;
const LIMITS = { login: 120 * KB, overview: 250 * KB, page: 350 * KB };

const sizes = new Map();
function size(file) {
  if (!sizes.has(file)) sizes.set(file, gzipSync(readFileSync(join(dist, file)), { level: 9 }).length);
  return sizes.get(file);
}

/** Files that an HTML page loads immediately. */
const named = (html) =>
  [...read(html).matchAll(/(?:src|href)="\/(assets\/[^"]+\.(?:js|css))"/g)].map(([, file]) => file);

/** Files that come with these entries: their code, what it imports, and the styles of all of it. */
function closure(keys, found = new Set(), seen = new Set()) {
  for (const key of keys) {
    const chunk = manifest[key];
    if (!chunk || seen.has(key)) continue;
    seen.add(key);
    for (const file of [chunk.file, ...(chunk.css ?? [])]) found.add(file);
    closure(chunk.imports ?? [], found, seen);
  }
  return found;
}

const catalogue = (name) => `src/i18n/en/${name}.json`;
const pages = [
  ["login", "login.html", [catalogue("login")], LIMITS.login],
  // Its code comes with the frame.
  ["overview", "index.html", [catalogue("common"), catalogue("overview"), catalogue("health")], LIMITS.overview],
];
for (const key of Object.keys(manifest)) {
  const match = /^src\/pages\/(\w+)\/(\w+Page)\.tsx$/.exec(key);
  if (!match) continue;
  const [, folder, file] = match;
  pages.push([`${folder}/${file}`, "index.html", [catalogue("common"), key, catalogue(folder)], LIMITS.page]);
}

let heavy = false;
for (const [name, html, keys, limit] of pages) {
  const total = [...closure(keys, new Set(named(html)))].reduce((sum, file) => sum + size(file), 0);
  heavy ||= total > limit;
  const said = `${(total / KB).toFixed(1).padStart(7)} KB of ${limit / KB} KB  ${name}`;
  process.stdout.write(`${said}${total > limit ? "  TOO HEAVY" : ""}\n`);
}
process.exit(heavy ? 1 : 0);

// `tsc`, unless there is no schema of the API to check against (a machine with node only).
import { spawnSync } from "node:child_process";
import { existsSync } from "node:fs";
import { dirname, join } from "node:path";
import { fileURLToPath } from "node:url";

const ui = dirname(dirname(fileURLToPath(import.meta.url)));
if (existsSync(join(ui, "src/api/schema.d.ts"))) {
  // TypeScript 7 takes a fraction of the time; 5 stays for openapi-typescript, which uses its API.
  const tsc = join(ui, "node_modules/typescript-native/bin/tsc");
  // Further checkers would each work through the types of the API again.
  const run = spawnSync(process.execPath, [tsc, "-p", ui, "--checkers", "1"], { stdio: "inherit" });
  process.exit(run.status ?? 1);
}

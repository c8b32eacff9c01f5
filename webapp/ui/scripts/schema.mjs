// Writes the OpenAPI schema of our own REST API and the TypeScript types made from it.
// The schema comes from the Python code; a bundle can be built without it, types checked cannot.
import { spawnSync } from "node:child_process";
import { existsSync, readFileSync, rmSync, writeFileSync } from "node:fs";
import { dirname, join } from "node:path";
import { fileURLToPath } from "node:url";
import openapiTS, { astToString } from "openapi-typescript";

const ui = dirname(dirname(fileURLToPath(import.meta.url)));
const root = dirname(dirname(ui));
const python = process.env.CALAMARI_PYTHON ?? join(root, ".venv/bin/python");
const schema = join(ui, "src/api/schema.json");
const types = join(ui, "src/api/schema.d.ts");

// The command `spectacular` writes the same, but spends most of its time on line numbers for warnings.
const writeSchema = `
import os, pathlib, msgspec
from calamari_rest.views.schema import openapi_document
pathlib.Path(os.environ["SCHEMA_FILE"]).write_bytes(msgspec.json.encode(openapi_document()))
`;

if (existsSync(python)) {
  const made = spawnSync(python, ["-m", "calamari_web", "shell", "--no-imports", "--command", writeSchema], {
    cwd: root,
    stdio: ["ignore", "inherit", "inherit"],
    env: { CALAMARI_CONFIG: join(root, "conf/calamari.conf"), ...process.env, SCHEMA_FILE: schema },
  });
  if (made.status !== 0) {
    rmSync(schema, { force: true });
    process.stderr.write(`schema: ${python} could not write the OpenAPI schema\n`);
    process.exit(1);
  }
}

if (existsSync(schema)) {
  // A field with a default may be left out of a body.
  const ast = await openapiTS(JSON.parse(readFileSync(schema, "utf8")), { defaultNonNullable: false });
  writeFileSync(types, astToString(ast));
} else {
  process.stderr.write(`schema: no ${python}, so the types of the API are not checked\n`);
}

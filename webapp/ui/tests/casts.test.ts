import { readdirSync, readFileSync } from "node:fs";
import { join } from "node:path";
import ts from "typescript";
import { describe, expect, it } from "vitest";

const SRC = join(import.meta.dirname, "../src");
/** Calls whose arguments the schema checks. */
const CHECKED = /^(action|create|update|command|api\.(POST|PATCH|PUT))$/;

/** What would switch off the check of a body against the API's schema. */
function casts(name: string, text: string): string[] {
  const found: string[] = [];
  const visit = (node: ts.Node, inBody: boolean): void => {
    const isBody = (ts.isVariableDeclaration(node) || ts.isParameter(node)) && node.name.getText() === "body";
    if (ts.isAsExpression(node)) {
      const type = node.type.getText();
      if (type === "never" || (inBody && type !== "const")) found.push(node.getText());
    }
    if (isBody && node.type?.getText() === "object") found.push(node.getText());
    const checked = ts.isCallExpression(node) && CHECKED.test(node.expression.getText());
    ts.forEachChild(node, (child) => visit(child, inBody || checked));
  };
  visit(ts.createSourceFile(name, text, ts.ScriptTarget.Latest, true), false);
  return found;
}

describe("bodies", () => {
  it("are never cast", () => {
    const names = readdirSync(SRC, { recursive: true, encoding: "utf8" }).filter((name) =>
      /(?<!\.d)\.tsx?$/.test(name),
    );
    expect(
      names.flatMap((name) => casts(name, readFileSync(join(SRC, name), "utf8")).map((cast) => `${name}: ${cast}`)),
    ).toEqual([]);
  });

  it("that are cast are noticed by this test", () => {
    const text =
      'const a = b as never; action("post", "/", { body: c as Body, d: "e" as const }); (body: object) => body;';
    expect(casts("a.ts", text)).toEqual(["b as never", "c as Body", "body: object"]);
  });
});

import { readdirSync, readFileSync } from "node:fs";
import { join } from "node:path";
import ts from "typescript";
import { describe, expect, it } from "vitest";
import { pseudo } from "@/i18n/pseudo";

const SRC = join(import.meta.dirname, "../src");
const CATALOGUES = join(SRC, "i18n");
/** Attributes whose value a person reads or hears. */
const SPOKEN = new Set(["title", "label", "alt", "placeholder", "description", "aria-label", "caption"]);

const sources = readdirSync(SRC, { recursive: true, encoding: "utf8" })
  .filter((name) => /\.tsx?$/.test(name) && !name.endsWith(".d.ts"))
  .map((name) => ({ name, text: readFileSync(join(SRC, name), "utf8") }));

interface Text {
  file: string;
  key: string;
  text: string;
}

function texts(node: object, prefix = ""): { key: string; text: string }[] {
  return Object.entries(node).flatMap(([key, value]) =>
    typeof value === "object"
      ? texts(value as object, `${prefix}${key}.`)
      : [{ key: prefix + key, text: String(value) }],
  );
}

/** The server has their English (tests/health/test_health_explanations.py). */
const OF_THE_SERVER = new Set(["healthAdvice.json", "healthCodes.json"]);

function catalogue(language: string): Text[] {
  return readdirSync(join(CATALOGUES, language))
    .filter((file) => !OF_THE_SERVER.has(file))
    .flatMap((file) => {
      const text = readFileSync(join(CATALOGUES, language, file), "utf8");
      return texts(JSON.parse(text) as object).map((one) => ({ file, ...one }));
    });
}

/** A language has its own set of plural forms. */
function stem({ file, key }: Pick<Text, "file" | "key">): string {
  return `${file}: ${key.replace(/_(zero|one|two|few|many|other)$/, "")}`;
}

function names(text: string): string[] {
  return [...text.matchAll(/\{\{\s*([\w.-]+)/g)].map(([, name]) => name!).toSorted();
}

/** What Chinese leaves as it is: names of Ceph's things and programs, abbreviations, units. */
const KEPT =
  /^(?:[\s\d.,:;·/()+%&，。：；（）“”–-]|\{\{[^}]*\}\}|Calamari|Ceph|Salt|API|CLI|curl|Python|OSDs?|CRUSH|PGs?|PG|CPUs?|IOPS|RBD|CephFS|RGW|MDS|mgr|mon|osd|mds|URL|ID|JSON|IP|NIC|MTU|B|[KMGTPE]iB|ms|up|down|in|out|noout|no\w+|pgp?_num|min_size|[a-z_]+_[a-z_]+|[A-Z][A-Z_]+|[A-Z])*$/;

/** English words in a text that should be Chinese: not one Chinese character, and not a proper name. */
function untranslated(text: string): boolean {
  return !/\p{Script=Han}/u.test(text) && !KEPT.test(text);
}

/** Texts in JSX that no catalogue knows. */
function hardStrings(name: string, text: string): string[] {
  const found: string[] = [];
  const file = ts.createSourceFile(name, text, ts.ScriptTarget.Latest, true, ts.ScriptKind.TSX);
  const spoken = (value: string) => /\p{L}{2}/u.test(value);
  const visit = (node: ts.Node): void => {
    if (ts.isJsxText(node) && spoken(node.text)) found.push(node.text.trim());
    if (
      ts.isJsxAttribute(node) &&
      SPOKEN.has(node.name.getText()) &&
      node.initializer &&
      ts.isStringLiteral(node.initializer) &&
      spoken(node.initializer.text)
    ) {
      found.push(node.initializer.text);
    }
    ts.forEachChild(node, visit);
  };
  visit(file);
  return found;
}

describe("texts", () => {
  it("are never written into components", () => {
    const found = sources.flatMap(({ name, text }) => hardStrings(name, text).map((string) => `${name}: ${string}`));
    expect(found).toEqual([]);
  });

  it("are noticed by this test", () => {
    expect(hardStrings("a.tsx", 'const a = <p title="Hello">World</p>;')).toEqual(["Hello", "World"]);
  });

  const languages = readdirSync(CATALOGUES, { withFileTypes: true })
    .filter((entry) => entry.isDirectory())
    .map((entry) => entry.name);

  it("are there in English and in Chinese", () => {
    expect(languages.toSorted()).toEqual(["en", "zh-CN"]);
  });

  it("of every language have the same keys", () => {
    const keys = (language: string) => [...new Set(catalogue(language).map(stem))].toSorted();
    for (const language of languages) expect(keys(language)).toEqual(keys("en"));
  });

  it("name the same things in every language", () => {
    const english = new Map(catalogue("en").map((one) => [stem(one), names(one.text)]));
    const different = languages.flatMap((language) =>
      catalogue(language)
        // A single one need not be counted.
        .filter((one) => !one.key.endsWith("_one") && names(one.text).join() !== english.get(stem(one))!.join())
        .map((one) => `${language}/${stem(one)}`),
    );
    expect(different).toEqual([]);
  });

  it("are translated", () => {
    const found = catalogue("zh-CN").filter(({ text }) => untranslated(text));
    expect(found.map(({ file, key, text }) => `${file}: ${key}: ${text}`)).toEqual([]);
  });

  it("that are not translated are noticed by this test", () => {
    expect(["Delete the pool", "{{count}} rows", "Type"].map(untranslated)).toEqual([true, true, true]);
    expect(["存储池 {{pool}}", "OSD", "{{shown}} / {{total}}", "API"].map(untranslated)).toEqual([
      false,
      false,
      false,
      false,
    ]);
  });

  it("are empty nowhere", () => {
    expect(languages.flatMap((language) => catalogue(language).filter(({ text }) => !text.trim()))).toEqual([]);
  });
});

describe("the pseudo-locale", () => {
  it("marks texts, and leaves their names alone", () => {
    expect(pseudo({ a: "Any {{name}}" })).toEqual({ a: "[Áñý {{name}}]" });
  });
});

import { readdirSync, readFileSync } from "node:fs";
import { join } from "node:path";
import { describe, expect, it } from "vitest";

const SRC = join(import.meta.dirname, "../src");
/** A NewButton is on the page behind the dialog. */
const OWN_BUTTON = /(?<!<NewButton) disabled=|type="submit"/;

const sources = readdirSync(SRC, { recursive: true, encoding: "utf8" })
  .filter((name) => name.endsWith(".tsx"))
  .map((name) => ({ name, text: readFileSync(join(SRC, name), "utf8") }));

const namesOf = (matches: (text: string) => boolean) =>
  sources
    .filter(({ text }) => matches(text))
    .map(({ name }) => name)
    .toSorted();

describe("dialogs", () => {
  it("are made by the shared component, except the palette, which has no button", () => {
    expect(namesOf((text) => /<(Modal|Drawer|dialog)\b/.test(text))).toEqual([
      "app/CommandPalette.tsx",
      "components/Dialog.tsx",
    ]);
  });

  it("leave it to DialogFooter to submit and to disable a button, because that shows the reason", () => {
    const isOfDialog = (text: string) => /<Dialog\b|<SheetEnd\b|\bcloseSheet\b/.test(text);
    expect(namesOf((text) => isOfDialog(text) && OWN_BUTTON.test(text))).toEqual([]);
  });
});

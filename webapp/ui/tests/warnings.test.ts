import { expect, test, vi } from "vitest";
import { api } from "@/api/client";
import { create } from "@/api/resources";
import { withWarnings } from "@/pages/pools/warnings";

const done = { requestId: "r", unchanged: false, data: null };

function change(warnings: object[] | Error) {
  const run = vi.fn<() => Promise<typeof done>>(() => Promise.resolve(done));
  const asked = vi
    .spyOn(api, "POST")
    .mockImplementation((() =>
      warnings instanceof Error ? Promise.reject(warnings) : Promise.resolve({ data: { warnings } })) as never);
  const told = new Set<string>();
  const pool = { ...create("f", "pool", { name: "new", pg_num: 33 }), run };
  return { run, asked, once: () => withWarnings("f", pool, told, "Again?").run() };
}

test("a warning is shown at its field, and a second submit applies the change", async () => {
  const { run, asked, once } = change([{ field: "pg_num", message: "Uneven." }]);
  await expect(once()).rejects.toMatchObject({ errors: { pg_num: ["Uneven.", "Again?"] } });
  expect(run).not.toHaveBeenCalled();
  expect(asked.mock.calls[0]![1]).toMatchObject({
    body: { changes: [{ method: "POST", path: "pool", body: { pg_num: 33 } }] },
  });
  await expect(once()).resolves.toBe(done);
});

test("a change without warnings, or whose warnings cannot be fetched, is applied immediately", async () => {
  for (const warnings of [[], new Error("503")]) await expect(change(warnings).once()).resolves.toBe(done);
});

import i18next from "i18next";
import { beforeAll, describe, expect, it } from "vitest";
import type { Action } from "@/api/action";
import words from "@/i18n/en/declared.json";
import type { Draft, Planned } from "@/pages/declared/data";
import { draftChecks, Review } from "@/pages/declared/review";

beforeAll(async () => {
  await i18next.init({ lng: "en", resources: { en: { declared: words } }, interpolation: { escapeValue: false } });
});

const t = () => i18next.getFixedT(null, "declared");
const step = (headline: string, ...risks: Planned["risks"]) =>
  ({ headline, risks, impact: "none", effect: "" }) as Planned;

describe("the plan of a cluster spec", () => {
  it("begins with the steps that have a risk, and has the risks to accept", () => {
    const plan = [step("Deploy mgr on n2"), step("Create an OSD on n1:/dev/sdb", "formats_disks")];
    const risks = [{ code: "formats_disks", detail: "sdb", accept: ["formats_disks:sdb"], manual: null }];
    const checks = draftChecks({ plan, removes: ["host n3"], notes: ["Not checked: a"], risks }, t());
    expect(checks.flatMap((check) => check.risks ?? [])).toEqual(risks);
    expect(checks.map(({ tone, text }) => [tone, text])).toEqual([
      ["warn", "Formats a disk: Create an OSD on n1:/dev/sdb"],
      ["warn", "Removes: host n3"],
      ["warn", "Not checked: a"],
      ["ok", "Deploy mgr on n2"],
    ]);
  });

  it("is applied by its id, and never after planning has failed", async () => {
    const review = new Review(t());
    const sent: unknown[] = [];
    const apply = review.action({
      run: async (_: string, body: { plan_id: string }) => void sent.push(body.plan_id),
    } as unknown as Action);
    await review.show(
      Promise.resolve({ data: { plan: [], removes: [], notes: [], plan_id: "abc" } as unknown as Draft }),
    );
    await apply.run();
    await expect(review.show(Promise.reject(new Error("no reply")))).rejects.toThrow("no reply");
    await apply.run();
    expect(sent).toEqual(["abc", "none"]);
  });
});

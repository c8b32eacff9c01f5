import { describe, expect, it, vi } from "vitest";
import type { Action } from "@/api/action";
import { ApiProblem } from "@/api/problem";
import { accepting, demandsOf, isDemand, tickOf } from "@/api/risks";
import type { Risk } from "@/api/types";

const risk = (detail: string, ...accept: string[]): Risk => ({ code: "in_use", detail, accept, manual: null });
const refused = (...risks: Risk[]) => new ApiProblem(409, "in_use", "", {}, risks);
const unconfirmed = (phrase: string) =>
  new ApiProblem(
    409,
    "confirmation_required",
    `It cannot be undone. To delete it with all data, confirm with: ${phrase}`,
  );

function call(method: Action["method"], body?: unknown) {
  return { method, path: "/api/v2/x", body, run: vi.fn<Action["run"]>() };
}

describe("the demands of refusals", () => {
  it("add up, and a risk that has grown replaces its earlier form", () => {
    const [one, other, both] = [risk("a", "in_use:a"), risk("c", "in_use:c"), risk("a, b", "in_use:a", "in_use:b")];
    expect(demandsOf([refused(one), refused(other), refused(both)]).risks).toEqual([other, both]);
  });

  it("have the latest phrase", () => {
    const refusals = [
      unconfirmed("delete a with 1 MiB"),
      unconfirmed("delete a with 2.5 MiB"),
      refused(risk("a", "a")),
    ];
    expect(demandsOf(refusals, { risks: [], phrase: "older" }).phrase).toBe("delete a with 2.5 MiB");
  });

  it("do not come from other errors", () => {
    const errors = [new ApiProblem(400, "invalid", "confirm with: x"), new Error("x"), refused(), null];
    expect(errors.filter(isDemand)).toEqual([]);
  });

  it("have to be accepted again when a risk reads differently", () => {
    expect(tickOf(risk("Open to 10.0.0.0/8", "wider_access"))).not.toBe(tickOf(risk("Open to all", "wider_access")));
  });
});

describe("a call that accepts", () => {
  const risks = [risk("a", "in_use:a")];

  it("is sent with the entries and the phrase, even if it is a DELETE", async () => {
    const deletion = call("DELETE");
    await accepting(deletion, { risks, phrase: "delete a" }).run("etag");
    expect(deletion.run).toHaveBeenCalledWith("etag", { accept_risks: ["in_use:a"], confirm: "delete a" });
  });

  it("has the entries in each object of a list", () => {
    expect(accepting(call("PATCH", [{ id: 1 }]), { risks }).body).toEqual([{ id: 1, accept_risks: ["in_use:a"] }]);
  });

  it("nothing is unchanged", () => {
    expect(accepting(call("DELETE"), { risks: [] }).body).toBeUndefined();
  });
});

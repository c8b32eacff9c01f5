import { expect, it } from "vitest";
import { list } from "@/app/urlState";

it("keeps a selected name with a comma apart from its parts", () => {
  const names = ["rbd/a,b", "rbd/100%2C", "rbd/a"];
  expect(list().read(list().write(names))).toEqual(names);
});

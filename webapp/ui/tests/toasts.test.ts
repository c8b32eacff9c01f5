import { afterEach, beforeEach, describe, expect, it, vi } from "vitest";
import type { RequestRow } from "@/api/types";
import { type RequestBatch, ToastStore } from "@/components/toasts";

const ended = (id: string, error = false) =>
  ({ id, fsid: "f0f0", state: "complete", error, error_message: error ? `${id} is gone` : "" }) as RequestRow;

let toasts: ToastStore;
const texts = () => toasts.get().map(({ tone, text }) => `${tone} ${text}`);
const ask = (headline: string, ...requestIds: string[]) =>
  toasts.show({ tone: "busy", text: headline }, { headline, requestIds });

beforeEach(() => {
  vi.useFakeTimers();
  toasts = new ToastStore();
  toasts.setDescribe((row, { headline }: RequestBatch, failed) => ({
    tone: row.error ? "bad" : "ok",
    text: row.error ? `${headline} ${failed}` : headline,
  }));
});
afterEach(() => vi.useRealTimers());

describe("the end of a request", () => {
  it("is reported though its message was gone by then, pushed out or closed", async () => {
    ask("slow", "r0");
    await vi.advanceTimersByTimeAsync(61_000);
    expect(texts()).toEqual([]);
    toasts.follow(ended("r0", true));
    expect(texts()).toEqual(["bad slow 1"]);
    for (const id of ["r1", "r2", "r3", "r4", "r5"]) ask(id, id);
    toasts.dismiss(toasts.get().at(-1)!.key);
    toasts.follow(ended("r1", true));
    toasts.follow(ended("r5", true));
    expect(texts()).toEqual(expect.arrayContaining(["bad r1 1", "bad r5 1"]));
  });

  it("is reported when it was here before we knew that the request is ours", () => {
    toasts.follow(ended("fast", true));
    ask("fast", "fast");
    expect(texts()).toEqual(["bad fast 1"]);
  });

  it("is reported once for all that were asked for together, if they end well", () => {
    ask("both", "a", "b");
    toasts.follow(ended("a"));
    expect(texts()).toEqual(["busy both"]);
    toasts.follow(ended("b"));
    expect(texts()).toEqual(["ok both"]);
  });

  it("is reported at once when it is a bad one, and no later success hides it", () => {
    ask("three", "a", "b", "c");
    toasts.follow(ended("a", true));
    expect(texts()).toEqual(["bad three 1"]);
    toasts.follow(ended("b", true));
    toasts.follow(ended("c"));
    expect(texts()).toEqual(["bad three 2"]);
  });

  it("that is bad makes no room for others", () => {
    for (const id of ["a", "b", "c", "d", "e"]) {
      ask(id, id);
      toasts.follow(ended(id, true));
    }
    ask("last", "z");
    ask("newest", "y");
    expect(texts()).toEqual(["bad a 1", "bad b 1", "bad c 1", "bad d 1", "bad e 1", "busy newest"]);
  });
});

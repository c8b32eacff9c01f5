import { QueryClient } from "@tanstack/react-query";
import { afterEach, beforeEach, expect, it, vi } from "vitest";
import { keys } from "@/api/keys";
import { reloaderAfterSummary, SUMMARY_FIRST } from "@/stream/reloading";

const POOLS = keys.resource("a", "pool");

beforeEach(() => void vi.useFakeTimers());
afterEach(() => void vi.useRealTimers());

/** Returns whether the pools have been reloaded, while a read of the summary takes this many milliseconds. */
function poolsBeside(milliseconds: number): () => boolean | undefined {
  const client = new QueryClient();
  client.setQueryData(POOLS, []);
  const queryFn = () => new Promise((resolve) => setTimeout(() => resolve([]), milliseconds));
  void client.prefetchQuery({ queryKey: keys.summary("a"), queryFn });
  reloaderAfterSummary(client, 50).add(POOLS);
  return () => client.getQueryState(POOLS)?.isInvalidated;
}

it("reloads other queries when the summary has arrived", async () => {
  const isReloaded = poolsBeside(420);
  await vi.advanceTimersByTimeAsync(400);
  expect(isReloaded()).toBe(false);
  await vi.advanceTimersByTimeAsync(60);
  expect(isReloaded()).toBe(true);
});

it("does not wait for a summary that hangs", async () => {
  const isReloaded = poolsBeside(60_000);
  await vi.advanceTimersByTimeAsync(SUMMARY_FIRST + 50);
  expect(isReloaded()).toBe(true);
});

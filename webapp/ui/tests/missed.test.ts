import { describe, expect, it } from "vitest";
import type { StreamMessage } from "@/stream/messages";
import { RecentMessages } from "@/stream/missed";

const message = (id: string, type = "event") => ({ id, type, fsid: null, data: {} }) as unknown as StreamMessage;
const ids = (messages: StreamMessage[] | null) => messages?.map(({ id }) => id);

describe("a tab that joins the stream of another", () => {
  const recent = new RecentMessages(3);
  for (const number of [8, 9, 10, 11]) recent.add(message(`a-${number}`));

  it("gets what came after its page was made", () => {
    expect(ids(recent.since("a-9"))).toEqual(["a-10", "a-11"]);
  });

  it("gets nothing when its page is as new as the stream, or newer", () => {
    expect(ids(recent.since("a-11"))).toEqual([]);
    expect(ids(recent.since("a-12"))).toEqual([]);
  });

  it("resyncs when that is not known any more, or of another service", () => {
    expect(recent.since("a-8")).toBeNull();
    expect(recent.since("b-10")).toBeNull();
    expect(recent.since("")).toBeNull();
    expect(new RecentMessages().since("a-10")).toBeNull();
  });

  it("joins nothing to what was before a resync", () => {
    const others = new RecentMessages();
    for (const [id, type] of [
      ["a-1", "event"],
      ["a-2", "resync"],
      ["a-3", "event"],
      ["", "service"],
    ] as const) {
      others.add(message(id, type));
    }
    expect(others.since("a-1")).toBeNull();
    expect(ids(others.since("a-2"))).toEqual(["a-3"]);
  });
});

import { describe, expect, it } from "vitest";
import { SseParser } from "@/stream/sse";

describe("the parser of server-sent events", () => {
  it("joins an event that arrives in pieces", () => {
    const parser = new SseParser();
    expect(parser.push("id: a-1\nevent: m")).toEqual([]);
    expect(parser.push('ap\ndata: {"x"')).toEqual([]);
    expect(parser.push(":1}\n\n")).toEqual([{ id: "a-1", type: "map", data: '{"x":1}' }]);
  });

  it("takes several events out of one piece, and keeps the last id", () => {
    const events = new SseParser().push("id: 1\ndata: a\n\ndata: b\n\n");
    expect(events).toEqual([
      { id: "1", type: "message", data: "a" },
      { id: "1", type: "message", data: "b" },
    ]);
  });

  it("passes over comments and events without data", () => {
    expect(new SseParser().push(": keep-alive\n\nevent: x\n\nretry: 1000\n\n")).toEqual([]);
  });

  it("understands CRLF and several data lines", () => {
    expect(new SseParser().push("data: a\r\ndata: b\r\n\r\n")).toEqual([{ id: null, type: "message", data: "a\nb" }]);
  });
});

/** One dispatched event of a `text/event-stream`. */
export interface SseEvent {
  id: string | null;
  type: string;
  data: string;
}

/**
 * Incremental parser of `text/event-stream` (WHATWG HTML, section 9.2).
 *
 * The browser's own EventSource hides keep-alive comments, HTTP status codes and cannot resume
 * after it has been closed, so the stream is read with fetch and parsed here.
 */
export class SseParser {
  private rest = "";
  private id: string | null = null;
  private type = "";
  private data: string[] = [];

  /** Feed decoded text, get the events which it completes. */
  push(chunk: string): SseEvent[] {
    const events: SseEvent[] = [];
    const text = this.rest + chunk;
    let start = 0;
    for (;;) {
      const end = text.indexOf("\n", start);
      if (end < 0) break;
      const line = text.slice(start, text[end - 1] === "\r" && end > start ? end - 1 : end);
      start = end + 1;
      const event = this.line(line);
      if (event) events.push(event);
    }
    this.rest = text.slice(start);
    return events;
  }

  private line(line: string): SseEvent | null {
    if (line === "") {
      const event = this.data.length ? { id: this.id, type: this.type || "message", data: this.data.join("\n") } : null;
      this.type = "";
      this.data = [];
      return event;
    }
    if (line.startsWith(":")) return null;
    const colon = line.indexOf(":");
    const field = colon < 0 ? line : line.slice(0, colon);
    const value = colon < 0 ? "" : line.slice(colon + 1).replace(/^ /, "");
    if (field === "id" && !value.includes("\0")) this.id = value;
    else if (field === "event") this.type = value;
    else if (field === "data") this.data.push(value);
    return null;
  }
}

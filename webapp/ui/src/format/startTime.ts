import { formatFull } from "./age";

/** `2027-01-31 02:00`, or `02:00` of today, in the browser's zone. Any other text is left to the server. */
export function readStart(text: string, now = new Date()): string {
  const [, day, hour, minute] = /^(?:(\d{4}-\d\d-\d\d)[ T])?(\d\d?):(\d\d)$/.exec(text) ?? [];
  if (!hour) return text;
  const date = day ?? writeStart(now).slice(0, 10);
  const time = new Date(`${date}T${hour.padStart(2, "0")}:${minute}`);
  // Date accepts 31 February.
  return Number.isNaN(time.getTime()) || !writeStart(time).startsWith(date) ? text : time.toISOString();
}

export function writeStart(time: Date): string {
  return formatFull(time.getTime()).slice(0, 16);
}

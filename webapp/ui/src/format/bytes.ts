import { formatNumber } from "./numbers";

const UNITS = ["B", "KiB", "MiB", "GiB", "TiB", "PiB", "EiB"] as const;

/** Three or four digits and a binary unit, as Ceph prints sizes: `1.5 TiB`. */
export function formatBytes(bytes: number, locale: string): string {
  let value = Math.abs(bytes);
  let unit = 0;
  while (Math.round(value) >= 1024 && unit < UNITS.length - 1) {
    value /= 1024;
    unit += 1;
  }
  const digits = unit === 0 || value >= 100 ? 0 : value >= 10 ? 1 : 2;
  return `${formatNumber(bytes < 0 ? -value : value, locale, digits)} ${UNITS[unit]}`;
}

export function formatRate(bytesPerSecond: number, locale: string): string {
  return `${formatBytes(bytesPerSecond, locale)}/s`;
}

/** The syntax of calamari_client/sizes.py; tests/client/sizes.json tests both. */
const SIZE = /^(\d{1,999})(?:\.(\d{1,999}))?\s*(?:([KMGTP])I?B?|(B))?$/;
const LETTERS = "BKMGTP";

/** `500 MiB`, `2T`: bytes, rounded down, or null. Every unit is a power of 1024, and only 0 needs none. */
export function parseBytes(text: string): number | null {
  const [, whole, decimals = "", prefix, unit = prefix] = SIZE.exec(text.trim().toUpperCase()) ?? [];
  if (whole === undefined) return null;
  const digits = BigInt(whole + decimals);
  if (digits === 0n) return 0;
  if (!unit) return null;
  const size = (digits << BigInt(10 * LETTERS.indexOf(unit))) / 10n ** BigInt(decimals.length);
  // Less than a byte must not become 0, which removes a quota.
  return size > 0n && BigInt(Number(size)) === size ? Number(size) : null;
}

/** Why `parseBytes` refuses a text. */
export function sizeFault(text: string): "comma" | "unit" | "size" {
  if (text.includes(",")) return "comma";
  return /^\d+(\.\d+)?$/.test(text.trim()) ? "unit" : "size";
}

/** For a field that is edited: in the largest unit in which two decimals parse to the same size. */
export function writeBytes(bytes: number): string {
  if (!bytes) return "";
  for (let power = LETTERS.length - 1; power > 0; power -= 1) {
    const text = `${Math.ceil((bytes / 1024 ** power) * 100) / 100} ${UNITS[power]}`;
    if (bytes >= 1024 ** power && parseBytes(text) === bytes) return text;
  }
  return `${bytes} B`;
}

/** The path below which a proxy serves Calamari, such as `/calamari`; mostly empty. The server puts it into the page. */
export const PREFIX = globalThis.document?.querySelector<HTMLMetaElement>("meta[name=calamari-prefix]")?.content ?? "";

/** Calamari's address, for commands and links that are used outside this page. */
export function serverUrl(): string {
  return window.location.origin + PREFIX;
}

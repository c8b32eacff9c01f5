/** Sends the platforms' lists to `orphan_search`. */

import { api } from "@/api/client";
import type { components } from "@/api/schema";

export type Report = components["schemas"]["OrphanReport"];

/** The server's limit for all files together; bytes. */
export const MAX_TEXT = 64 << 20;
/** What fits into its largest body of 8 MiB as Base64; bytes. */
export const MAX_PACKED = 6 << 20;
/** So many bytes can be the arguments of one call. */
const CHUNK = 8192;

export class TooLarge extends Error {}

/** The bytes are not decoded here: the server detects their encoding, such as PowerShell's UTF-16. */
async function gzip(file: Blob): Promise<Uint8Array> {
  return new Uint8Array(await new Response(file.stream().pipeThrough(new CompressionStream("gzip"))).arrayBuffer());
}

function base64(bytes: Uint8Array): string {
  let text = "";
  for (let at = 0; at < bytes.length; at += CHUNK) text += String.fromCodePoint(...bytes.subarray(at, at + CHUNK));
  return btoa(text);
}

async function packed(files: readonly File[]): Promise<{ name: string; gzip: string }[]> {
  if (files.reduce((sum, { size }) => sum + size, 0) > MAX_TEXT) throw new TooLarge();
  const contents = await Promise.all(files.map(gzip));
  if (contents.reduce((sum, { length }) => sum + length, 0) > MAX_PACKED) throw new TooLarge();
  return files.map(({ name }, at) => ({ name, gzip: base64(contents[at]!) }));
}

export async function searchOrphans(fsid: string, files: readonly File[], complete: boolean): Promise<Report> {
  const { data } = await api.POST("/api/v2/cluster/{fsid}/orphan_search", {
    params: { path: { fsid } },
    body: { files: await packed(files), complete },
  });
  return data!;
}

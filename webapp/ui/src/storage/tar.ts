const BLOCK = 512;
const encoder = new TextEncoder();

export interface Member {
  /** At most 100 bytes are kept. */
  name: string;
  text: string;
  mode: number;
}

/** A ustar archive: one download that keeps a keyring's mode. */
export function tar(members: readonly Member[]): Blob {
  const parts = members.flatMap(({ name, text, mode }) => {
    const data = encoder.encode(text);
    const header = new Uint8Array(BLOCK);
    const put = (at: number, value: string) => header.set(encoder.encode(value).slice(0, 100), at);
    const octal = (at: number, digits: number, value: number) => put(at, value.toString(8).padStart(digits, "0"));
    put(0, name);
    octal(100, 7, mode);
    octal(108, 7, 0);
    octal(116, 7, 0);
    octal(124, 11, data.length);
    octal(136, 11, Math.floor(Date.now() / 1000));
    put(148, " ".repeat(8)); // the checksum counts its own field as spaces
    put(156, "0");
    put(257, "ustar");
    put(263, "00");
    octal(
      148,
      7,
      header.reduce((sum, byte) => sum + byte),
    );
    return [header, data, new Uint8Array((BLOCK - (data.length % BLOCK)) % BLOCK)];
  });
  return new Blob([...parts, new Uint8Array(2 * BLOCK)], { type: "application/x-tar" });
}

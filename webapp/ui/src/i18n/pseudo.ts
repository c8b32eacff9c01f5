const LETTERS: Record<string, string> = {
  a: "á",
  e: "é",
  i: "í",
  o: "ó",
  u: "ú",
  A: "Á",
  E: "É",
  I: "Í",
  O: "Ó",
  U: "Ú",
  c: "ç",
  n: "ñ",
  y: "ý",
};

/** Accents and brackets round each text; names in `{{braces}}` and tags stay as they are. */
export function pseudo(node: unknown): unknown {
  if (typeof node === "string") {
    const parts = node.split(/(\{\{[^}]*\}\}|<[^>]*>|\$t\([^)]*\))/);
    const text = parts.map((part, at) =>
      at % 2 ? part : part.replaceAll(/[aeiouAEIOUcny]/g, (letter) => LETTERS[letter]!),
    );
    return `[${text.join("")}]`;
  }
  if (typeof node !== "object" || node === null) return node;
  return Object.fromEntries(Object.entries(node).map(([key, value]) => [key, pseudo(value)]));
}

/** The current language and its catalogues; kept small for a page's first script. */

/** Languages with a complete catalogue in a directory of this name, by what they call themselves. */
export const LANGUAGES = { en: "English", "zh-CN": "简体中文" } as const;
export type Language = keyof typeof LANGUAGES;

/** English with accents and brackets: what a test sees without them is written into the code. */
export const PSEUDO = "qps";
export const STORED = "calamari-language";

export type Catalogue = Record<string, unknown>;
const files = import.meta.glob<Catalogue>("./{en,zh-CN}/*.json", { import: "default" });

/** What the server says in English: here are only the translations. */
const OF_THE_SERVER: readonly string[] = ["healthCodes", "healthAdvice"];

/** A catalogue, which is a file of its own: who reads Chinese loads no English. */
export function catalogue(language: string, name: string): Promise<Catalogue> {
  const spoken = language === PSEUDO ? "en" : language;
  if (spoken === "en" && OF_THE_SERVER.includes(name)) return Promise.resolve({});
  return files[`./${spoken}/${name}.json`]?.() ?? Promise.reject(new Error(`no catalogue ${language}/${name}`));
}

/** The stored choice, or the first supported browser language. */
export function preferredLanguage(
  stored: string | null = localStorage.getItem(STORED),
  wanted: readonly string[] = navigator.languages,
): string {
  if (stored === PSEUDO || (stored && stored in LANGUAGES)) return stored;
  for (const tag of wanted) {
    const lower = tag.toLowerCase();
    // Traditional characters are not ours; whoever reads them may read English better.
    if (/^zh(-hans|-cn|-sg|$)/.test(lower)) return "zh-CN";
    if (lower.startsWith("en")) return "en";
  }
  return "en";
}

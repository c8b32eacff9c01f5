import i18next, { type BackendModule, type i18n, type ResourceKey } from "i18next";
import { initReactI18next } from "react-i18next";
import { catalogue, type Language, preferredLanguage, PSEUDO, STORED } from "./catalogues";
import { pseudo } from "./pseudo";

export { LANGUAGES, type Language, preferredLanguage } from "./catalogues";

const backend: BackendModule = {
  type: "backend",
  init: () => undefined,
  read: (language, namespace, done) => {
    catalogue(language, namespace).then(
      (found) => done(null, (language === PSEUDO ? pseudo(found) : found) as ResourceKey),
      (error: Error) => done(error, false),
    );
  },
};

/** Start i18next; resolves when the named catalogues are here. */
export async function startI18n(namespaces: string[]): Promise<i18n> {
  const language = preferredLanguage();
  await i18next
    .use(backend)
    .use(initReactI18next)
    .init({
      lng: language,
      // The catalogues are complete, which a test makes sure of: nothing to fall back on.
      fallbackLng: false,
      load: "currentOnly",
      ns: namespaces,
      defaultNS: namespaces[0],
      // React escapes what it prints.
      interpolation: { escapeValue: false },
    });
  document.documentElement.lang = language === PSEUDO ? "en" : language;
  return i18next;
}

export async function chooseLanguage(language: Language): Promise<void> {
  localStorage.setItem(STORED, language);
  await i18next.changeLanguage(language);
  document.documentElement.lang = language;
}

/** Load the catalogues of a page; they come in parallel with its code. */
export function loadCatalogues(namespaces: readonly string[]): Promise<void> {
  return i18next.loadNamespaces([...namespaces]);
}

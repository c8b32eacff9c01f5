export const PREFERENCES_KEY = "calamari-preferences";

/**
 * Choose the colour scheme before the first paint, without Mantine (and without an inline script,
 * which the Content-Security-Policy forbids).
 */
export function applySchemeEarly(): void {
  const stored = localStorage.getItem("calamari-color-scheme") ?? "auto";
  const dark = stored === "dark" || (stored !== "light" && matchMedia("(prefers-color-scheme: dark)").matches);
  document.documentElement.dataset.mantineColorScheme = dark ? "dark" : "light";
}

/** The same for the density: `html[data-density]` sets the heights of rows and the gaps. */
export function applyDensityEarly(): void {
  const stored = localStorage.getItem(PREFERENCES_KEY) ?? "";
  document.documentElement.dataset.density = stored.includes('"density":"compact"') ? "compact" : "comfortable";
}

import { createTheme, type CSSVariablesResolver, type MantineColorsTuple } from "@mantine/core";

const ocean: MantineColorsTuple = [
  "#e6f7fb",
  "#d3ebf2",
  "#a6d6e4",
  "#76c0d5",
  "#4fadc8",
  "#37a1c0",
  "#279bbc",
  "#1287a6",
  "#0b6f8a",
  "#00566d",
];

/** What is closed is gone: while it faded, keys that were meant for the page went to nobody. */
const AT_ONCE = { exitDuration: 0 };

/**
 * Shade 8 carries white text at a contrast of 4.5:1. In both schemes: Mantine's `autoContrast`
 * chooses the colour of the text once, for the light scheme.
 * System fonts: nothing to download, and the operator's own CJK font.
 */
export const theme = createTheme({
  primaryColor: "ocean",
  colors: { ocean },
  primaryShade: 8,
  autoContrast: true,
  respectReducedMotion: true,
  defaultRadius: "md",
  cursorType: "pointer",
  focusRing: "auto",
  fontFamily: 'system-ui, -apple-system, "Segoe UI", "Noto Sans", "Liberation Sans", sans-serif',
  fontFamilyMonospace: 'ui-monospace, "SF Mono", "DejaVu Sans Mono", monospace',
  // Dense enough for tables, and still above the 14 px below which long texts tire.
  fontSizes: { md: "0.9375rem" },
  headings: { fontWeight: "600" },
  components: {
    // In the colour of the alert its title is too pale to be read by everybody.
    Alert: { styles: { title: { color: "var(--mantine-color-text)" }, label: { color: "var(--mantine-color-text)" } } },
    Button: { styles: { label: { fontWeight: 500 } } },
    // A menu opens inside the page's main landmark and puts the focus on its first item.
    Menu: {
      defaultProps: {
        shadow: "md",
        position: "bottom-end",
        withInitialFocusPlaceholder: false,
        portalProps: { target: "#content" },
        transitionProps: AT_ONCE,
      },
    },
    Popover: { defaultProps: { portalProps: { target: "#content" }, transitionProps: AT_ONCE } },
    ModalRoot: { defaultProps: { transitionProps: AT_ONCE } },
  },
});

/** Mantine's own colours of small print are too pale to be read by everybody. */
export const variables: CSSVariablesResolver = () => ({
  variables: {},
  light: {
    "--mantine-color-placeholder": "#6b7680",
    "--mantine-color-error": "#b3201f",
    "--mantine-color-dimmed": "#56606a",
  },
  dark: {
    "--mantine-color-body": "#1e2023",
    "--mantine-color-placeholder": "#8d969f",
    "--mantine-color-error": "#ff8787",
    "--mantine-color-dimmed": "#a9b1ba",
  },
});

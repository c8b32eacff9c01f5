import { fileURLToPath } from "node:url";
import react from "@vitejs/plugin-react";
import type { Plugin } from "vite";
import { defineConfig } from "vitest/config";
import { frameInOneFile } from "./scripts/frame.ts";

// `npm run dev` sends what is not the UI's own to a running Calamari.
const server = process.env.CALAMARI_URL ?? "http://127.0.0.1:8000";

/** The web server's part: which path is which page (webapp/calamari_web/ui.py). */
const loginPage: Plugin = {
  name: "calamari:login-page",
  configureServer: ({ middlewares }) => {
    middlewares.use((request, _, next) => {
      request.url = request.url?.replace(/^\/login(?=\?|$)/, "/login.html");
      next();
    });
  },
};

/**
 * Two pages, each with a build of its own: `vite build` makes the UI, `vite build --mode login` the
 * sign-in page beside it. In one build they would share files, and each would load what only the
 * other needs, in many small pieces.
 */
export default defineConfig(({ mode }) => {
  const login = mode === "login";
  return {
    plugins: [react(), loginPage, ...(login ? [] : [frameInOneFile("src/start.ts", "src/app/main.tsx")])],
    // One build works below any path prefix: its files name each other relatively, and ui.py corrects the HTML.
    experimental: { renderBuiltUrl: (_, { hostType }) => ({ relative: hostType !== "html" }) },
    resolve: { alias: { "@": fileURLToPath(new URL("./src", import.meta.url)) } },
    server: { host: "127.0.0.1", proxy: { "/api": { target: server, changeOrigin: false } } },
    build: {
      // Somewhere else, so that several people can build and serve side by side (docs/dev/adding-a-page.md).
      outDir: process.env.CALAMARI_UI ?? "dist",
      emptyOutDir: !login,
      rolldownOptions: { input: login ? "login.html" : "index.html" },
      // What each page loads: the gate on weights reads it (scripts/weights.mjs).
      manifest: login ? ".vite/login.json" : true,
      // The licences of the libraries go wherever the pages go: wheel and packages.
      license: !login && { fileName: "LICENCES.md" },
      target: "es2022",
      // Files inlined as data: URLs would need a hole in the Content-Security-Policy.
      assetsInlineLimit: 0,
      modulePreload: {
        polyfill: false,
        // What the HTML page names need not be looked for again before each part that comes later.
        resolveDependencies: (_, files) => files.filter((file) => !/\/(start|frame|rolldown-runtime)-/.test(file)),
      },
      sourcemap: false,
      reportCompressedSize: false,
      // `npm run weights` is the gate.
      chunkSizeWarningLimit: 1000,
    },
    worker: { format: "es" },
    test: {
      environment: "node",
      include: ["tests/**/*.test.{ts,tsx}"],
      restoreMocks: true,
      // A process for each file would take two thirds of the time to import the same again.
      isolate: false,
      // The machine that runs them runs a whole cluster besides.
      testTimeout: 60_000,
    },
  };
});

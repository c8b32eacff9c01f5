import { build, type HtmlTagDescriptor, type Plugin, type Rolldown, type UserConfig } from "vite";

/**
 * Bundles everything that the first view needs into one file, preloaded by the HTML page.
 *
 * By default, each module that a lazy page shares with the frame becomes its own chunk: twenty small files,
 * discovered serially. Only a build can determine which modules the frame uses after tree shaking, so it is
 * built alone first. `start` runs while the frame loads and keeps the shared modules.
 */
export function frameInOneFile(start: string, frame: string): Plugin {
  return {
    name: "calamari:frame-in-one-file",
    apply: "build",
    async config(config) {
      const [early, used] = await Promise.all([modulesOf(start, config), modulesOf(frame, config)]);
      const groups = [
        { name: "start", test: (id: string) => early.has(id), priority: 1 },
        { name: "frame", test: (id: string) => used.has(id) },
      ];
      return { build: { rolldownOptions: { output: { codeSplitting: { groups } } } } };
    },
    transformIndexHtml: {
      order: "post",
      handler: (html, { bundle = {} }) => {
        const chunks = Object.values(bundle).filter((file) => file.type === "chunk");
        const found = chunks.find(({ name }) => name === "frame");
        if (!found) throw new Error("The build made no frame");
        const files = [found.fileName, ...found.imports, ...(found.viteMetadata?.importedCss ?? [])];
        return files
          .filter((file) => !html.includes(file))
          .map((file): HtmlTagDescriptor => ({
            tag: "link",
            attrs: { rel: file.endsWith(".css") ? "stylesheet" : "modulepreload", crossorigin: true, href: `/${file}` },
            injectTo: "head",
          }));
      },
    },
  };
}

/** Ids of the modules of an entry that are left in its bundle, without what it imports later. */
async function modulesOf(entry: string, { resolve, build: options }: UserConfig): Promise<Set<string>> {
  const made = (await build({
    configFile: false,
    logLevel: "error",
    resolve,
    plugins: [{ name: "calamari:not-what-comes-later", resolveDynamicImport: () => false }],
    build: { write: false, minify: false, target: options?.target, rolldownOptions: { input: entry } },
  })) as Rolldown.RolldownOutput;
  const modules = made.output.flatMap((file) => (file.type === "chunk" ? Object.entries(file.modules) : []));
  return new Set(modules.filter(([, { renderedLength }]) => renderedLength > 0).map(([id]) => id));
}

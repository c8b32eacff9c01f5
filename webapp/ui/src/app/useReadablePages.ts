import { createContext, use, useMemo } from "react";
import { useCustomGrants } from "@/components/useCan";
import type { PageDefinition } from "./page";
import { PAGES } from "./pages";

/** A context, because each link of a long table asks for it. The Shell provides it. */
export const ReadablePages = createContext<readonly PageDefinition[]>([]);

/** The pages whose main content the user's role may read. */
export const useReadablePages = () => use(ReadablePages);

export function usePagesOfRole(): readonly PageDefinition[] {
  const grants = useCustomGrants();
  return useMemo(
    () => PAGES.filter(({ reads }) => !grants || !reads || reads.some((scope) => grants[scope]?.includes("read"))),
    [grants],
  );
}

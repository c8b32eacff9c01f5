import { type ReactNode, useDeferredValue } from "react";

/** Renders its children right after the first paint, which then shows the cluster's state sooner. */
export function Deferred({ children }: { children: ReactNode }) {
  return useDeferredValue(true, false) ? children : null;
}

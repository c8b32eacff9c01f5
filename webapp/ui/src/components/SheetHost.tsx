import { useQueryClient } from "@tanstack/react-query";
import { lazy, Suspense, useEffect, useState } from "react";
import { shownReplies } from "@/api/shown";
import { type Opened, setShownReader, useOpenSheet } from "./sheets";

const SheetDialog = lazy(() => import("./SheetDialog"));

/** Some dialogs read something before they open. They are still built from the rows at the time of the click. */
function useShownRows(): void {
  const client = useQueryClient();
  useEffect(() => {
    let atInput: Opened["shown"] = [];
    const listening = new AbortController();
    for (const type of ["click", "keydown"]) {
      window.addEventListener(type, () => (atInput = shownReplies(client)), {
        capture: true,
        signal: listening.signal,
      });
    }
    setShownReader(() => [...new Set([...atInput, ...shownReplies(client)])]);
    return () => listening.abort();
  }, [client]);
}

/** Where `openSheet` and `openForm` show. Its code comes with the first of them. */
export function SheetHost() {
  useShownRows();
  const shown = useOpenSheet();
  const [last, setLast] = useState(shown);
  // It stays, closed: the dialog gives the focus back.
  if (shown && shown !== last) setLast(shown);
  const drawn = shown ?? last;
  if (!drawn) return null;
  return (
    <Suspense fallback={null}>
      <SheetDialog {...drawn} opened={shown !== null} />
    </Suspense>
  );
}

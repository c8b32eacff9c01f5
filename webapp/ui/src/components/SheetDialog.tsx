import { useId, useMemo } from "react";
import { Seen } from "@/api/seen";
import { BulkBody } from "./BulkBody";
import { Dialog } from "./Dialog";
import { FormBody } from "./FormBody";
import { useReadOnlyCluster } from "./readOnly";
import { ReadOnlyNote } from "./ReadOnlyNote";
import { SheetBody } from "./SheetBody";
import { closeSheet, type Opened } from "./sheets";

export default function SheetDialog({ id, open, shown, opened }: Opened & { opened: boolean }) {
  // A form and its confirmation share it.
  const seen = useMemo(() => new Seen(shown), [shown]);
  const readOnly = useReadOnlyCluster(open);
  const noteId = useId();
  const lockedBy = readOnly && noteId;
  return (
    <Dialog opened={opened} onClose={closeSheet} title={open.title} returnTo={open.returnTo}>
      {readOnly && <ReadOnlyNote fsid={readOnly} where="dialog" id={noteId} />}
      {open.kind === "bulk" ? (
        <BulkBody key={id} bulk={open} seen={seen} lockedBy={lockedBy} />
      ) : open.kind === "form" ? (
        <FormBody key={id} form={open} seen={seen} lockedBy={lockedBy} />
      ) : (
        <SheetBody key={id} sheet={open} seen={seen} lockedBy={lockedBy} />
      )}
    </Dialog>
  );
}

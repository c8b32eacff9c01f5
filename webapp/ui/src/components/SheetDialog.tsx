import { useMemo } from "react";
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
  const lock = readOnly && <ReadOnlyNote fsid={readOnly} where="dialog" />;
  return (
    <Dialog opened={opened} onClose={closeSheet} title={open.title} size={open.size} returnTo={open.returnTo}>
      {open.kind === "bulk" ? (
        <BulkBody key={id} bulk={open} seen={seen} lock={lock} />
      ) : open.kind === "form" ? (
        <FormBody key={id} form={open} seen={seen} lock={lock} />
      ) : (
        <SheetBody key={id} sheet={open} seen={seen} lock={lock} />
      )}
    </Dialog>
  );
}

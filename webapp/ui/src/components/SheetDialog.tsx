import { useMemo } from "react";
import { Seen } from "@/api/seen";
import { BulkBody } from "./BulkBody";
import { Dialog } from "./Dialog";
import { FormBody } from "./FormBody";
import { SheetBody } from "./SheetBody";
import { closeSheet, type Opened } from "./sheets";

export default function SheetDialog({ id, open, shown, opened }: Opened & { opened: boolean }) {
  // A form and its confirmation share it.
  const seen = useMemo(() => new Seen(shown), [shown]);
  return (
    <Dialog opened={opened} onClose={closeSheet} title={open.title} returnTo={open.returnTo}>
      {open.kind === "bulk" ? (
        <BulkBody key={id} bulk={open} seen={seen} />
      ) : open.kind === "form" ? (
        <FormBody key={id} form={open} seen={seen} />
      ) : (
        <SheetBody key={id} sheet={open} seen={seen} />
      )}
    </Dialog>
  );
}

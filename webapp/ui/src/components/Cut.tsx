import type { CSSProperties, ReactNode } from "react";
import classes from "./DataTable.module.css";

/** A long name in a table. It wraps where the table needs the room, and is cut after three lines; `title` has all of it. */
export function Cut({ title, children = title }: { title: string; children?: ReactNode }) {
  const length: CSSProperties & { "--length": number } = { "--length": title.length };
  return title ? (
    <span className={classes.cut} title={title} style={length} data-long={title.length > 16 || undefined}>
      {children}
    </span>
  ) : null;
}

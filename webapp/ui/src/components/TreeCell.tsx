import type { ReactNode } from "react";
import { Icon } from "@/icons";
import classes from "./DataTable.module.css";
import type { Branch } from "./tree";

/** The first cell of a tree row. The arrow keys do the same as its button; the row has the ARIA state. */
export function TreeCell({
  branch,
  onFold,
  children,
}: {
  branch: Branch;
  onFold: (fold: boolean) => void;
  children: ReactNode;
}) {
  return (
    <span className={classes.branch} style={{ paddingInlineStart: `${branch.depth * 1.25}rem` }}>
      {branch.holds ? (
        <button
          type="button"
          tabIndex={-1}
          aria-hidden="true"
          data-fold
          data-open={branch.open || undefined}
          onClick={() => onFold(branch.open)}
        >
          <Icon name="rightward" size={12} />
        </button>
      ) : (
        <span data-fold />
      )}
      {children}
    </span>
  );
}

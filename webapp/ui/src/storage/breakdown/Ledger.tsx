/** Amounts that add up, each with a bar that begins where the one above it ends. So no bar needs a legend. */

import { type ReactNode, useId } from "react";
import { useFormat } from "@/format/useFormat";
import { Icon } from "@/icons";
import classes from "./Breakdown.module.css";
import type { Look, Span } from "./data";

export interface Piece extends Span {
  key: string;
  look: Look;
  /** It is a bound or an estimate. */
  inexact?: boolean;
}

/** In the bar of a total, a shorter piece would hide its neighbours. */
const VISIBLE = 0.003;

function Bar({ pieces }: { pieces: readonly Piece[] }) {
  return (
    <span className={classes.bar} aria-hidden="true">
      {pieces
        .filter(({ length }) => length > 0)
        .map(({ key, from, length, look, inexact }) => (
          <span
            key={key}
            data-look={look}
            data-inexact={inexact || undefined}
            style={{ left: `min(${from * 100}%, 100% - 3px)`, width: `${length * 100}%` }}
          />
        ))}
    </span>
  );
}

interface LedgerProps {
  title: string;
  total: number;
  /** Those of all rows, for the bar of the total. */
  pieces: readonly Piece[];
  children: ReactNode;
}

export function Ledger({ title, total, pieces, children }: LedgerProps) {
  const format = useFormat();
  const id = useId();
  return (
    <div className={classes.ledger}>
      <div className={`${classes.line} ${classes.total}`}>
        <h3 id={id} className={classes.name}>
          {title}
        </h3>
        <span className={classes.amount}>{format.bytes(total)}</span>
        <Bar pieces={pieces.filter(({ length }) => length >= VISIBLE)} />
      </div>
      <ul className={classes.rows} aria-labelledby={id}>
        {children}
      </ul>
    </div>
  );
}

interface RowProps {
  name: ReactNode;
  amount: string;
  /** Of the total, 0 to 1. */
  share?: number;
  pieces: readonly Piece[];
  /** A few words at the end of the line. */
  aside?: ReactNode;
  /** It is shown below the line, even while the row is closed. */
  note?: ReactNode;
  /** With it, the name is a button that shows the children. */
  fold?: { open: boolean; toggle: () => void };
  children?: ReactNode;
}

export function LedgerRow({ name, amount, share, pieces, aside, note, fold, children }: RowProps) {
  const format = useFormat();
  return (
    <li>
      <div className={classes.line}>
        {fold ? (
          <button type="button" className={classes.name} aria-expanded={fold.open} onClick={fold.toggle}>
            <Icon name="rightward" size={14} />
            {name}
          </button>
        ) : (
          <span className={classes.name}>{name}</span>
        )}
        <span className={classes.amount}>{amount}</span>
        <span className={classes.share}>{share !== undefined && Number.isFinite(share) && format.percent(share)}</span>
        <Bar pieces={pieces} />
        {aside && <span className={classes.aside}>{aside}</span>}
      </div>
      {note && <p className={classes.note}>{note}</p>}
      {fold?.open && children && <div className={classes.details}>{children}</div>}
    </li>
  );
}

/** The raw space, and the stored data by kind. */

import type { ReactNode } from "react";
import { useTranslation } from "react-i18next";
import { list, useUrlState } from "@/app/urlState";
import { Ago } from "@/components/Ago";
import { NeedsCap } from "@/components/NeedsNote";
import { missingCapIn } from "@/components/problemText";
import { StateMark } from "@/components/StateMark";
import { WithCode } from "@/components/WithCode";
import { useFormat } from "@/format/useFormat";
import classes from "./Breakdown.module.css";
import { type BreakdownRow, lookOf, type RawRow, type Span, spansOf, sumOf } from "./data";
import { FreeButton } from "./FreeButton";
import { Largest } from "./Largest";
import { Ledger, LedgerRow, type Piece } from "./Ledger";

/** The rows that are open. */
const SEARCH = { kind: list() };

export function pieceOf({ kind, accuracy }: BreakdownRow, span: Span): Piece {
  return { ...span, key: kind, look: lookOf(kind), inexact: accuracy !== "exact" };
}

/** Returns a function that words the bytes of a row with their accuracy: `at most 200 MiB`. */
export function useAmount(): (row: BreakdownRow) => string {
  const { t } = useTranslation("breakdown");
  const format = useFormat();
  return ({ bytes, accuracy }) =>
    bytes === 0 && accuracy === "at_least" ? t("notKnown") : t(`amount.${accuracy}`, { bytes: format.bytes(bytes) });
}

export function RawRows({ title, rows }: { title: string; rows: readonly RawRow[] }) {
  const { t } = useTranslation("breakdown");
  const format = useFormat();
  const total = sumOf(rows);
  const spans = spansOf(rows.map(({ bytes }) => bytes));
  const pieces = rows.map(({ kind }, at) => ({ ...spans[at]!, key: kind, look: lookOf(kind) }));
  // In the bar of the total, what is saved shortens the parts before it.
  const whole = pieces.map((piece, at) => {
    const end = pieces.slice(at).find(({ look }) => look === "saved")?.from ?? 1;
    return { ...piece, length: Math.min(piece.length, end - piece.from) };
  });
  return (
    <Ledger title={title} total={total} pieces={whole}>
      {rows.map(({ kind, bytes, message }, at) => (
        <LedgerRow
          key={kind}
          name={t(`raw.${kind}`)}
          amount={format.bytes(bytes)}
          share={bytes / total}
          pieces={[pieces[at]!]}
          aside={t(`rawHint.${kind}`)}
          note={
            message && (
              <StateMark tone="info" wrap>
                <WithCode text={message} />
              </StateMark>
            )
          }
        />
      ))}
    </Ledger>
  );
}

interface StoredProps {
  rows: readonly BreakdownRow[];
  isBrief?: boolean;
  /** More for a row that is open. */
  more?: (row: BreakdownRow) => ReactNode;
}

export function StoredRows({ rows, isBrief, more }: StoredProps) {
  const { t } = useTranslation("breakdown");
  const total = sumOf(rows);
  const spans = spansOf(rows.map(({ bytes }) => bytes));
  return (
    <Ledger title={t("stored")} total={total} pieces={rows.map((row, at) => pieceOf(row, spans[at]!))}>
      {rows.map((row, at) => (
        <KindRow
          key={row.kind}
          id={row.kind}
          name={t(`kind.${row.kind}`)}
          row={row}
          span={spans[at]!}
          total={total}
          isBrief={isBrief}
        >
          {more?.(row)}
        </KindRow>
      ))}
    </Ledger>
  );
}

interface KindProps {
  /** What stands in the address while it is open. */
  id: string;
  name: string;
  row: BreakdownRow;
  span: Span;
  total?: number;
  /** Its message is shown only while it is open. */
  isBrief?: boolean;
  children?: ReactNode;
}

/** It opens to its largest objects, and to the way to free it. */
export function KindRow({ id, name, row, span, total, isBrief, children }: KindProps) {
  const { t } = useTranslation("breakdown");
  const format = useFormat();
  const amount = useAmount()(row);
  const [{ kind: opened }, set] = useUrlState(SEARCH);
  const { step, largest, due_at: due } = row;
  // The button of the only object stands for that of its row.
  const fix = largest.some((object) => object.fix?.summary === row.fix?.summary) ? null : row.fix;
  const open = opened.includes(id);
  const toggle = () => set({ kind: open ? opened.filter((one) => one !== id) : [...opened, id] });
  const lacking = missingCapIn(row.message ?? "");
  // An open row has the missing cap in a note of its own.
  const message = (open ? !lacking : !isBrief) && (lacking?.text ?? row.message);
  return (
    <LedgerRow
      name={name}
      amount={amount}
      share={total === undefined || (row.bytes === 0 && row.accuracy !== "exact") ? undefined : row.bytes / total}
      pieces={[pieceOf(row, span)]}
      aside={
        <>
          {t(`accuracy.${row.accuracy}`)} · <Ago time={row.measured_at} never="" />
        </>
      }
      note={
        (message || due) && (
          <>
            {due && <b>{t("due", { time: format.full(due) })} </b>}
            {message && <WithCode text={message} />}
          </>
        )
      }
      fold={step || fix || isBrief || lacking || largest.length > 0 || children ? { open, toggle } : undefined}
    >
      {lacking && <NeedsCap {...lacking} />}
      {(step || fix) && (
        <p className={classes.step}>
          <span>
            <b>{t("step")}</b> <WithCode text={step ?? fix?.summary ?? ""} />
          </span>
          {fix && <FreeButton fix={fix} amount={amount} />}
        </p>
      )}
      {largest.length > 0 && <Largest objects={largest} />}
      {children}
    </LedgerRow>
  );
}

import { useQuery } from "@tanstack/react-query";
import { useState } from "react";
import { useTranslation } from "react-i18next";
import { PageLink } from "@/app/links";
import { Card } from "@/components/Card";
import { Hint } from "@/components/Hint";
import { useFormat } from "@/format/useFormat";
import classes from "@/storage/breakdown/Breakdown.module.css";
import {
  breakdownQueries,
  type BreakdownRow,
  largestFirst,
  type PoolBreakdown,
  type Span,
  spansOf,
  sumOf,
} from "@/storage/breakdown/data";
import { Ledger, LedgerRow, type Piece } from "@/storage/breakdown/Ledger";
import { pieceOf, RawRows, StoredRows, useAmount } from "@/storage/breakdown/Rows";

/** So many pools have a row until somebody asks for all. */
const POOLS = 8;
/** So many kinds of a pool, and pools of a kind, are named. */
const NAMED = 4;

/** Where the space of the whole cluster has gone: raw space, the kinds of stored data, and the pools. */
export default function ClusterContents({ fsid }: { fsid: string }) {
  const { t } = useTranslation("breakdown");
  const query = useQuery(breakdownQueries.cluster(fsid));
  return (
    <Card title={t("cluster")} query={query} lines={12}>
      {({ raw, breakdown, pools }) => (
        <>
          <RawRows title={t("rawOfCluster")} rows={raw} />
          {breakdown.length > 0 && (
            <StoredRows
              rows={breakdown.map(withoutPools)}
              isBrief
              more={({ kind }) => <PoolsOfKind kind={kind} pools={pools} />}
            />
          )}
          {pools.length > 0 && <Pools pools={pools} />}
        </>
      )}
    </Card>
  );
}

/** `PoolsOfKind` names the pools, with the accuracy of each. */
function withoutPools(row: BreakdownRow): BreakdownRow {
  return { ...row, largest: row.largest.filter(({ resource, fix }) => resource !== "pool" || fix) };
}

/** A pool's own tab has more objects, and can measure them. */
function PoolsOfKind({ kind, pools }: { kind: BreakdownRow["kind"]; pools: readonly PoolBreakdown[] }) {
  const { t } = useTranslation("breakdown");
  const amount = useAmount();
  const found = pools
    .flatMap((pool) => pool.breakdown.filter((row) => row.kind === kind).map((row) => ({ pool, row })))
    .filter(({ row }) => row.bytes > 0 || row.accuracy !== "exact")
    .toSorted((a, b) => b.row.bytes - a.row.bytes);
  if (found.length === 0) return null;
  return (
    <div>
      <b>{t("byPool")}</b>
      <ul className={classes.objects} aria-label={t("byPool")}>
        {found.slice(0, NAMED).map(({ pool, row }) => (
          <li key={pool.id}>
            <span className={classes.object}>
              <PageLink page="pools" id={pool.id} search={{ tab: "contents", kind }}>
                {pool.name}
              </PageLink>
            </span>
            <span className={classes.amount}>{amount(row)}</span>
          </li>
        ))}
      </ul>
      {found.length > NAMED && <Hint>{t("otherPools", { count: found.length - NAMED })}</Hint>}
    </div>
  );
}

/** Returns the kinds of a pool, within its span. The least width of a piece would overstate a tiny one. */
function piecesOf({ id, breakdown, stored_bytes: stored }: PoolBreakdown, within: Span): Piece[] {
  const rows = breakdown.filter(({ bytes }) => bytes >= stored / 100);
  return spansOf(rows.map(({ bytes }) => bytes)).map(({ from, length }, at) => ({
    ...pieceOf(rows[at]!, { from: within.from + from * within.length, length: length * within.length }),
    key: `${id} ${at}`,
  }));
}

function Pools({ pools }: { pools: readonly PoolBreakdown[] }) {
  const { t } = useTranslation("breakdown");
  const format = useFormat();
  const amount = useAmount();
  const [open, setOpen] = useState(false);
  const total = pools.reduce((sum, pool) => sum + pool.stored_bytes, 0);
  const spans = spansOf(pools.map((pool) => pool.stored_bytes));
  const pieces = pools.map((pool, at) => piecesOf(pool, spans[at]!));
  const shown = pools.length > POOLS + 1 ? POOLS : pools.length;
  const others = pools.slice(shown).reduce((sum, pool) => sum + pool.stored_bytes, 0);
  const rest: Piece = { key: "others", look: "overhead", ...spansOf([total - others, others])[1]! };
  const rows = pools.map((pool, at) => (
    <LedgerRow
      key={pool.id}
      name={
        <PageLink page="pools" id={pool.id} search={{ tab: "contents" }}>
          {pool.name}
        </PageLink>
      }
      amount={format.bytes(pool.stored_bytes)}
      share={pool.stored_bytes / total}
      pieces={pieces[at]!}
      aside={t("rawOf", { bytes: format.bytes(sumOf(pool.raw)) })}
      note={largestFirst(pool.breakdown)
        .slice(0, NAMED)
        .map((row) => t("kindWith", { kind: t(`kind.${row.kind}`), amount: amount(row) }))
        .join(" · ")}
    />
  ));
  return (
    <Ledger title={t("storedByPool")} total={total} pieces={[...pieces.slice(0, shown).flat(), rest]}>
      {rows.slice(0, shown)}
      {shown < pools.length && (
        <LedgerRow
          name={t("otherPools", { count: pools.length - shown })}
          amount={format.bytes(others)}
          share={others / total}
          pieces={[rest]}
          fold={{ open, toggle: () => setOpen(!open) }}
        />
      )}
      {open && rows.slice(shown)}
    </Ledger>
  );
}

import { useMemo } from "react";
import { Ago } from "@/components/Ago";
import { Card } from "@/components/Card";
import { Cut } from "@/components/Cut";
import { type Column, DataTable, numberColumn, plainColumn } from "@/components/DataTable";
import { ObjectLink } from "@/components/ObjectLink";
import { StateMark } from "@/components/StateMark";
import { ownerColumn } from "@/storage/owners";
import type { Context } from "./data";
import classes from "./Images.module.css";
import type { Report } from "./orphanSearch";

type Candidate = Report["candidates"][number];
type Numbered<T> = T & { at: number };

const TONES = { orphan: "warn", uncertain: "quiet", needed: "info" } as const;

/** Several files may have the same name and contents, so their rows have no key but their position. */
const numbered = <T,>(rows: T[]): Numbered<T>[] => rows.map((row, at) => ({ ...row, at }));

export function summaryOf({ t, format }: Context, { candidates, missing }: Report): string {
  const count = (state: Candidate["state"]) => format.number(candidates.filter((row) => row.state === state).length);
  return t("orphans.summary", {
    orphan: count("orphan"),
    uncertain: count("uncertain"),
    needed: count("needed"),
    missing: format.number(missing.length),
  });
}

export function OrphanReport({ context, report }: { context: Context; report: Report }) {
  const { t } = context;
  const columns = useMemo(
    () => ({ lists: listColumns(context), candidates: candidateColumns(context), missing: missingColumns(context) }),
    [context],
  );
  const [lists, missing] = useMemo(() => [numbered(report.lists), numbered(report.missing)] as const, [report]);
  return (
    <>
      <Card title={t("orphans.lists")}>
        <DataTable caption={t("caption.lists")} columns={columns.lists} rows={lists} rowKey={({ at }) => at} empty="" />
      </Card>
      <Card title={t("orphans.candidates")}>
        <p className={`calamari-quiet ${classes.text}`}>{t("orphans.states")}</p>
        <DataTable
          main="orphans"
          caption={t("caption.candidates")}
          columns={columns.candidates}
          rows={report.candidates}
          rowKey={({ resource, id }) => `${resource} ${id}`}
          empty={t("orphans.noCandidates")}
        />
      </Card>
      {missing.length > 0 && (
        <Card title={t("orphans.missing")}>
          <DataTable
            caption={t("caption.missing")}
            columns={columns.missing}
            rows={missing}
            rowKey={({ at }) => at}
            empty=""
          />
        </Card>
      )}
      {report.notes.length > 0 && (
        <Card title={t("orphans.notes")}>
          {report.notes.map((note) => (
            <p key={note} className={`calamari-break ${classes.text}`}>
              {note}
            </p>
          ))}
        </Card>
      )}
    </>
  );
}

function nameColumn<T>(key: string, title: string, name: (row: T) => string): Column<T> {
  return { key, title, cell: (row) => <Cut title={name(row)} />, sort: name };
}

/** A reason is never cut: its end may be what speaks against a deletion. */
function reasonColumn<T extends { reason: string }>({ t }: Context): Column<T> {
  return plainColumn("reason", t("orphans.reason"), (row) => row.reason, {
    cell: (row) => <div className={classes.sentence}>{row.reason}</div>,
  });
}

function listColumns({ t, format }: Context): Column<Numbered<Report["lists"][number]>>[] {
  return [
    nameColumn("file", t("orphans.file"), (row) => row.file),
    plainColumn("platform", t("orphans.platform"), (row) => row.platform, { optional: true }),
    numberColumn("entries", t("orphans.entries"), (row) => row.entries, format.number),
    numberColumn("matched", t("orphans.matched"), (row) => row.matched, format.number),
    {
      key: "doubts",
      title: t("orphans.doubts"),
      cell: ({ doubts }) =>
        doubts.map((doubt) => (
          <div key={doubt} className={classes.sentence}>
            <StateMark tone="warn" wrap>
              {doubt}
            </StateMark>
          </div>
        )),
    },
  ];
}

function candidateColumns(context: Context): Column<Candidate>[] {
  const { t, format } = context;
  const state = (row: Candidate) => t(`orphans.state.${row.state}`);
  return [
    plainColumn("state", t("column.state"), state, {
      cell: (row) => <StateMark tone={TONES[row.state]}>{state(row)}</StateMark>,
    }),
    plainColumn("volume", t("orphans.volume"), (row) => row.id, {
      cell: ({ resource, id }) => (
        <Cut title={id}>
          <ObjectLink kind={resource} id={id} />
        </Cut>
      ),
    }),
    ownerColumn(t("column.owner")),
    numberColumn("size", t("column.size"), (row) => row.size, format.bytes, { optional: true }),
    numberColumn("used", t("column.used"), (row) => row.used_bytes, format.bytes, { extra: true }),
    plainColumn("written", t("orphans.lastWrite"), (row) => row.last_write, {
      cell: (row) => <Ago time={row.last_write} never={t("unknown")} />,
      optional: true,
    }),
    reasonColumn(context),
  ];
}

function missingColumns(context: Context): Column<Numbered<Report["missing"][number]>>[] {
  const { t } = context;
  return [
    nameColumn("name", t("orphans.volume"), (row) => row.name),
    nameColumn("file", t("orphans.file"), (row) => row.file),
    reasonColumn(context),
  ];
}

import { useQuery } from "@tanstack/react-query";
import { useDeferredValue } from "react";
import { useTranslation } from "react-i18next";
import { clusterLabel } from "@/api/clusters";
import { activeConcerns, type FleetRow, presentConcerns } from "@/api/fleet";
import { labelPairs } from "@/api/labels";
import { queries } from "@/api/queries";
import { hasNextStep } from "@/api/unclean";
import { PageLink } from "@/app/links";
import { Card } from "@/components/Card";
import { Meter } from "@/components/Meter";
import { type RowAction, RowMenu } from "@/components/RowMenu";
import { VERDICT_TONES, VerdictMark } from "@/components/VerdictMark";
import { useFormat } from "@/format/useFormat";
import { AddressLink } from "@/problems/AddressLink";
import { ClusterVerdict } from "@/problems/ClusterVerdict";
import FixButton from "@/problems/FixButton";
import { NextStepText } from "@/problems/NextStepText";
import { StandingRisks } from "@/problems/StandingRisks";
import { fleet } from "./data";
import classes from "./Fleet.module.css";
import { useClusterActions } from "./sheets";

const COLUMNS = ["name", "state", "attention", "osds", "used", "io", "host"] as const;
/** So many rows fill a screen, and are rendered before the others. */
const FIRST_ROWS = 16;

/** All clusters, the worst first. It is a plain table, because DataTable would delay the first page. */
export function FleetTab({ label }: { label: string }) {
  const { t } = useTranslation("clusters");
  const query = useQuery(fleet.clusters(label));
  const clusters = useQuery(queries.clusters()).data?.data ?? [];
  const actions = useClusterActions();
  const showsAll = useDeferredValue(query.data !== undefined, false);
  return (
    <Card title={t("title")} titleHidden query={query} lines={6}>
      {(rows) =>
        rows.length === 0 ? (
          t(label ? "noneWithLabels" : "empty")
        ) : (
          <table className={classes.table} aria-label={t("caption")}>
            <thead>
              <tr>
                {COLUMNS.map((column) => (
                  <th key={column} scope="col" data-column={column}>
                    {t(`column.${column}`)}
                  </th>
                ))}
                <th scope="col" data-column="actions">
                  <span className="calamari-hidden">{t("column.actions")}</span>
                </th>
              </tr>
            </thead>
            <tbody>
              {(showsAll ? rows : rows.slice(0, FIRST_ROWS)).map((row) => {
                const cluster = clusters.find(({ id }) => id === row.id);
                const offered = showsAll && cluster ? actions?.(cluster) : undefined;
                return <Cluster key={row.id} row={row} name={clusterLabel(row, rows)} actions={offered} />;
              })}
            </tbody>
          </table>
        )
      }
    </Card>
  );
}

function Cluster({ row, name, actions }: { row: FleetRow; name: string; actions: RowAction[] | undefined }) {
  const facts = [...row.versions, ...labelPairs(row.labels)].join(" · ");
  return (
    <tr data-testid="fleet-cluster" data-fsid={row.id} data-lost={row.stale || undefined}>
      <th scope="row" data-column="name" title={[name, facts, row.id, ...row.version_risks].filter(Boolean).join("\n")}>
        <PageLink page="overview" fsid={row.id}>
          {name}
        </PageLink>
        <small>{facts}</small>
      </th>
      <td data-column="state">
        <ClusterVerdict row={row} />
        {!row.stale && (
          <small>
            <StandingRisks fsid={row.id} risks={row.standing_risks} />
          </small>
        )}
      </td>
      <Attention row={row} />
      {!row.stale && <Figures row={row} />}
      <td data-column="actions">{actions?.length ? <RowMenu name={name} actions={actions} /> : null}</td>
    </tr>
  );
}

/** The worst concern, which is a risk only if nothing is wrong now. A lost cluster has no current figures, so the cause takes their columns. */
function Attention({ row }: { row: FleetRow }) {
  const { t } = useTranslation("clusters");
  const format = useFormat();
  const present = presentConcerns(row);
  const concerns = present.length > 0 ? present : activeConcerns(row);
  const [worst] = concerns;
  const notes = [
    row.stale && worst?.since && t("since", { time: format.full(worst.since) }),
    row.stale && worst?.details?.[0],
    worst?.planned && t("planned"),
    worst?.silence && t("silenced"),
    concerns.length > 1 && t("more", { number: concerns.length - 1 }),
    row.work[0]?.headline,
  ].filter(Boolean);
  return (
    <td data-column="attention" colSpan={row.stale ? 5 : 1} title={concerns.map(({ title }) => title).join("\n")}>
      <div className={classes.lines} data-unclean={worst?.unclean?.length ? true : undefined}>
        {" "}
        {worst ? (
          <AddressLink address={worst.page} className={classes.sentence}>
            {worst.is_risk ? <span className="calamari-quiet">{t("risk", { title: worst.title })}</span> : worst.title}
          </AddressLink>
        ) : (
          <span className="calamari-quiet">{t("nothing")}</span>
        )}{" "}
        <small>{notes.join(" · ")}</small>
      </div>
      {worst && !row.stale && hasNextStep(worst) && (
        <div className={classes.nextStep} title={worst.step ?? undefined}>
          <div className={classes.lines}>
            <NextStepText of={worst} />
          </div>
          {worst.fix && <FixButton fsid={row.id} fix={worst.fix} about={worst.title} />}
        </div>
      )}
    </td>
  );
}

/** What can still be written, with the fill of the fullest OSD, as on the capacity card. */
function SpaceLeft({ row }: { row: FleetRow }) {
  const { t } = useTranslation("clusters");
  const format = useFormat();
  const { space_left: left, raw_used_bytes: used, raw_bytes: total } = row;
  const raw = used !== null && total ? t("raw", { used: format.bytes(used), total: format.bytes(total) }) : "";
  const title = [left?.verdict.reason, raw].filter(Boolean).join(". ");
  if (!left?.fullest_osd || left.stale) {
    return (
      <span className="calamari-quiet" title={title}>
        {t("health.unknown")}
      </span>
    );
  }
  const { fullest_osd: osd, usable_bytes: usable, verdict } = left;
  return (
    <div title={title}>
      <Meter ratio={osd.fill} label={usable == null ? "" : format.bytes(usable)} tone={VERDICT_TONES[verdict.state]} />
      <small>{t("fullest", { share: format.percent(osd.fill) })}</small>
    </div>
  );
}

function Figures({ row }: { row: FleetRow }) {
  const { t } = useTranslation("clusters");
  const format = useFormat();
  const { osds, io, host_verdict: host } = row;
  const unknown = <span className="calamari-quiet">{t("health.unknown")}</span>;
  const up = osds && t("fact.up", { up: format.number(osds.up), total: format.number(osds.total) });
  return (
    <>
      <td data-column="osds">
        {osds ? <span className={osds.up < osds.total ? classes.down : undefined}>{up}</span> : unknown}
        {osds && osds.in < osds.total && <small>{t("fact.out", { number: osds.total - osds.in })}</small>}
      </td>
      <td data-column="used">
        <SpaceLeft row={row} />
      </td>
      <td data-column="io">
        {io ? format.rate(io.read_bytes + io.write_bytes) : unknown}
        {io && <small>{t("fact.operations", { number: format.number(io.operations) })}</small>}
      </td>
      <td data-column="host">
        <PageLink page="movement" fsid={row.id} search={{ tab: "failures" }} className={classes.sentence}>
          <VerdictMark verdict={host} brief>
            {host.state !== "unknown" && t(`survives.${host.state}`)}
          </VerdictMark>
        </PageLink>
        {host.state === "ok" && row.safe_reached_at && (
          <small>{t("fact.until", { day: format.day(row.safe_reached_at) })}</small>
        )}
      </td>
    </>
  );
}

import { NativeSelect } from "@mantine/core";
import { useDebouncedValue } from "@mantine/hooks";
import { useQuery } from "@tanstack/react-query";
import { useMemo } from "react";
import { useTranslation } from "react-i18next";
import { keys } from "@/api/keys";
import { useFsid } from "@/app/links";
import { choice, order, text, useUrlState } from "@/app/urlState";
import { Card } from "@/components/Card";
import { Cut } from "@/components/Cut";
import { type Column, DataTable, serverColumn } from "@/components/DataTable";
import { Meter } from "@/components/Meter";
import { Missing } from "@/components/Missing";
import { StateMark } from "@/components/StateMark";
import { ObjectLink } from "@/components/ObjectLink";
import { useServerList } from "@/components/useServerList";
import { useFormat } from "@/format/useFormat";
import { useNow } from "@/format/useNow";
import { type QuotaRow, QUOTAS, samplingQuery } from "./data";
import { Sources } from "./Sources";

const KINDS = ["all", "pool", "subvolume", "bucket", "s3_user"] as const;
const SORTED = ["name", "kind", "fill", "used_bytes", "objects", "bytes_per_day", "days_until_full", "measured_at"];
const SEARCH = { find: text(), sort: order(SORTED), kind: choice(KINDS, "all") };
/** Milliseconds. */
const TYPING = 150;
/** Days; that of the default alert rules. */
const SOON = 7;

export function QuotasTab() {
  const { t } = useTranslation("load");
  const format = useFormat();
  const fsid = useFsid();
  const [{ find, sort, kind }, set] = useUrlState(SEARCH);
  const [search] = useDebouncedValue(find, TYPING);
  const words = {
    name__contains: search,
    sort: sort || "days_until_full,-fill",
    kind: kind === "all" ? undefined : kind,
  };
  const { rows, remote, query } = useServerList<QuotaRow>(
    [...keys.resource(fsid, "quota"), "list"],
    `/api/v2/cluster/${fsid}/quota`,
    words,
    { every: QUOTAS },
  );
  const sampling = useQuery(samplingQuery(fsid));
  const sources = sampling.data?.data;
  const columns = useMemo<Column<QuotaRow>[]>(() => {
    const column = serverColumn<QuotaRow>;
    const share = (used: number | null, quota: number | null, write: (value: number) => string) =>
      used !== null && (quota ? t("quotas.of", { used: write(used), quota: write(quota) }) : write(used));
    const signed = (bytes: number | null) => !!bytes && `${bytes < 0 ? "−" : "+"}${format.bytes(Math.abs(bytes))}`;
    return [
      column(
        "name",
        t("quotas.name"),
        (row) => (
          <Cut title={row.name}>
            <ObjectLink kind={row.kind} id={row.object}>
              {row.name}
            </ObjectLink>
          </Cut>
        ),
        { optional: false },
      ),
      column("kind", t("kind"), (row) => t(`one.${row.kind}`)),
      column(
        "fill",
        t("quotas.fill"),
        ({ fill }) => fill !== null && <Meter ratio={fill} label={format.percent(fill)} warn={0.9} full={1} />,
        { optional: false },
      ),
      column("used_bytes", t("quotas.bytes"), (row) => share(row.used_bytes, row.quota_bytes, format.bytes), {
        end: true,
      }),
      column("objects", t("quotas.objects"), (row) => share(row.objects, row.quota_objects, format.number), {
        end: true,
      }),
      column("bytes_per_day", t("quotas.growth"), (row) => signed(row.bytes_per_day), { end: true }),
      column("days_until_full", t("quotas.fullIn"), (row) => <Forecast row={row} />, { optional: false }),
      column("measured_at", t("age"), (row) => <SampleAge row={row} />, { end: true }),
    ];
  }, [t, format]);
  const isKnown = sources?.every(({ state }) => state === "measured" || state === "not_used");
  return (
    <div className="calamari-stack">
      <Card title={t("quotas.title")} titleHidden query={query} lines={6}>
        {() => (
          <DataTable
            main="quotas"
            caption={t("quotas.caption")}
            columns={columns}
            rows={rows}
            rowKey={({ id }) => id}
            remote={remote}
            empty={sources?.length === 0 ? t("noScope") : t(isKnown ? "quotas.none" : "quotas.noneKnown")}
            maxHeight="max(20rem, calc(100dvh - 30rem))"
            toolbar={
              <NativeSelect
                size="xs"
                aria-label={t("kind")}
                value={kind}
                onChange={(event) => set({ kind: event.currentTarget.value as typeof kind })}
                data={KINDS.map((value) => ({ value, label: t(`many.${value}`) }))}
              />
            }
          />
        )}
      </Card>
      <Missing parts={[{ what: t("sources.title"), query: sampling }]} />
      {!!sources?.length && <Sources sources={sources} />}
    </div>
  );
}

function Forecast({ row: { forecast, days_until_full: days } }: { row: QuotaRow }) {
  const { t } = useTranslation("load");
  if (forecast === "full") return <StateMark tone="err">{t("forecast.full")}</StateMark>;
  if (forecast !== "growing")
    return (
      <span className="calamari-quiet">
        <Cut title={t(`forecast.${forecast}`)} />
      </span>
    );
  const count = Math.floor(days ?? 0);
  const words = count ? t("forecast.days", { count }) : t("forecast.today");
  return count < SOON ? <StateMark tone="warn">{words}</StateMark> : words;
}

function SampleAge({ row: { measured_at: at, stale } }: { row: QuotaRow }) {
  const { t } = useTranslation("load");
  const age = useTranslation().t("ago", { age: useFormat().age(at, useNow()) });
  return stale ? (
    <StateMark tone="warn" icon="clock">
      {t("quotas.stale", { age })}
    </StateMark>
  ) : (
    age
  );
}

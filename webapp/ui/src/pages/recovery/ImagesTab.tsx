import { NativeSelect } from "@mantine/core";
import { useQuery } from "@tanstack/react-query";
import { useMemo } from "react";
import { PageLink } from "@/app/links";
import { choice, useUrlState } from "@/app/urlState";
import { Ago } from "@/components/Ago";
import { Card } from "@/components/Card";
import { Cut } from "@/components/Cut";
import { type Column, DataTable, plainColumn } from "@/components/DataTable";
import { ownerColumn } from "@/storage/owners";
import { AgeAtMost, Reason } from "./cells";
import { type Context, imagesQuery, nameOf, type Plan, type PlanImage } from "./data";
import { operationActions } from "./operationSheets";

const FILTERS = {
  all: () => true,
  troubled: (image: PlanImage) => image.verdict.state !== "ok" && !image.left_out,
  notMirrored: (image: PlanImage) => image.global_id === null,
  notVerified: (image: PlanImage) => image.global_id !== null && image.verified_at === null,
};
const FILTER_NAMES = Object.keys(FILTERS) as (keyof typeof FILTERS)[];
const SEARCH = { show: choice(FILTER_NAMES, "all") };
const idOf = ({ id }: PlanImage) => id;

/** The images of a plan, each as one object in both clusters. */
export function ImagesTab({ context, plan }: { context: Context; plan: Plan }) {
  const { t, may } = context;
  const query = useQuery(imagesQuery(plan.id));
  const [{ show }, set] = useUrlState(SEARCH);
  const images = query.data?.data;
  const rows = useMemo(() => images?.filter(FILTERS[show]) ?? [], [images, show]);
  const columns = useMemo(() => imageColumns(context, plan), [context, plan]);
  const filter = (
    <NativeSelect
      size="xs"
      aria-label={t("column.state")}
      value={show}
      onChange={(event) => set({ show: event.currentTarget.value as typeof show })}
      data={FILTER_NAMES.map((value) => ({ value, label: t(`show.${value}`) }))}
    />
  );
  return (
    <Card title={t("column.images")} titleHidden query={query} lines={6}>
      {() => (
        <DataTable
          main="recoveryImages"
          caption={t("imagesCaption")}
          columns={columns}
          rows={rows}
          rowKey={idOf}
          bulk={may("update") ? (chosen) => operationActions(context, plan, chosen) : undefined}
          toolbar={filter}
          empty={t(show === "all" ? "empty.images" : "empty.filtered")}
          maxHeight="max(20rem, calc(100dvh - 20rem))"
        />
      )}
    </Card>
  );
}

function imageColumns({ t, clusters }: Context, plan: Plan): Column<PlanImage>[] {
  const readable = clusters.filter(({ stale }) => !stale).map(({ id }) => id);
  const primaries = (image: PlanImage) => image.primary_in.map((fsid) => nameOf(plan, fsid)).join(", ");
  return [
    {
      key: "id",
      title: t("column.image"),
      cell: ({ id, primary_in: fsids }) => {
        const fsid = fsids.find((primary) => readable.includes(primary));
        return <Cut title={id}>{fsid ? <PageLink page="images" id={id} fsid={fsid} /> : id}</Cut>;
      },
      sort: idOf,
    },
    ownerColumn(t("column.owner")),
    {
      key: "verdict",
      title: t("column.state"),
      cell: ({ verdict }) => <Reason verdict={verdict} />,
      sort: ({ verdict }) => `${verdict.state} ${verdict.reason}`,
    },
    plainColumn("primary", t("column.primaryIn"), primaries, { optional: true }),
    {
      key: "age",
      title: t("column.age"),
      cell: (image) => image.global_id && <AgeAtMost time={image.copy_time} />,
      sort: (image) => image.copy_time ?? "",
      optional: true,
    },
    {
      key: "verified",
      title: t("column.verified"),
      cell: (image) => image.global_id && <Ago time={image.verified_at} never={t("never")} />,
      sort: (image) => image.verified_at ?? "",
      optional: true,
    },
  ];
}

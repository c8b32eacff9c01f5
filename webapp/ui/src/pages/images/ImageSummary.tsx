import { useQuery } from "@tanstack/react-query";
import { PageLink } from "@/app/links";
import { CardButton } from "@/components/buttons";
import { Card } from "@/components/Card";
import { type Column, DataTable } from "@/components/DataTable";
import { Facts } from "@/components/Facts";
import { Missing } from "@/components/Missing";
import { ObjectLink, PoolLink } from "@/components/ObjectLink";
import { editAction, offered, removeAction } from "@/components/RowMenu";
import { StateMark } from "@/components/StateMark";
import { Ago } from "@/components/Ago";
import { mirroringText, parentLink } from "./cells";
import { type ClientRow, type Context, imageQueries, type ImageRow } from "./data";
import classes from "./Images.module.css";
import { blocklist, QOS, removeMetadata, setMetadata } from "./imageSheets";
import { CopyFacts } from "./MirrorCopy";
import { namespaceOf } from "./words";

interface Props {
  context: Context;
  image: ImageRow;
}

export function ImageSummary({ context, image }: Props) {
  const { t, format } = context;
  const bytes = (value: number | null) => (value === null ? null : format.bytes(value));

  const limits = QOS.flatMap((name) => {
    const value = image.qos[name];
    if (value === undefined) return [];
    return {
      label: t(`qos.name.${name}`),
      value: value === 0 ? t("qos.none") : name.includes("bps") ? format.rate(value) : format.number(value),
    };
  });
  return (
    <div className="calamari-stack">
      <div className="calamari-grid">
        <Card title={t("column.image")}>
          <Facts
            facts={[
              { label: t("column.size"), value: bytes(image.size) },
              { label: t("column.used"), value: bytes(image.used_bytes) ?? (!image.error && t("usage.unknown")) },
              { label: t("column.owner"), value: image.owner?.label },
              { label: t("column.parent"), value: parentLink(context, image.parent) },
              { label: t("column.opened"), value: <Ago time={image.last_opened} never={t("unknown")} /> },
              { label: t("column.created"), value: image.created_at && format.full(image.created_at) },
              { label: t("column.imageId"), value: image.image_id },
            ]}
          />
        </Card>
        <Card title={t("card.settings")}>
          <Facts
            facts={[
              { label: t("column.pool"), value: <PoolLink name={image.pool} /> },
              {
                label: t("column.namespace"),
                value: image.namespace && (
                  <PageLink page="images" search={{ place: namespaceOf(image.id) }}>
                    {image.namespace}
                  </PageLink>
                ),
              },
              { label: t("column.dataPool"), value: image.data_pool && <PoolLink name={image.data_pool} /> },
              { label: t("column.objectSize"), value: bytes(image.object_size) },
              { label: t("column.features"), value: image.features.join(", ") },
              ...limits,
            ]}
          />
        </Card>
      </div>
      {!image.error && (
        <>
          <Clients context={context} image={image} />
          <Metadata context={context} image={image} />
          <Mirroring context={context} image={image} />
        </>
      )}
    </div>
  );
}

function Mirroring({ context, image }: Props) {
  const { t, fsid, namespaces } = context;
  const query = useQuery({ ...imageQueries.mirrorStatus(fsid, image.id), enabled: image.mirroring !== null });
  const plans = <PageLink page="recovery">{t("mirroring.recovery")}</PageLink>;
  if (!image.mirroring) {
    const mode = namespaces.find(({ id }) => id === namespaceOf(image.id))?.mirroring;
    return (
      <Card title={t("column.mirroring")} actions={plans}>
        <p className={classes.text}>
          {t(
            mode === "pool"
              ? "mirroring.needsJournaling"
              : mode === "disabled"
                ? "mirroring.needsNamespace"
                : "mirroring.off",
          )}
        </p>
      </Card>
    );
  }
  return (
    <Card title={t("column.mirroring")} summary={mirroringText(context, image.mirroring)} actions={plans}>
      <CopyFacts mirroring={image.mirroring} />
      <Missing parts={[{ what: t("mirroring.reports"), query }]} />
      {query.data && (
        <details className={classes.reports}>
          <summary>{t("mirroring.reports")}</summary>
          <Facts
            facts={query.data.data.map(({ site_name: site, state, description, last_update: updated }) => ({
              label: site || t("mirroring.here"),
              value: [state, description, updated].filter(Boolean).join(" · ") || t("mirroring.noStatus"),
            }))}
          />
        </details>
      )}
    </Card>
  );
}

function Clients({ context, image }: Props) {
  const { t, fsid } = context;
  const query = useQuery(imageQueries.clients(fsid, image.id));
  const columns: Column<ClientRow>[] = [
    {
      key: "address",
      title: t("clients.address"),
      cell: (row) => <span className="calamari-code calamari-break">{row.address}</span>,
    },
    {
      key: "user",
      title: t("clients.user"),
      cell: (row) =>
        row.user ? (
          <ObjectLink kind="cephx_user" id={row.user} />
        ) : (
          <span className="calamari-quiet">{t("unknown")}</span>
        ),
    },
    { key: "client", title: t("clients.instance"), optional: true, cell: (row) => row.client },
    {
      key: "state",
      title: t("column.state"),
      cell: ({ watching, locked }) => (
        <StateMark tone={watching ? "ok" : "warn"} wrap>
          {t(watching ? (locked ? "clients.writing" : "clients.watching") : "clients.silent")}
        </StateMark>
      ),
    },
  ];
  return (
    <Card title={t("clients.title")} query={query} lines={2}>
      {(rows) => (
        <DataTable
          caption={t("caption.clients")}
          columns={columns}
          rows={rows}
          rowKey={({ address }) => address}
          actions={(row) =>
            offered(context, [
              {
                key: "blocklist",
                label: t("blocklist.label"),
                icon: "cancel",
                danger: true,
                needs: "update",
                run: (from) => blocklist(context, image, row, from),
              },
            ])
          }
          empty={t("check.unused")}
        />
      )}
    </Card>
  );
}

function Metadata({ context, image }: Props) {
  const { t, may } = context;
  const columns: Column<[string, string]>[] = [
    {
      key: "key",
      title: t("metadata.key"),
      cell: ([key]) => <span className="calamari-code calamari-break">{key}</span>,
    },
    { key: "value", title: t("metadata.value"), cell: ([, value]) => <span className="calamari-break">{value}</span> },
  ];
  return (
    <Card
      title={t("metadata.title")}
      actions={
        may("update") && (
          <CardButton icon="plus" run={(from) => setMetadata(context, image, null, from)}>
            {t("metadata.add")}
          </CardButton>
        )
      }
    >
      <DataTable
        caption={t("caption.metadata")}
        columns={columns}
        rows={Object.entries(image.metadata)}
        rowKey={([key]) => key}
        actions={([key]) =>
          offered(context, [
            editAction(t("button.edit"), (from) => setMetadata(context, image, key, from), { needs: "update" }),
            removeAction(t("button.delete"), (from) => removeMetadata(context, image, key, from), { needs: "update" }),
          ])
        }
        empty={t("empty.metadata")}
      />
    </Card>
  );
}

import { Text } from "@mantine/core";
import { useQuery } from "@tanstack/react-query";
import { useObjectId } from "@/app/links";
import { Ago } from "@/components/Ago";
import { CardButton } from "@/components/buttons";
import { Card } from "@/components/Card";
import { CodeBlock } from "@/components/CodeBlock";
import { Facts } from "@/components/Facts";
import { UsedByCard } from "@/components/UsedByCard";
import { bucketColumns } from "@/s3/BucketList";
import { type BucketRow, type Context, s3Queries, useS3Context } from "@/s3/data";
import { factsOf, S3Object } from "@/s3/parts";
import { bucketActions, type Document, documentText, editDocument } from "@/s3/sheets";
import { Rules } from "./Rules";

export default function BucketPage() {
  const context = useS3Context();
  const query = useQuery(s3Queries.bucket(context.fsid, useObjectId()));
  return (
    <S3Object
      context={context}
      resource="bucket"
      query={query}
      actions={(bucket, leave) => bucketActions(context, bucket, leave)}
    >
      {(bucket) => (
        <>
          <Card title={context.t("summary")}>
            <Facts
              facts={[
                ...factsOf(
                  bucketColumns(context).filter(({ key }) => key !== "rules"),
                  bucket,
                ),
                ...amountFacts(context, bucket),
                ...accessFacts(context, bucket),
              ]}
            />
          </Card>
          <EndpointCard context={context} id={bucket.id} />
          {bucket.measured_at && <DocumentCard context={context} bucket={bucket} kind="policy" />}
          {bucket.measured_at && <DocumentCard context={context} bucket={bucket} kind="lifecycle" />}
          <UsedByCard fsid={context.fsid} kind="bucket" id={bucket.id} />
        </>
      )}
    </S3Object>
  );
}

/** The parts of the used space that an S3 client does not list as objects. */
function amountFacts({ t, format }: Context, bucket: BucketRow) {
  const { uploads: count, upload_bytes: inUploads, old_version_bytes: inVersions, listed_at: listed } = bucket;
  if (!bucket.used_bytes && !count) return [];
  const uploads = (number: number) =>
    inUploads == null
      ? t("amounts.unsized", { count: number })
      : t("amounts.inUploads", { count: number, size: format.bytes(inUploads) });
  const versions = inVersions == null ? t("amounts.unknown") : format.bytes(inVersions);
  return [
    { label: t("amounts.uploads"), value: count ? uploads(count) : null },
    { label: t("amounts.versions"), value: inVersions === 0 && !bucket.versioning ? null : versions },
    { label: t("amounts.listed"), value: listed && <Ago time={listed} never="" /> },
  ];
}

function accessFacts({ t }: Context, { acl, public_access_block: block }: BucketRow) {
  const grants = acl?.map(({ grantee, permission }) => `${grantee}: ${permission}`).join(", ");
  return [
    { label: t("public.acl"), value: acl ? grants || t("public.ownerOnly") : t("public.unknown") },
    { label: t("public.block"), value: block?.join(", ") || null },
  ];
}

function EndpointCard({ context, id }: { context: Context; id: string }) {
  const { t, fsid } = context;
  return (
    <Card title={t("endpoint.title")} query={useQuery(s3Queries.endpoint(fsid, id))} lines={2}>
      {({ urls, cors }) => (
        <>
          <Facts facts={[{ label: t("endpoint.urls"), value: urls.join(", ") || t("endpoint.elsewhere") }]} />
          {cors ? (
            <Rules context={context} kind="cors" text={JSON.stringify(cors)} />
          ) : (
            <Text size="sm">{t("endpoint.noCors")}</Text>
          )}
        </>
      )}
    </Card>
  );
}

function DocumentCard({ context, bucket, kind }: { context: Context; bucket: BucketRow; kind: Document }) {
  const { t, can } = context;
  const text = documentText(bucket, kind);
  const button = can("s3", "update") && (kind === "policy" || can("s3", "delete")) && (
    <CardButton icon="edit" run={(from) => editDocument(context, bucket, kind, from)}>
      {t(`${kind}.edit`)}
    </CardButton>
  );
  return (
    <Card title={t(`${kind}.title`)} actions={button}>
      {text ? (
        <>
          <Rules context={context} kind={kind} text={text} />
          <details>
            <summary>{t("rules.json")}</summary>
            <CodeBlock text={text} label={t(`${kind}.title`)} />
          </details>
        </>
      ) : (
        <Text size="sm">{t(`${kind}.none`)}</Text>
      )}
    </Card>
  );
}

import { Text } from "@mantine/core";
import { useQuery } from "@tanstack/react-query";
import { useObjectId } from "@/app/links";
import { Card } from "@/components/Card";
import { CodeBlock } from "@/components/Equivalent";
import { Facts } from "@/components/Facts";
import { UsedByCard } from "@/components/UsedByCard";
import { CardButton } from "@/pages/images/cells";
import { bucketColumns } from "./BucketList";
import { type Context, useS3Context } from "./context";
import { type BucketRow, s3Queries } from "./data";
import { factsOf, S3Object } from "./parts";
import { bucketActions, type Document, documentText, editDocument } from "./sheets";

export default function BucketPage() {
  const context = useS3Context();
  const query = useQuery(s3Queries.bucket(context.fsid, useObjectId()));
  return (
    <S3Object context={context} resource="bucket" query={query} actions={(bucket, leave) => bucketActions(context, bucket, leave)}>
      {(bucket) => (
        <>
          <Card title={context.t("summary")}>
            <Facts facts={[...factsOf(bucketColumns(context), bucket), ...accessFacts(context, bucket)]} />
          </Card>
          {bucket.measured_at && <DocumentCard context={context} bucket={bucket} kind="policy" />}
          {bucket.measured_at && <DocumentCard context={context} bucket={bucket} kind="lifecycle" />}
          <UsedByCard fsid={context.fsid} kind="bucket" id={bucket.id} />
        </>
      )}
    </S3Object>
  );
}

function accessFacts({ t }: Context, { acl, public_access_block: block }: BucketRow) {
  const grants = acl?.map(({ grantee, permission }) => `${grantee}: ${permission}`).join(", ");
  return [
    { label: t("public.acl"), value: acl ? grants || t("public.ownerOnly") : t("public.unknown") },
    { label: t("public.block"), value: block?.join(", ") || null },
  ];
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
      {text ? <CodeBlock text={text} label={t(`${kind}.title`)} /> : <Text size="sm">{t(`${kind}.none`)}</Text>}
    </Card>
  );
}

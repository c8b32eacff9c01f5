import { useCallback } from "react";
import { Page } from "@/components/Page";
import type { Focus } from "@/components/sheets";
import { BucketList } from "@/s3/BucketList";
import { useS3Context } from "@/s3/data";
import { CreateButton } from "@/s3/parts";
import { createBucket } from "@/s3/sheets";

export default function BucketsPage() {
  const context = useS3Context();
  const { t, can } = context;
  const create = useCallback((returnTo: Focus) => void createBucket(context, returnTo), [context]);
  return (
    <Page
      page="buckets"
      lead={t("lead")}
      actions={can("s3", "create") && <CreateButton label={t("create.title")} run={create} />}
    >
      <BucketList context={context} />
    </Page>
  );
}

import { useCallback } from "react";
import { Page } from "@/components/Page";
import { BucketList } from "./BucketList";
import { type Focus, useS3Context } from "./context";
import { CreateButton } from "./parts";
import { createBucket } from "./sheets";

export default function BucketsPage() {
  const context = useS3Context();
  const { t, can } = context;
  const create = useCallback((returnTo: Focus) => void createBucket(context, returnTo), [context]);
  return (
    <Page page="buckets" lead={t("lead")} actions={can("s3", "create") && <CreateButton label={t("create.title")} run={create} />}>
      <BucketList context={context} />
    </Page>
  );
}

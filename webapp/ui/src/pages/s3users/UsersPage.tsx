import { useCallback, useMemo } from "react";
import { Page } from "@/components/Page";
import type { Focus } from "@/components/sheets";
import { CreateButton, S3List } from "@/s3/parts";
import { userColumns } from "./columns";
import { useUserContext } from "./context";
import { KeyDialog } from "./KeyDialog";
import { bulkActions, createUser, userActions } from "./sheets";

export default function UsersPage() {
  const [context, offer] = useUserContext();
  const { t, can, s3 } = context;
  const columns = useMemo(() => userColumns(context), [context]);
  const create = useCallback((returnTo: Focus) => createUser(context, returnTo), [context]);
  return (
    <Page
      page="s3users"
      lead={t("lead")}
      actions={can("s3", "create") && <CreateButton label={t("create.title")} run={create} />}
    >
      <S3List
        context={s3}
        resource="s3_user"
        caption={t("caption")}
        columns={columns}
        actions={(user) => userActions(context, user)}
        bulk={(users) => bulkActions(context, users)}
        empty={t("empty")}
      />
      {offer && <KeyDialog context={context} offer={offer} />}
    </Page>
  );
}

import { useQuery } from "@tanstack/react-query";
import { useObjectId } from "@/app/links";
import { CardButton } from "@/components/buttons";
import { Card } from "@/components/Card";
import { DataTable } from "@/components/DataTable";
import { Facts } from "@/components/Facts";
import { offered, removeAction } from "@/components/RowMenu";
import { UsedByCard } from "@/components/UsedByCard";
import { BucketList } from "@/s3/BucketList";
import { s3Queries, type UserRow } from "@/s3/data";
import { factsOf, S3Object } from "@/s3/parts";
import { createBucket } from "@/s3/sheets";
import { userColumns } from "./columns";
import { type UserContext, useUserContext } from "./context";
import { KeyDialog } from "./KeyDialog";
import { addKey, addSubuser, editRates, isChangeable, RATES, removePart, userActions } from "./sheets";

interface Props {
  /** Its `can` is false for a protected user. */
  context: UserContext;
  user: UserRow;
}

export default function UserPage() {
  const [context, offer] = useUserContext();
  const { s3, fsid } = context;
  const query = useQuery(s3Queries.user(fsid, useObjectId()));
  const actions = (user: UserRow, leave: () => void) => [
    ...offered(context, [
      {
        key: "bucket",
        label: s3.t("create.title"),
        icon: "plus",
        needs: "create",
        when: isChangeable(user) && !user.suspended,
        run: (from) => void createBucket(s3, from, user.id),
      },
    ]),
    ...userActions(context, user, leave),
  ];
  return (
    <>
      <S3Object context={s3} resource="s3_user" query={query} actions={actions}>
        {(user) => {
          const props = {
            user,
            context: isChangeable(user) ? context : { ...context, can: () => false, may: () => false },
          };
          return (
            <>
              <div className="calamari-halves">
                <Summary {...props} />
                {user.rate_limit && <Rates {...props} />}
                {user.measured_at && <Keys {...props} />}
                {user.measured_at && <Subusers {...props} />}
              </div>
              <BucketList context={s3} owner={user.id} />
              <UsedByCard fsid={fsid} kind="s3_user" id={user.id} />
            </>
          );
        }}
      </S3Object>
      {offer && <KeyDialog context={context} offer={offer} />}
    </>
  );
}

function Summary({ context, user }: Props) {
  const { s3, format } = context;
  const ofEach = [
    { label: s3.t("quota.bytesOfEach"), value: user.bucket_quota_bytes ? format.bytes(user.bucket_quota_bytes) : null },
    {
      label: s3.t("quota.objectsOfEach"),
      value: user.bucket_quota_objects ? format.number(user.bucket_quota_objects) : null,
    },
  ];
  return (
    <Card title={s3.t("summary")}>
      <Facts facts={[...factsOf(userColumns(context), user), ...ofEach]} />
    </Card>
  );
}

function Rates({ context, user }: Props) {
  const { t, can, format } = context;
  const limits = user.rate_limit;
  const printed = (rate: (typeof RATES)[number], value = limits?.[rate]) =>
    value ? format[rate.endsWith("bytes") ? "bytes" : "number"](value) : t("noLimit");
  const button = can("s3", "update") && (
    <CardButton icon="edit" run={(from) => editRates(context, user, from)}>
      {t("rate.edit")}
    </CardButton>
  );
  return (
    <Card title={t("rate.title")} actions={button}>
      <Facts facts={RATES.map((rate) => ({ label: t(`rate.${rate}`), value: printed(rate) }))} />
    </Card>
  );
}

function Keys({ context, user }: Props) {
  const { t, can, setOffer } = context;
  const button = can("s3", "update") && (
    <CardButton icon="plus" run={(from) => addKey(context, user, from)}>
      {t("addKey.button")}
    </CardButton>
  );
  return (
    <Card title={t("keys")} actions={button}>
      <DataTable
        caption={t("keys")}
        columns={[
          {
            key: "key",
            title: t("key.access_key"),
            cell: (key) => <span className="calamari-code">{key.access_key}</span>,
          },
          { key: "subuser", title: t("column.subuser"), cell: ({ subuser }) => subuser },
        ]}
        rows={user.keys ?? []}
        rowKey={(key) => key.access_key}
        actions={({ access_key: accessKey }) =>
          offered(context, [
            {
              key: "show",
              label: t("key.menu"),
              icon: "lock",
              when: can("s3_key", "update"),
              run: (returnTo) => setOffer({ user: user.id, key: { accessKey }, returnTo }),
            },
            removeAction(t("remove.button"), (from) => removePart(context, user, "key", accessKey, from), {
              needs: "delete",
            }),
          ])
        }
        empty={t("noKeys")}
      />
    </Card>
  );
}

function Subusers({ context, user }: Props) {
  const { t, can } = context;
  const button = can("s3", "update") && (
    <CardButton icon="plus" run={(from) => addSubuser(context, user, from)}>
      {t("addSubuser.title")}
    </CardButton>
  );
  return (
    <Card title={t("subusers")} actions={button}>
      <DataTable
        caption={t("subusers")}
        columns={[
          { key: "name", title: t("column.name"), cell: ({ name }) => name },
          {
            key: "access",
            title: t("column.access"),
            cell: ({ access }) => t(`access.${access as "read"}`, { defaultValue: access }),
          },
        ]}
        rows={user.subusers ?? []}
        rowKey={({ name }) => name}
        actions={({ name }) =>
          offered(context, [
            {
              key: "key",
              label: t("addKey.button"),
              icon: "plus",
              needs: "update",
              run: (from) => addKey(context, user, from, name),
            },
            removeAction(t("remove.button"), (from) => removePart(context, user, "subuser", name, from), {
              needs: "delete",
            }),
          ])
        }
        empty={t("noSubusers")}
      />
    </Card>
  );
}

import { Cut } from "@/components/Cut";
import { type Column, serverColumn } from "@/components/DataTable";
import { StateMark } from "@/components/StateMark";
import type { UserRow } from "@/s3/data";
import { NameLink, usageColumns } from "@/s3/parts";
import type { UserContext } from "./context";

export function userColumns({ t, s3, format }: UserContext): Column<UserRow>[] {
  const own = serverColumn<UserRow>;
  const state = (user: UserRow) => {
    if (user.suspended)
      return (
        <StateMark tone="warn" icon="cancel">
          {t("state.suspended")}
        </StateMark>
      );
    if (user.protected)
      return (
        <StateMark tone="quiet" icon="lock">
          {t("state.protected")}
        </StateMark>
      );
    if (user.account) return <Cut title={s3.t("account", { account: user.account })} />;
    return user.measured_at && t("state.active");
  };
  const most = ({ max_buckets: count }: UserRow) =>
    count == null ? null : count === 0 ? t("noLimit") : format.number(Math.max(count, 0));
  const [used, objects, measured] = usageColumns<UserRow>(s3);
  return [
    own("id", t("column.name"), ({ id }) => <NameLink resource="s3_user" id={id} />, { optional: false }),
    own("display_name", t("column.displayName"), ({ display_name: name }) => name && <Cut title={name} />),
    own("email", t("column.email"), ({ email }) => email && <Cut title={email} />, { extra: true }),
    own("suspended", t("column.state"), state),
    own("buckets", t("column.buckets"), ({ buckets }) => (buckets == null ? null : format.number(buckets)), {
      end: true,
    }),
    own("max_buckets", t("column.maxBuckets"), most, { end: true, extra: true }),
    used,
    objects,
    measured,
  ];
}

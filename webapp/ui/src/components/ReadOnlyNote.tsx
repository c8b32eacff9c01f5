import { useTranslation } from "react-i18next";
import { useCluster } from "@/api/clusters";
import { PageLink } from "@/app/links";
import classes from "./Page.module.css";
import { closeSheet } from "./sheets";
import { StateMark } from "./StateMark";

/** Why a cluster cannot be changed, with a link to the command that adds the caps. */
export function ReadOnlyNote({ fsid, where }: { fsid: string; where: "page" | "dialog" }) {
  const { t } = useTranslation();
  const reason = useCluster(fsid)?.read_only;
  if (!reason) return null;
  return (
    <p className={classes.readOnly} role="note" data-testid="read-only">
      <StateMark tone="info" icon="lock" wrap>
        {t(`readOnly.${where}`, { reason })}
      </StateMark>
      <PageLink page="connections" id={fsid} onClick={closeSheet}>
        {t("readOnly.allow")}
      </PageLink>
    </p>
  );
}

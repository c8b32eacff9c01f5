import { Button } from "@mantine/core";
import { useTranslation } from "react-i18next";
import { useCluster } from "@/api/clusters";
import { type Fix, useIsOffered } from "@/api/unclean";
import { type Focus, openSheet } from "@/components/sheets";
import { useCan } from "@/components/useCan";
import { actionsOf, mayFix, movesData } from "./fixes";

interface Props {
  fsid: string;
  fix: Fix;
  /** What is wrong, for the dialog. */
  about: string;
}

/** The cause may be cured elsewhere while the dialog is open. */
function WhileNeeded({ fsid, fix, about }: Props) {
  const { t } = useTranslation();
  if (!useIsOffered(fsid, fix)) return <b role="alert">{t("nextStep.outdated")}</b>;
  return fix.path === "raised_ratio" ? `${about}. ${t("nextStep.raisesRatio")}` : about;
}

/** Opens the dialog of a problem's step. It is left out if the role or the cluster's key may not make that change. */
export default function FixButton({ fsid, fix, about }: Props) {
  const { t } = useTranslation();
  const can = useCan();
  const cluster = useCluster(fsid);
  if (!cluster || cluster.read_only || !mayFix(fix, can)) return null;
  const { summary } = fix;
  const open = (returnTo: Focus) =>
    openSheet({
      actions: actionsOf(fsid, fix),
      title: t("nextStep.fixTitle", { summary }),
      text: <WhileNeeded fsid={fsid} fix={fix} about={about} />,
      button: t("nextStep.fix"),
      ...(movesData(fix) && { moves: fsid, typed: cluster.display_name }),
      returnTo,
    });
  return (
    <Button
      size="compact-xs"
      aria-label={t("nextStep.fixOf", { summary })}
      onClick={(event) => open(event.currentTarget)}
    >
      {t("nextStep.fix")}
    </Button>
  );
}

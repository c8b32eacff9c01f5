import { Button } from "@mantine/core";
import { useTranslation } from "react-i18next";
import { useCluster } from "@/api/clusters";
import type { Fix } from "@/api/unclean";
import { useFsid } from "@/app/links";
import { type Check, type Focus, openSheet } from "@/components/sheets";
import { useCan } from "@/components/useCan";
import { actionsOf } from "@/problems/fixes";
import { breakdownKey, type LargeObject } from "./data";
import { harshArgumentsOf, isSetting, mayFree, snapshotOf, targetOf } from "./freeing";

interface Props {
  fix: Fix;
  /** The space that it frees, in words. */
  amount: string;
  /** Without one, the fix is that of a whole row. */
  object?: LargeObject;
}

/**
 * Opens the dialog of a fix that deletes data. Like the dialog on the object's own page, it has the server's risks,
 * and always demands a name. It is left out if the role or the cluster's key may not make that change.
 */
export function FreeButton({ fix, amount, object }: Props) {
  const { t } = useTranslation(["breakdown", "common"]);
  const fsid = useFsid();
  const can = useCan();
  const cluster = useCluster(fsid);
  if (!cluster || cluster.read_only || !mayFree(fix, can)) return null;
  const { summary } = fix;
  const facts = [
    // Several images in the trash may have had the same name.
    { label: t("free.id"), value: targetOf(fix) },
    { label: t("free.owner"), value: object?.owner ?? "" },
    { label: t("free.size"), value: amount },
  ];
  const checks = harshArgumentsOf(fix).map((key): Check => ({ key, tone: "warn", text: t(`free.${key}`) }));
  const open = (returnTo: Focus) =>
    openSheet({
      actions: actionsOf(fsid, fix).map((action) => ({ ...action, refresh: [breakdownKey(fsid)] })),
      title: t("nextStep.fixTitle", { summary, ns: "common" }),
      text: t(isSetting(fix) ? "free.laterText" : "free.text"),
      facts: facts.filter(({ value }) => value),
      button: t(isSetting(fix) ? "free.laterButton" : "free.button"),
      danger: true,
      ...(checks.length > 0 && { checks: () => Promise.resolve(checks) }),
      typed: snapshotOf(fix) ?? object?.name ?? cluster.display_name,
      always: true,
      returnTo,
    });
  return (
    <Button
      size="compact-xs"
      variant="default"
      aria-label={t("free.of", { summary })}
      title={summary}
      onClick={(event) => open(event.currentTarget)}
    >
      {t("free.label")}
    </Button>
  );
}

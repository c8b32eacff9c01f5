import { Alert } from "@mantine/core";
import { useQuery } from "@tanstack/react-query";
import { useTranslation } from "react-i18next";
import { keys } from "@/api/keys";
import { read } from "@/api/read";
import { PageLink } from "@/app/links";
import { useCan } from "@/components/useCan";
import { Icon } from "@/icons";

/** Shown while the cluster's work is paused. */
export function PausedNote({ fsid }: { fsid: string }) {
  const { t } = useTranslation("overview");
  const can = useCan();
  const query = useQuery({
    ...read("/api/v2/work_pause/{id}", { params: { id: fsid }, key: keys.resource(fsid, "work_pause") }),
    enabled: can("orchestrator", "read"),
  });
  const pause = query.data?.data;
  if (!pause?.paused) return null;
  return (
    <Alert color="yellow" variant="light" mb="md" icon={<Icon name="pause" />} role="note">
      {t(pause.after_restore ? "paused.afterRestore" : "paused.text")}{" "}
      {can("task", "read") && <PageLink page="work">{t("paused.link")}</PageLink>}
      {pause.reason && <div className="calamari-break">{t("paused.reason", { reason: pause.reason })}</div>}
    </Alert>
  );
}

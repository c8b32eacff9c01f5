import { Alert } from "@mantine/core";
import { useQuery } from "@tanstack/react-query";
import { useTranslation } from "react-i18next";
import { clusterLabel } from "@/api/clusters";
import { queries } from "@/api/queries";
import { Page } from "@/components/Page";
import { useCan } from "@/components/useCan";
import { Icon } from "@/icons";
import { pausesQuery } from "./data";
import { PausesCard } from "./PausesCard";
import { WorkCard } from "./WorkCard";

/** The unfinished work of all clusters, and their pauses. */
export default function WorkPage() {
  const { t } = useTranslation("work");
  const can = useCan();
  const mayReadPauses = can("orchestrator", "read");
  const pauses = useQuery({ ...pausesQuery(), enabled: mayReadPauses });
  const clusters = useQuery(queries.clusters()).data?.data ?? [];
  const labelOf = (id: string, name: string) => clusterLabel({ id, name }, clusters);
  const restored = pauses.data?.data.filter((pause) => pause.after_restore) ?? [];
  const restoredNames = restored.map(({ id, cluster }) => labelOf(id, cluster));
  return (
    <Page page="work" lead={t("lead")}>
      <div className="calamari-stack">
        {restored.length > 0 && (
          <Alert color="yellow" variant="light" icon={<Icon name="warning" />} role="note">
            {t("restored", { clusters: restoredNames.join(", ") })}
          </Alert>
        )}
        <WorkCard labelOf={labelOf} />
        {mayReadPauses && <PausesCard query={pauses} labelOf={labelOf} />}
      </div>
    </Page>
  );
}

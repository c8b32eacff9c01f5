import { useTranslation } from "react-i18next";
import { PageLink, useFsid } from "@/app/links";
import { Card } from "@/components/Card";
import { StateMark } from "@/components/StateMark";
import { useOpenIncident } from "./openIncident";

/** At the top of the health checks, while an incident is open. */
export function OpenIncidentCard() {
  const { t } = useTranslation("health");
  const row = useOpenIncident(useFsid());
  if (!row) return null;
  return (
    <Card title={t("incident.open")}>
      <StateMark tone="warn" wrap>
        <PageLink page="health" id={`incident/${row.id}`} className="calamari-inlink">
          {t("incident.name", { id: row.id })}
        </PageLink>
        : {row.conclusion}
      </StateMark>
    </Card>
  );
}

import { useQuery } from "@tanstack/react-query";
import { useTranslation } from "react-i18next";
import { plansQuery } from "@/api/recoveryPlans";
import { PageLink } from "@/app/links";
import { useCan } from "./useCan";

/** Links to each recovery plan of a cluster without contact, and says whether the other site can take over. */
export default function PlansOfLostCluster({ fsid }: { fsid: string }) {
  const { t } = useTranslation();
  const can = useCan();
  const plans = useQuery({ ...plansQuery(), enabled: can("rbd", "read") }).data?.data ?? [];
  return plans
    .filter(({ primary, secondary }) => fsid === primary || fsid === secondary)
    .map(({ id, takeover_verdict: takeover, lost_cluster: lost }) => (
      <div key={id} className="calamari-break">
        <PageLink page="recovery" id={id} className="calamari-inlink">
          <strong>{t("openPlan", { plan: id })}</strong>
        </PageLink>
        {lost && ` · ${takeover.reason}`}
      </div>
    ));
}

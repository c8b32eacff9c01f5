import { Alert } from "@mantine/core";
import { lazy, Suspense } from "react";
import { useTranslation } from "react-i18next";
import { useIsConnected } from "@/api/clusters";
import { PageLink } from "@/app/links";
import { useFormat } from "@/format/useFormat";
import { useNow } from "@/format/useNow";
import { Icon } from "@/icons";
import { useLive } from "@/api/live";

const PlansOfLostCluster = lazy(() => import("./PlansOfLostCluster"));

/** Shown on every page of a cluster that is out of contact. `plain` leaves out the frame. */
export function StaleBanner({ fsid, plain }: { fsid: string; plain?: boolean }) {
  const { t } = useTranslation();
  const format = useFormat();
  const now = useNow();
  const contact = useLive().contacts[fsid];
  const connected = useIsConnected(fsid);
  if (!contact?.stale) return null;
  // Not a live region: the age would be read aloud each second. The chip announces the change.
  const text = (
    <div data-testid="stale-banner" data-stale-cluster>
      {t("live.staleHelp", { age: format.age(contact.confirmedAt, now), error: contact.error ?? "" })}{" "}
      {connected && (
        <PageLink page="connections" id={fsid} className="calamari-inlink">
          {t("connection.show")}
        </PageLink>
      )}
      <Suspense fallback={null}>
        <PlansOfLostCluster fsid={fsid} />
      </Suspense>
    </div>
  );
  if (plain) return text;
  return (
    <Alert role="note" color="red" variant="light" mb="md" icon={<Icon name="clock" />}>
      {text}
    </Alert>
  );
}

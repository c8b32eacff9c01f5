import { Alert } from "@mantine/core";
import { lazy, type ReactNode, useId } from "react";
import { useTranslation } from "react-i18next";
import { useCluster } from "@/api/clusters";
import { useFsid } from "@/app/links";
import { Deferred } from "@/components/Deferred";
import { Page } from "@/components/Page";
import { OpenIncidentCard } from "@/health/OpenIncidentCard";
import { Icon } from "@/icons";
import { EventsCard } from "./EventsCard";
import { HealthCard } from "./HealthCard";
import { InSight } from "./InSight";
import { KeysCard } from "./KeysCard";
import classes from "./Overview.module.css";
import { PausedNote } from "./PausedNote";
import { Tiles } from "./Tiles";

const Activity = lazy(() => import("./Activity"));
const Attention = lazy(() => import("./Attention"));
const Capacity = lazy(() => import("./Capacity"));
const Machines = lazy(() => import("./Machines"));

/** Status, problems, activity, capacity, in this order. */
export default function OverviewPage() {
  const { t } = useTranslation("overview");
  const fsid = useFsid();
  const cluster = useCluster(fsid);
  return (
    <Page page="overview">
      {cluster?.release_note && (
        <Alert color="yellow" variant="light" mb="md" icon={<Icon name="warning" />} role="note">
          {t("unknownRelease", { release: cluster.release })}
        </Alert>
      )}
      <PausedNote fsid={fsid} />
      <div className={classes.page} key={fsid}>
        <OpenIncidentCard />
        <KeysCard />
        <Part title={t("part.ok")}>
          <Tiles fsid={fsid} />
        </Part>
        <Part title={t("part.wrong")}>
          <div className={classes.cells}>
            <div className={classes.cell} data-wide="7" data-low>
              <div className="calamari-stack">
                <HealthCard fsid={fsid} />
                <InSight room="5rem">
                  <Attention fsid={fsid} />
                </InSight>
              </div>
            </div>
            <div className={classes.cell} data-wide="5" data-low>
              <Deferred>
                <EventsCard fsid={fsid} />
              </Deferred>
            </div>
          </div>
        </Part>
        <Part title={t("part.activity")} room="36rem">
          <Activity fsid={fsid} />
        </Part>
        <Part title={t("part.capacity")} room="24rem">
          <Capacity fsid={fsid} />
        </Part>
        <Part title={t("part.machines")} room="16rem">
          <Machines fsid={fsid} />
        </Part>
      </div>
    </Page>
  );
}

/** A section. `room`: the height reserved for one that loads below the fold. */
function Part({ title, room, children }: { title: string; room?: string; children: ReactNode }) {
  const id = useId();
  return (
    <section aria-labelledby={id} className={classes.part}>
      <h2 id={id} className={classes.question}>
        {title}
      </h2>
      {room ? <InSight room={room}>{children}</InSight> : children}
    </section>
  );
}

import { Alert } from "@mantine/core";
import { lazy, Suspense } from "react";
import { useTranslation } from "react-i18next";
import { useCluster } from "@/api/clusters";
import { useFsid } from "@/app/links";
import { flag, useUrlState } from "@/app/urlState";
import { Deferred } from "@/components/Deferred";
import { Page } from "@/components/Page";
import { Icon } from "@/icons";
import { ServerProblems } from "@/problems/ServerProblems";
import { ConcernsCard } from "./ConcernsCard";
import { InSight } from "./InSight";
import { KeysCard } from "./KeysCard";
import classes from "./Overview.module.css";
import { PausedNote } from "./PausedNote";
import { Tiles } from "./Tiles";
import { VerdictBar } from "./VerdictBar";

const Activity = lazy(() => import("./Activity"));
const CapacityCard = lazy(() => import("./CapacityCard"));
const Details = lazy(() => import("./Details"));

const SEARCH = { details: flag() };

/** One screen: is the cluster well, what must be done, how full and how busy is it, and what is running. */
export default function OverviewPage() {
  const { t } = useTranslation("overview");
  const fsid = useFsid();
  const cluster = useCluster(fsid);
  const [{ details }, change] = useUrlState(SEARCH);
  return (
    <Page page="overview">
      {cluster?.release_note && (
        <Alert color="yellow" variant="light" mb="md" icon={<Icon name="warning" />} role="note">
          {t("unknownRelease", { release: cluster.release })}
        </Alert>
      )}
      <Deferred>
        <ServerProblems />
        <PausedNote fsid={fsid} />
      </Deferred>
      <div className={classes.page} key={fsid}>
        <VerdictBar fsid={fsid} />
        <div className={classes.cells}>
          <div className={classes.cell} data-wide="8">
            <ConcernsCard fsid={fsid} />
          </div>
          <div className={classes.cell} data-wide="4" data-high data-alone>
            <InSight room="15rem">
              <CapacityCard fsid={fsid} />
            </InSight>
          </div>
        </div>
        <Tiles fsid={fsid} />
        <Deferred>
          <KeysCard />
        </Deferred>
        <InSight room="13rem">
          <Activity fsid={fsid} />
        </InSight>
        <button
          type="button"
          className={classes.toggle}
          aria-expanded={details}
          onClick={() => change({ details: !details })}
        >
          <Icon name="rightward" size={12} />
          {t("details")}
        </button>
        <Suspense fallback={null}>{details && <Details fsid={fsid} />}</Suspense>
      </div>
    </Page>
  );
}

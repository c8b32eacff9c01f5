import { lazy } from "react";
import { IoCard } from "./IoCard";
import { InSight } from "./InSight";
import classes from "./Overview.module.css";
import { PgsCard } from "./PgsCard";
import { RequestsCard } from "./RequestsCard";

const OsdMapCard = lazy(() => import("./OsdMapCard"));

export default function Activity({ fsid }: { fsid: string }) {
  return (
    <div className={classes.cells}>
      <div className={classes.cell} data-wide="4" data-high>
        <IoCard fsid={fsid} graph="cluster_client_ops" />
      </div>
      <div className={classes.cell} data-wide="4" data-high>
        <IoCard fsid={fsid} graph="cluster_client_bytes" />
      </div>
      <div className={classes.cell} data-wide="4" data-high>
        <IoCard fsid={fsid} graph="cluster_recovery_bytes" />
      </div>
      <div className={classes.cell} data-wide="4" data-high>
        <PgsCard fsid={fsid} />
      </div>
      <div className={classes.cell} data-wide="4" data-high>
        <InSight room="15.5rem">
          <OsdMapCard fsid={fsid} />
        </InSight>
      </div>
      <div className={classes.cell} data-wide="4" data-high>
        <RequestsCard fsid={fsid} />
      </div>
    </div>
  );
}

import { EventsCard } from "./EventsCard";
import { FlappingCard } from "./FlappingCard";
import { IoCard } from "./IoCard";
import Machines from "./Machines";
import OsdMapCard from "./OsdMapCard";
import classes from "./Overview.module.css";
import { PgsCard } from "./PgsCard";
import { RequestsCard } from "./RequestsCard";
import { SafetyCard } from "./SafetyCard";
import { ServiceTiles } from "./ServiceTiles";
import { FullestCard, TopCard } from "./TopCard";

/** What the overview shows only on request. */
export default function Details({ fsid }: { fsid: string }) {
  return (
    <>
      <ServiceTiles fsid={fsid} />
      <div className={classes.cells}>
        <div className={classes.cell} data-wide="8" data-low>
          <EventsCard fsid={fsid} />
        </div>
        <div className={classes.cell} data-wide="4" data-low>
          <RequestsCard fsid={fsid} />
        </div>
        <div className={classes.cell} data-wide="4" data-low>
          <PgsCard fsid={fsid} />
        </div>
        <div className={classes.cell} data-wide="4" data-low>
          <OsdMapCard fsid={fsid} />
        </div>
        <div className={classes.cell} data-wide="4" data-low>
          <IoCard fsid={fsid} graph="cluster_recovery_bytes" />
        </div>
        <div className={classes.cell} data-wide="3" data-low>
          <FullestCard fsid={fsid} />
        </div>
        <div className={classes.cell} data-wide="3" data-low>
          <TopCard fsid={fsid} list="slowest_osds" page="osds" />
        </div>
        <div className={classes.cell} data-wide="3" data-low>
          <TopCard fsid={fsid} list="busiest_pools" page="pools" />
        </div>
        <div className={classes.cell} data-wide="3" data-low>
          <FlappingCard fsid={fsid} />
        </div>
        <div className={classes.cell} data-wide="12" data-low>
          <SafetyCard fsid={fsid} />
        </div>
      </div>
      <Machines fsid={fsid} />
    </>
  );
}

import { CapacityCard } from "./CapacityCard";
import { FlappingCard } from "./FlappingCard";
import classes from "./Overview.module.css";
import { SafetyCard } from "./SafetyCard";
import { FullestCard, TopCard } from "./TopCard";

export default function Capacity({ fsid }: { fsid: string }) {
  return (
    <div className={classes.cells}>
      <div className={classes.cell} data-wide="12">
        <CapacityCard fsid={fsid} />
      </div>
      <div className={classes.cell} data-wide="12" data-low>
        <SafetyCard fsid={fsid} />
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
    </div>
  );
}

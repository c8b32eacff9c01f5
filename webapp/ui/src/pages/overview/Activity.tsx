import { IoCard } from "./IoCard";
import classes from "./Overview.module.css";
import { RunningCard } from "./RunningCard";

export default function Activity({ fsid }: { fsid: string }) {
  return (
    <div className={classes.cells}>
      <div className={classes.cell} data-wide="4" data-low>
        <IoCard fsid={fsid} graph="cluster_client_ops" />
      </div>
      <div className={classes.cell} data-wide="4" data-low>
        <IoCard fsid={fsid} graph="cluster_client_bytes" />
      </div>
      <div className={classes.cell} data-wide="4" data-low data-alone>
        <RunningCard fsid={fsid} />
      </div>
    </div>
  );
}

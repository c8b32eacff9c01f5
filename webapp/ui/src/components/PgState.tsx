import { PageLink } from "@/app/links";
import { pgLevel, type PgLevel } from "@/maps/pgLook";
import { type Look, StateMark } from "./StateMark";

const LOOK: Record<PgLevel, Look> = {
  clean: { tone: "ok", icon: "ok" },
  busy: { tone: "ok", icon: "running" },
  working: { tone: "info", icon: "running" },
  degraded: { tone: "warn", icon: "warning" },
  bad: { tone: "err", icon: "error" },
  unknown: { tone: "quiet", icon: "question" },
};

/** The state of a placement group in Ceph's words, marked by the worst of them. */
export function PgState({ state }: { state: string }) {
  return <StateMark {...LOOK[pgLevel(state)]}>{state}</StateMark>;
}

/** Ceph's number for "no OSD" in an up or acting set. */
const NONE = 2_147_483_647;

/** An up or acting set: its OSDs in their order, the primary in bold. */
export function OsdSet({ osds, primary, none }: { osds: readonly number[]; primary: number; none: string }) {
  return (
    <span>
      {osds.map((osd, at) => (
        // A set may have several holes; its places are what tells them apart.
        // oxlint-disable-next-line react/no-array-index-key
        <span key={at}>
          {at > 0 && ", "}
          {osd === NONE ? (
            <span className="calamari-quiet">{none}</span>
          ) : (
            <PageLink page="osds" id={osd}>
              {osd === primary ? <strong>{osd}</strong> : String(osd)}
            </PageLink>
          )}
        </span>
      ))}
      {osds.length === 0 && <span className="calamari-quiet">{none}</span>}
    </span>
  );
}

import { useTranslation } from "react-i18next";
import { useCluster } from "@/api/clusters";
import { Hint } from "@/components/Hint";
import { StateMark } from "@/components/StateMark";
import { useForeignOrchestrator } from "./useOrchestrated";

/** Says that cephadm or Rook runs the cluster, and what that one has not told. */
export function ForeignNote({ fsid }: { fsid: string }) {
  const { t } = useTranslation("orchestrator");
  const state = useForeignOrchestrator(fsid);
  if (!state) return null;
  return (
    <div role="note" style={{ marginBottom: "0.75rem" }}>
      <Hint>{t(state.backend === "rook" ? "foreign.rook" : "foreign.cephadm")}</Hint>
      {state.unknown?.map((text) => (
        <div key={text} className="calamari-break">
          <StateMark tone="quiet" wrap>
            {text}
          </StateMark>
        </div>
      ))}
    </div>
  );
}

/** Why a row of cephadm has no actions, unless the page already says so for the whole cluster. */
export function WhyNoCommands({ fsid, row }: { fsid: string; row: { why_no_commands?: string } }) {
  const why = row.why_no_commands;
  return why ? <OwnReason fsid={fsid} why={why} /> : null;
}

function OwnReason({ fsid, why }: { fsid: string; why: string }) {
  const general = [useForeignOrchestrator(fsid)?.why_no_commands, useCluster(fsid)?.read_only];
  return general.includes(why) ? null : <div className="calamari-quiet calamari-break">{why}</div>;
}

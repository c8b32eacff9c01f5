import { ProblemsCard } from "@/problems/ProblemsCard";
import { SilencesCard } from "@/problems/SilencesCard";

export default function ProblemsTab({ label }: { label: string }) {
  return (
    <div className="calamari-stack">
      <ProblemsCard label={label} />
      <SilencesCard />
    </div>
  );
}

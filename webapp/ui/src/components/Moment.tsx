import { useFormat } from "@/format/useFormat";
import { useNow } from "@/format/useNow";

/** A point in time, with its full form as the title. */
export function Moment({ time, className }: { time: string | null | undefined; className?: string }) {
  const format = useFormat();
  const now = useNow();
  if (!time) return null;
  return (
    <time dateTime={time} title={format.full(time)} className={className}>
      {format.moment(time, now)}
    </time>
  );
}

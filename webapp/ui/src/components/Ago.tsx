import { useTranslation } from "react-i18next";
import { useFormat } from "@/format/useFormat";
import { useNow } from "@/format/useNow";

/** How long ago, with the time itself as its title. Undefined: not known; null: never. */
export function Ago({ time, never }: { time: string | null | undefined; never: string }) {
  const { t } = useTranslation();
  const format = useFormat();
  const now = useNow();
  if (time === undefined) return null;
  if (time === null) return <span className="calamari-quiet">{never}</span>;
  return (
    <time dateTime={time} title={format.full(time)}>
      {t("ago", { age: format.age(time, now) })}
    </time>
  );
}

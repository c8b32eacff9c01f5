import { useTranslation } from "react-i18next";
import { CardButton } from "@/components/buttons";
import { MomentInput } from "@/components/MomentInput";
import classes from "./Events.module.css";

interface Props {
  /** Moments as ISO 8601, as the address has them; empty: without an end on that side. */
  since: string;
  until: string;
  choose: (range: { since?: string; until?: string }) => void;
}

/** From when and until when, in the time of whoever looks. */
export function LogRange({ since, until, choose }: Props) {
  const { t } = useTranslation("events");
  return (
    <div className={classes.moments} role="group" aria-label={t("log.range")}>
      <MomentInput label={t("log.since")} moment={since} onMoment={(next) => choose({ since: next })} />
      <MomentInput label={t("log.until")} moment={until} onMoment={(next) => choose({ until: next })} />
      {(since || until) && <CardButton run={() => choose({ since: "", until: "" })}>{t("log.allTimes")}</CardButton>}
    </div>
  );
}

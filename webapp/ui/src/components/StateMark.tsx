import type { ReactNode } from "react";
import { Icon, type IconName } from "@/icons";
import classes from "./StateMark.module.css";

export type Tone = "ok" | "warn" | "err" | "info" | "quiet";

export interface Look {
  tone: Tone;
  icon: IconName;
}

const ICONS: Record<Tone, IconName> = { ok: "ok", warn: "warning", err: "error", info: "info", quiet: "question" };

interface Props {
  tone: Tone;
  /** By default the usual one of the tone. */
  icon?: IconName;
  children: ReactNode;
  strong?: boolean;
  /** For sentences: may take several lines. */
  wrap?: boolean;
}

/** A state in colour, shape and words, so that none of the three is needed alone. */
export function StateMark({ tone, icon = ICONS[tone], children, strong, wrap }: Props) {
  return (
    <span className={classes.mark} data-tone={tone} data-strong={strong || undefined} data-wrap={wrap || undefined}>
      <Icon name={icon} size={strong ? 18 : 14} />
      <span>{children}</span>
    </span>
  );
}

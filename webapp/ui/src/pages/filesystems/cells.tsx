import { Button } from "@mantine/core";
import type { ReactNode } from "react";
import { useTranslation } from "react-i18next";
import { PageLink } from "@/app/links";
import { StateMark } from "@/components/StateMark";
import { Icon, type IconName } from "@/icons";
import type { Focus } from "./context";
import type { FilesystemRow } from "./data";

const LOOK = {
  active: { tone: "ok", icon: "ok" },
  degraded: { tone: "warn", icon: "warning" },
  starting: { tone: "info", icon: "running" },
  no_mds: { tone: "err", icon: "error" },
  down: { tone: "err", icon: "down" },
  damaged: { tone: "err", icon: "critical" },
} as const;

export function State({ row: { state } }: { row: FilesystemRow }) {
  const { t } = useTranslation("filesystems");
  return <StateMark {...LOOK[state]}>{t(`state.${state}`)}</StateMark>;
}

export function Unknown() {
  const { t } = useTranslation("filesystems");
  return <span className="calamari-quiet">{t("unknown")}</span>;
}

export function SubvolumeLink({ id }: { id: string | null | undefined }) {
  return id ? <PageLink page="subvolumes" id={id}>{id}</PageLink> : null;
}

export function SmallButton({ icon, run, children }: { icon?: IconName; run: (returnTo: Focus) => void; children: ReactNode }) {
  return (
    <Button size="compact-sm" variant="default" leftSection={icon && <Icon name={icon} size={14} />} onClick={(event) => run(event.currentTarget)}>
      {children}
    </Button>
  );
}

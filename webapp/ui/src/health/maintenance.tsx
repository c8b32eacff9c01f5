import { Button } from "@mantine/core";
import { useQuery } from "@tanstack/react-query";
import { useTranslation } from "react-i18next";
import { queries } from "@/api/queries";
import type { FlagRow } from "@/api/types";
import { PageLink, useFsid } from "@/app/links";
import { useCanWrite } from "@/components/useCan";
import { useFormat } from "@/format/useFormat";
import { useNow } from "@/format/useNow";
import { useOrchestrated } from "@/orchestrator/useOrchestrated";
import { hostQueries } from "@/hosts/data";
import { useHostSheets } from "@/hosts/sheets";
import type { CheckRow } from "./data";

const NONE: FlagRow[] = [];

/** Hosts in maintenance, when they are all that Ceph's check OSD_FLAGS is about. */
function useMaintained(check: CheckRow): FlagRow[] {
  const fsid = useFsid();
  const flags = useQuery({ ...hostQueries.flags(fsid), enabled: check.id === "OSD_FLAGS" }).data?.data;
  const parts = flags?.filter(({ scope, state }) => scope !== "cluster" && state !== "unsetting") ?? NONE;
  return check.id === "OSD_FLAGS" && parts.every(({ scope, flag }) => scope === "host" && flag === "noout")
    ? parts
    : NONE;
}

/** A check's message; for maintenance a plain description instead of a list of flags. */
export function Summary({ check }: { check: CheckRow }) {
  const { t } = useTranslation("health");
  const format = useFormat();
  const now = useNow();
  const hosts = useMaintained(check);
  if (hosts.length === 0) return check.summary;
  return hosts
    .map(({ target, expires_at: end }) =>
      end
        ? t("maintenance.until", { host: target, time: format.moment(end, now) })
        : t("maintenance.on", { host: target }),
    )
    .join(" · ");
}

export function EndMaintenance({ check }: { check: CheckRow }) {
  const { t } = useTranslation("health");
  const fsid = useFsid();
  const hosts = useMaintained(check);
  const servers = useQuery({ ...queries.servers(fsid), enabled: hosts.length > 0 }).data?.data;
  const sheets = useHostSheets(fsid);
  const orchestrated = useOrchestrated(fsid, hosts.length > 0);
  if (!useCanWrite("config", "delete")) return null;
  return hosts.map((flag) => {
    const server = servers?.find(({ hostname }) => hostname === flag.target);
    // The daemons of a managed host are stopped besides: its page ends both.
    if (orchestrated) {
      return (
        <PageLink key={flag.id} page="hosts" id={server?.fqdn}>
          {t("maintenance.endOf", { host: flag.target })}
        </PageLink>
      );
    }
    return (
      server && (
        <Button
          key={flag.id}
          size="compact-xs"
          variant="default"
          aria-label={t("maintenance.endOf", { host: flag.target })}
          onClick={(event) => sheets.end(server, flag, event.currentTarget)}
        >
          {t("maintenance.end")}
        </Button>
      )
    );
  });
}

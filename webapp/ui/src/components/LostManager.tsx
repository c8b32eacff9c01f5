import { Alert } from "@mantine/core";
import { useTranslation } from "react-i18next";
import { useLostManager } from "@/api/clusters";
import { useFormat } from "@/format/useFormat";
import { useNow } from "@/format/useNow";
import { Icon } from "@/icons";
import { useLive } from "@/api/live";
import { StateMark } from "./StateMark";

/** Undefined while a manager answers, and while the whole cluster is marked as stale. */
function useStaleAge(fsid: string, confirmedAt?: number | null): string | undefined {
  const { t } = useTranslation();
  const format = useFormat();
  const now = useNow();
  const lost = useLostManager(fsid);
  if (useLive().contacts[fsid]?.stale || !lost) return undefined;
  const since = confirmedAt ?? lost.answeredAt;
  return since === null ? t("manager.never") : t("manager.stale", { age: format.age(since, now) });
}

/** On every page of a cluster whose PG states are stale. `plain` leaves out the frame. */
export function LostManagerBanner({ fsid, plain }: { fsid: string; plain?: boolean }) {
  const { t } = useTranslation();
  const age = useStaleAge(fsid);
  const cause = useLostManager(fsid)?.cause;
  if (!age || !cause) return null;
  const text = (
    <div data-testid="manager-banner" data-stale-pgs>
      {t("manager.lost", { cause: t(`manager.cause.${cause}`), age })}
    </div>
  );
  if (plain) return text;
  return (
    <Alert role="note" color="orange" variant="light" mb="md" icon={<Icon name="clock" />}>
      {text}
    </Alert>
  );
}

/** Beside what only a manager knows: PG states, usage, throughput. Listed PGs have a `confirmedAt` of their own. */
export function LostManagerMark({ fsid, confirmedAt }: { fsid: string; confirmedAt?: number | null }) {
  const age = useStaleAge(fsid, confirmedAt);
  if (!age) return null;
  return (
    <StateMark tone="warn" icon="clock">
      {age}
    </StateMark>
  );
}

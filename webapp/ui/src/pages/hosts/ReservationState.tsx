import { useTranslation } from "react-i18next";
import type { Verdict } from "@/api/types";
import type { Query } from "@/components/Card";
import { StateMark } from "@/components/StateMark";
import { VerdictMark } from "@/components/VerdictMark";
import type { Reservation } from "@/hosts/reservations";
import { useIsGrantCurrent } from "@/hosts/useIsGrantCurrent";

interface Props {
  fsid: string;
  reservation: Reservation;
  /** The query that has read the reservation. */
  query: Query<Reservation[]>;
}

/** The state of a reservation. For a granted host, its verdict decides what is shown. */
export function ReservationState({ fsid, reservation, query }: Props) {
  const { t } = useTranslation(["hosts", "common"]);
  const isCurrent = useIsGrantCurrent(fsid, query);
  const { state, is_overdue: isOverdue } = reservation;
  const status = <div className="calamari-quiet calamari-break">{reservation.status}</div>;
  const overdue = isOverdue && (
    <div>
      <StateMark tone="err">{t("reservation.state.overdue")}</StateMark>
    </div>
  );
  if (state !== "granted") {
    return (
      <>
        {overdue || <StateMark tone="info">{t(`reservation.state.${state}`)}</StateMark>}
        {status}
      </>
    );
  }
  const outdated: Verdict = { state: "unknown", reason: t("verdict.outdatedGrant", { ns: "common" }) };
  const verdict = isCurrent ? reservation.verdict : outdated;
  if (verdict.state === "ok" || verdict.state === "warning") {
    return (
      <>
        {overdue || <VerdictMark verdict={verdict}>{t("reservation.state.granted")}</VerdictMark>}
        {status}
      </>
    );
  }
  return (
    <>
      {overdue}
      <div role="alert">
        <StateMark tone={verdict.state === "error" ? "err" : "warn"} strong wrap>
          {t("reservation.keepRunning")}
        </StateMark>
      </div>
      <VerdictMark verdict={verdict} />
    </>
  );
}

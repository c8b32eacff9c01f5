import type { TFunction } from "i18next";
import { action } from "@/api/action";
import { readResource, type Row } from "@/api/read";
import type { ServerRow } from "@/api/types";
import { type Focus, openForm, openSheet } from "@/components/sheets";

export type Reservation = Row<"/api/v2/cluster/{fsid}/host_reservation">;
type T = TFunction<"hosts">;

export const HOUR = 3600;
const PATH = "/api/v2/cluster/{fsid}/host_reservation/{id}";

export const reservationsQuery = (fsid: string) => readResource(fsid, "host_reservation");

/** The oldest that has not ended: later ones wait for it. */
export function reservationOf({ fqdn, hostname }: ServerRow, rows: readonly Reservation[] | undefined) {
  return rows?.findLast(({ host, ended_at: ended }) => !ended && (host === hostname || host === fqdn));
}

export function expiryField(t: T) {
  return {
    name: "expires_in",
    label: t("maintenance.time"),
    help: t("maintenance.timeHelp"),
    kind: "select" as const,
    options: [1, 2, 4, 8, 24, 72].map((count) => ({
      value: String(count * HOUR),
      label: t("maintenance.hours", { count }),
    })),
  };
}

export const release = (fsid: string, { id }: Reservation) =>
  action("post", `${PATH}/release`, { params: { fsid, id }, body: { finished: true } });

export const checkAgain = (fsid: string, { id }: Reservation) =>
  action("post", `${PATH}/check`, { params: { fsid, id } });

export function openRelease(fsid: string, row: Reservation, t: T, returnTo: Focus): void {
  const { host } = row;
  openSheet({
    actions: [release(fsid, row)],
    title: t("end.title", { host }),
    text: t("reservation.releaseText"),
    button: t("end.button"),
    headline: t("end.headline", { host }),
    returnTo,
  });
}

export function openExtend(fsid: string, { id, host }: Reservation, t: T, returnTo: Focus): void {
  openForm({
    title: t("maintenance.changeTitle", { host }),
    button: t("maintenance.change"),
    fields: [expiryField(t)],
    initial: { expires_in: String(2 * HOUR) },
    action: ({ expires_in }) =>
      action("post", `${PATH}/extend`, { params: { fsid, id }, body: { expires_in: Number(expires_in) } }),
    headline: () => t("maintenance.changeHeadline", { host }),
    returnTo,
  });
}

export function openCancel(fsid: string, { id, host }: Reservation, t: T, returnTo: Focus): void {
  openSheet({
    actions: [action("post", `${PATH}/cancel`, { params: { fsid, id } })],
    title: t("reservation.cancelTitle", { host }),
    text: t("reservation.cancelText"),
    button: t("reservation.cancel"),
    danger: true,
    returnTo,
  });
}

/** The owners of images and subvolumes, by the server's labels such as "the claim shop/postgres". */

import i18next from "i18next";
import { Cut } from "@/components/Cut";
import type { Column } from "@/components/DataTable";

export function ownerColumn<T extends { owner: string | null }>(title: string): Column<T> {
  return {
    key: "owner",
    title,
    cell: ({ owner }) => <Cut title={owner ?? ""} />,
    sort: ({ owner }) => owner ?? "",
    optional: true,
  };
}

/** The refusal of a bulk item whose action has the risk `owned`: a bulk action accepts no risk. */
export function skippedAsOwned(owner: { label: string } | null): string | null {
  return owner && i18next.t("bulk.owned", { owner: owner.label });
}

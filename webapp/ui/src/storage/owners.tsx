/** The owners of images and subvolumes, by the server's labels such as "the claim shop/postgres". */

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

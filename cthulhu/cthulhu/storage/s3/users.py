"""The S3 users of a cluster. No row has a secret."""

from __future__ import annotations

from calamari_api.resources.s3_user import S3UserRow

from .inventory import S3Inventory


def names_of(uid: str) -> tuple[str, str]:
    tenant, separator, name = uid.partition("$")
    return (tenant, name) if separator else ("", uid)


class S3UserInventory(S3Inventory[S3UserRow]):
    resource, noun, row_type = "s3_user", "user", S3UserRow
    share = 0.002
    names_of = staticmethod(names_of)

    def cost(self, row: S3UserRow) -> float:
        return 0.0045 + 0.00002 * (row.buckets or 0)


inventory = S3UserInventory.of

"""The risk of a quota that is not above what is stored already."""

from __future__ import annotations

from calamari_api.risks import CANNOT_CHECK, IO_BLOCKED, Risk

from ..cluster.confirmation import rounded_size


def is_tighter(before: int | None, after: int | None) -> bool:
    """Tell whether a limit is new or lower. None and 0 mean no limit."""
    return bool(after) and (after or 0) < (before or 2**64)


def risks_of_quota(
    what: str, field: str, before: int | None, after: int | None, used: int | None
) -> list[Risk]:
    """Return the risk of changing the limit `field`, such as `quota_bytes`, of the object `what`,
    such as `bucket photos`. `used` is None if it is not known."""
    if not after or not is_tighter(before, after) or (used is not None and used < after):
        return []
    about, unit = [f"{what} {field} {after}"], field.rpartition("_")[2]
    if used is None:
        detail = f"The usage of the {what} is not known, so its quota may block writes"
        return [Risk.of(CANNOT_CHECK, detail, about)]
    held, limit = (rounded_size(it) if unit == "bytes" else f"{it} {unit}" for it in (used, after))
    detail = f"The {what} holds {held}, so with a quota of {limit} its clients could not write"
    return [Risk.of(IO_BLOCKED, detail, about)]

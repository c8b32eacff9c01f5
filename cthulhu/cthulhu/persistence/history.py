"""Past states of clusters: whole ones, each followed by deltas (`cthulhu.history.states`)."""

from __future__ import annotations

from datetime import datetime
from typing import NamedTuple

from django.db.models import Max, QuerySet

from .models import ClusterRecord, PastStateRecord
from .pruning import delete_batch


class Record(NamedTuple):
    id: int
    when: datetime
    data: bytes


def _of(fsid: str, kind: str) -> QuerySet[PastStateRecord]:
    return PastStateRecord.objects.filter(fsid=fsid, kind=kind)


def add(fsid: str, kind: str, when: datetime, is_whole: bool, data: bytes) -> None:
    PastStateRecord.objects.create(
        fsid=fsid, kind=kind, when=when, is_whole=is_whole, size=len(data), data=data
    )


def earliest(fsid: str, kind: str) -> datetime | None:
    return _of(fsid, kind).order_by("when").values_list("when", flat=True).first()


def up_to(fsid: str, kind: str, when: datetime) -> list[Record]:
    """A whole state, and the deltas until that time. They are in the order of their ids, so that
    none is left out where the clock was set back."""
    last = _of(fsid, kind).filter(when__lte=when).order_by("-when", "-id").values_list("id").first()
    if last is None:
        return []
    earlier = _of(fsid, kind).filter(id__lte=last[0])
    whole = earlier.filter(is_whole=True).order_by("-id").values_list("id", flat=True)[0]
    rows = earlier.filter(id__gte=whole).order_by("id").values_list("id", "when", "data")
    return [Record(number, moment, bytes(data)) for number, moment, data in rows]


def recorded() -> list[tuple[str, str]]:
    """Return each fsid and kind that has records."""
    return [*PastStateRecord.objects.values_list("fsid", "kind").distinct()]


def first_needed(fsid: str, kind: str, before: datetime, most_bytes: int) -> int:
    """Return the id of the whole state that the one at `before` needs, or that of a later one if
    the records would exceed the limit."""
    rows = _of(fsid, kind).order_by("-id").values_list("id", "when", "is_whole", "size")
    first, total = 0, 0
    for number, when, is_whole, size in rows:
        total += size
        if first and total > most_bytes:
            break
        if is_whole:
            first = number
            if when <= before:
                break
    return first


def forget_before(fsid: str, kind: str, first: int) -> int:
    """Delete a batch of the records before this id, and return their number.

    The newest go first, so that no delta is ever left without the whole state before it.
    """
    return delete_batch(_of(fsid, kind).filter(id__lt=first).order_by("-id"))


def has_expired(fsid: str, kind: str, before: datetime) -> bool:
    """Tell whether the cluster has been removed, and has no record since that time."""
    is_known = ClusterRecord.objects.filter(fsid=fsid).exists()
    return not is_known and not _of(fsid, kind).filter(when__gte=before).exists()


def next_id(fsid: str, kind: str) -> int:
    """Return an id above those of the present records."""
    return int(_of(fsid, kind).aggregate(last=Max("id"))["last"] or 0) + 1


def newest(fsid: str, kind: str, since: datetime, most: int) -> list[tuple[Record, bool]]:
    """The last records after that time, oldest first, each with whether it is whole."""
    found = _of(fsid, kind).filter(when__gt=since).order_by("-id")[:most]
    return [(Record(it.pk, it.when, bytes(it.data)), it.is_whole) for it in found][::-1]

"""The journal of UserRequests."""

from __future__ import annotations

from collections.abc import Sequence
from datetime import timedelta
from typing import Any

from django.db import IntegrityError, transaction
from django.db.models import Q

from ..base.clock import now
from ..listing.parameters import Listing
from .listing import Column, Page, Table, query_table
from .models import UserRequestRecord
from .pruning import delete_batch
from .storable import storable

FINISHED = ("complete", "failed", "cancelled")
UNFINISHED = ("new", "submitted", "verifying", "unknown")


class KeyTaken(Exception):
    """This user has already used the Idempotency-Key, for `record`."""

    def __init__(self, record: UserRequestRecord) -> None:
        super().__init__(record.id)
        self.record = record


def insert(record: UserRequestRecord) -> None:
    """Commit a new request. Raises KeyTaken when its Idempotency-Key has been used."""
    try:
        with transaction.atomic():
            record.save(force_insert=True)
    except IntegrityError:
        known = find_by_key(record.user, record.idempotency_key)
        if known is None:
            raise
        raise KeyTaken(known) from None


def find_by_key(user: str, key: str | None) -> UserRequestRecord | None:
    if key is None:
        return None
    return UserRequestRecord.objects.filter(user=user, idempotency_key=key).first()


def save(identifier: str, changes: dict[str, Any]) -> None:
    UserRequestRecord.objects.filter(id=identifier).update(**storable(changes))


def unfinished() -> list[UserRequestRecord]:
    return list(
        UserRequestRecord.objects.filter(state__in=UNFINISHED).order_by("requested_at", "id")
    )


def ended_within(seconds: float, kind: str | None = None) -> list[UserRequestRecord]:
    ended = UserRequestRecord.objects.filter(completed_at__gt=now() - timedelta(seconds=seconds))
    return list(ended.filter(kind=kind) if kind else ended)


def completed(kind: str, functions: Sequence[str]) -> list[UserRequestRecord]:
    """The successful requests whose first command is one of these, oldest first."""
    wanted = Q()
    for function in functions:
        wanted |= Q(params__commands__0__0=function)
    found = UserRequestRecord.objects.filter(wanted, kind=kind, state="complete")
    return list(found.order_by("completed_at"))


def get(identifier: str) -> UserRequestRecord | None:
    return UserRequestRecord.objects.filter(id=identifier).first()


TABLE = Table(
    UserRequestRecord,
    time="requested_at",
    columns={
        "id": Column("id"),
        "state": Column(
            "state", "word", {"complete": FINISHED, "submitted": UNFINISHED}, sortable=False
        ),
        "error": Column(
            "state",
            "word",
            {"true": ("failed", "cancelled"), "false": (*UNFINISHED, "complete")},
            sortable=False,
        ),
        "phase": Column("state", "word", {name: (name,) for name in (*UNFINISHED, *FINISHED)}),
        "error_message": Column("error_message"),
        "error_code": Column("error_code"),
        "status": Column("status"),
        "headline": Column("headline"),
        "requested_at": Column("requested_at", "time"),
        "submitted_at": Column("submitted_at", "time", nullable=True),
        "completed_at": Column("completed_at", "time", nullable=True),
        "fsid": Column("fsid", nullable=True),
        "user": Column("user"),
        "server": Column("minion_id", nullable=True),
        "attempt": Column("attempt", "number"),
        "object_type": Column("params__about__0", nullable=True, sortable=False),
        "object_id": Column("params__about__1", nullable=True, sortable=False),
        "command_name": Column("params__commands__0__0", nullable=True, sortable=False),
    },
)


def page(
    fsid: str | None, finished: bool | None, listing: Listing | None, among: list[str] | None = None
) -> Page:
    """Newest first by default. `among`: only requests of these clusters."""
    condition = Q()
    if among is not None:
        condition &= Q(fsid__in=among)
    if fsid is not None:
        condition &= Q(fsid=fsid)
    if finished is not None:
        condition &= Q(state__in=FINISHED if finished else UNFINISHED)
    return query_table(listing, TABLE, condition)


def forget_before(days: float) -> int:
    """Delete a batch of the requests that ended more than `days` ago, and return their number."""
    limit = now() - timedelta(days=days)
    ended = UserRequestRecord.objects.filter(completed_at__lt=limit)
    return delete_batch(ended.exclude(state__in=UNFINISHED))

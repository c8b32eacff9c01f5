"""Holds on OSD flags."""

from __future__ import annotations

from dataclasses import asdict, dataclass
from datetime import datetime

from .models import FlagHoldRecord


@dataclass
class FlagHold:
    """Who set a flag, why, and until when. It ends when the flag is unset."""

    fsid: str
    flag: str
    scope: str
    target: str
    reason: str
    set_by: str
    since: datetime
    expires_at: datetime | None
    set_request: str
    """Id of the request that sets it."""
    unset_request: str | None = None
    """Id of the request that unsets it, once there is one."""


_KEY = ("fsid", "flag", "scope", "target")


def load() -> list[FlagHold]:
    holds = FlagHoldRecord.objects.order_by("id").values(*FlagHold.__dataclass_fields__)
    return [FlagHold(**values) for values in holds]


def save(hold: FlagHold) -> None:
    """Insert, or update the one on the same flag of the same target."""
    values = asdict(hold)
    key = {name: values.pop(name) for name in _KEY}
    FlagHoldRecord.objects.update_or_create(**key, defaults=values)


def drop(fsid: str, flag: str, scope: str, target: str) -> None:
    FlagHoldRecord.objects.filter(fsid=fsid, flag=flag, scope=scope, target=target).delete()


def forget(fsid: str) -> None:
    FlagHoldRecord.objects.filter(fsid=fsid).delete()

"""Servers."""

from __future__ import annotations

from collections.abc import Iterable
from dataclasses import asdict, dataclass
from datetime import datetime
from typing import Any

from django.db import transaction

from .models import ServerRecord


@dataclass(frozen=True)
class StoredServer:
    """A copy of a server's state; `details` is `cluster.server_state.StoredDetails` as JSON."""

    fqdn: str
    hostname: str
    managed: bool
    last_contact: datetime | None
    boot_time: datetime | None
    ceph_version: str | None
    details: dict[str, Any]


_CHANGEABLE = ["hostname", "managed", "last_contact", "boot_time", "ceph_version", "details"]


def load() -> list[StoredServer]:
    return [
        StoredServer(record.fqdn, *(getattr(record, name) for name in _CHANGEABLE))
        for record in ServerRecord.objects.order_by("fqdn")
    ]


def save(changed: Iterable[StoredServer], removed: Iterable[str]) -> None:
    """Delete `removed` (FQDNs), then insert or update `changed`, in one commit."""
    with transaction.atomic():
        ServerRecord.objects.filter(fqdn__in=list(removed)).delete()
        ServerRecord.objects.bulk_create(
            [ServerRecord(**asdict(server)) for server in changed],
            batch_size=100,
            update_conflicts=True,
            update_fields=_CHANGEABLE,
            unique_fields=["fqdn"],
        )


def touch(contacts: dict[str, datetime]) -> None:
    """Store when each server (by FQDN) last reported."""
    with transaction.atomic():
        for fqdn, when in contacts.items():
            ServerRecord.objects.filter(fqdn=fqdn).update(last_contact=when)

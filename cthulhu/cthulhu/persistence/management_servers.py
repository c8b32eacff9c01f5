"""The active server and its standby, and the minion keys that they share."""

from __future__ import annotations

from collections.abc import Mapping
from datetime import datetime

from django.db import transaction
from django.db.models.functions import Now

from calamari_api.resources.management_server import ManagementServerRow

from .. import __version__
from ..base.clock import iso
from . import lease
from .models import ManagementServerRecord, MinionKeyRecord

Keys = Mapping[str, list[str]]
"""Minion id to status and public key."""


def announce(name: str, address: str, problem: str) -> None:
    """One statement, so that a frozen server holds no lock."""
    record = ManagementServerRecord(name, address, __version__, Now(), problem)
    ManagementServerRecord.objects.bulk_create(
        [record],
        update_conflicts=True,
        unique_fields=["name"],
        update_fields=["address", "version", "seen_at", "problem"],
    )


def rows() -> list[ManagementServerRow]:
    held = lease.read()
    records = list(ManagementServerRecord.objects.order_by("name"))
    version = next((each.version for each in records if each.name == held.active), None)

    def row(record: ManagementServerRecord) -> ManagementServerRow:
        state, since = "no_contact", None
        if record.name == held.active:
            state, since = "active", held.record.taken_at
        elif _is_recent(record.seen_at, held.now):
            state = "standby"
        problem = record.problem or None
        # After a takeover both servers change their role: what they said before no longer holds
        taken_at = held.record.taken_at
        if held.active and taken_at and record.seen_at and record.seen_at < taken_at:
            problem = "It is starting"
        if version not in (None, record.version):
            problem = f"It runs version {record.version}, and the active server {version}"
        return ManagementServerRow(
            id=record.name,
            state=state,
            address=record.address,
            version=record.version,
            active_since=iso(since),
            last_contact=iso(record.seen_at),
            problem=None if state == "no_contact" else problem,
        )

    return [row(record) for record in records]


def _is_recent(when: datetime | None, now: datetime) -> bool:
    return when is not None and now - when < lease.DURATION


def load_keys() -> Keys:
    return {key.id: [key.status, key.public_key] for key in MinionKeyRecord.objects.all()}


def save_keys(keys: Keys, minion_id: str | None = None) -> None:
    """Replace all keys, or that of one minion."""
    stored = MinionKeyRecord.objects.filter(**({} if minion_id is None else {"id": minion_id}))
    old = {key.id: [key.status, key.public_key] for key in stored}
    changed = [name for name in {*old, *keys} if old.get(name) != keys.get(name)]
    if changed:
        with transaction.atomic():
            MinionKeyRecord.objects.filter(id__in=changed).delete()
            MinionKeyRecord.objects.bulk_create(
                MinionKeyRecord(id=name, status=keys[name][0], public_key=keys[name][1])
                for name in changed
                if name in keys
            )

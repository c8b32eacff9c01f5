"""Turns the input for a snapshot schedule into its stored form. Errors name their field."""

from __future__ import annotations

import secrets
from contextlib import suppress
from datetime import UTC, datetime, timedelta
from typing import Any

from msgspec.structs import replace

from calamari_api.inputs import UNSET
from calamari_api.resources.rbd_schedule import RbdScheduleCreate, RbdScheduleUpdate
from calamari_api.risks import DATA_LOST, Risk

from ...base.clock import now
from ...cluster.view import ClusterView
from ...errors import Invalid, NotFound
from ...persistence.rbd_schedules import Schedule
from ...risk_check import require_accepted
from . import cache, schedule_owners
from .restrictions import why_owned
from .specs import parse_image
from .targets import Target, pool_named


def new_schedule(view: ClusterView, new: RbdScheduleCreate, user: str) -> Schedule:
    """Raises Invalid, NotFound, Conflict, and as `ClusterView.ask`."""
    settings = _settings(new)
    place, began = _place(view, new), now().replace(microsecond=0)
    return Schedule(
        id=secrets.token_hex(6),
        fsid=view.fsid,
        created_by=user,
        done_until=began - timedelta(seconds=1),
        **{"start": began, **settings, **place},
    )


def changes_to(schedule: Schedule, change: RbdScheduleUpdate) -> dict[str, Any]:
    """The members that differ. Raises Invalid, Conflict."""
    changes = {
        name: value for name, value in _settings(change).items() if value != getattr(schedule, name)
    }
    new, when = replace(schedule, **changes), now()
    # Each run deletes the oldest snapshot, so more runs do what a lower `keep` does
    sooner = new.interval < schedule.interval or new.slot_after(when) < schedule.slot_after(when)
    if (sooner or new.keep < schedule.keep) and not change.allow_deletion:
        why = "It would run sooner" if sooner else "It would keep fewer snapshots"
        risk = Risk.of(DATA_LOST, f"{why}, which deletes old snapshots earlier", [schedule.id])
        require_accepted(change.override, [risk])
    if changes.keys() - {"keep", "include_owned"}:  # slots that have passed are not made up for
        changes["done_until"] = when
    return changes


def _settings(given: RbdScheduleCreate | RbdScheduleUpdate) -> dict[str, Any]:
    found = {
        "interval": given.interval,
        "keep": given.keep,
        "enabled": given.enabled,
        "include_owned": given.include_owned,
        "start": given.start and _time(given.start),
    }
    return {name: value for name, value in found.items() if value is not UNSET}


def _time(text: str) -> datetime:
    with suppress(ValueError):
        time = datetime.fromisoformat(text)
        if time.tzinfo and 1970 <= time.year < 2200:
            return time.astimezone(UTC).replace(microsecond=0)
    how = "a time from 1970 to 2199 with its zone, such as 2030-01-31T02:00:00Z"
    raise Invalid(f"Must be {how}", field="start")


def _place(view: ClusterView, new: RbdScheduleCreate) -> dict[str, Any]:
    namespace = new.namespace
    more: dict[str, Any]
    if new.image:
        target = Target.find(view, parse_image(new.image, "image"), field="image")
        _ = target.args  # refuses one that `rbd` cannot address
        schedule_owners.require_allowed(target, new)
        pool, namespace = target.pool, target.image.namespace
        more = {"image_id": target.image.id, "image_name": target.image.name}
        if why_owned(target.image):  # the caller has accepted that, and the runs rely on it
            more["include_owned"] = True
    else:
        pool, more = pool_named(view, new.pool or "", "pool"), {}
        if namespace not in (None, ""):
            places = cache.readable(view, in_background=False).inventory.namespaces
            if (pool.id, namespace) not in [(each.pool, each.name) for each in places]:
                raise NotFound(f"Pool {pool.name} has no namespace {namespace}", field="namespace")
    return {"pool_id": pool.id, "pool": pool.name, "namespace": namespace, **more}

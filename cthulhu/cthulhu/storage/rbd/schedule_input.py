"""The rules for what users ask of a snapshot schedule. Errors name their field."""

from __future__ import annotations

import secrets
from collections.abc import Mapping
from contextlib import suppress
from datetime import UTC, datetime, timedelta
from typing import Any

from msgspec.structs import replace

from ...base.clock import now
from ...cluster.view import ClusterView
from ...errors import Conflict, Invalid, NotFound
from ...persistence.rbd_schedules import Schedule
from . import cache, schedule_owners
from .specs import parse_image
from .targets import Target, pool_named

MIN_INTERVAL, MAX_INTERVAL = 300, 366 * 86400
_SWITCHES = "enabled", "include_owned"
MAX_KEEP = 500
"""The kernel's client cannot map an image with more than 510 snapshots."""


def new_schedule(view: ClusterView, attributes: Mapping[str, Any], user: str) -> Schedule:
    """Raises Invalid, NotFound, Conflict, and as `ClusterView.ask`."""
    settings = _settings({"interval": None, "keep": None, **attributes})
    place, began = _place(view, attributes), now().replace(microsecond=0)
    return Schedule(
        id=secrets.token_hex(6),
        fsid=view.fsid,
        created_by=user,
        done_until=began - timedelta(seconds=1),
        **{"start": began, **settings, **place},
    )


def changes_to(schedule: Schedule, attributes: Mapping[str, Any]) -> dict[str, Any]:
    """The members that differ. Raises Invalid, Conflict."""
    changes = {
        name: value
        for name, value in _settings(attributes).items()
        if value != getattr(schedule, name)
    }
    new, when = replace(schedule, **changes), now()
    # Each run deletes the oldest snapshot, so more runs do what a lower `keep` does
    sooner = new.interval < schedule.interval or new.slot_after(when) < schedule.slot_after(when)
    if (sooner or new.keep < schedule.keep) and attributes.get("allow_deletion") is not True:
        why = "It would run sooner" if sooner else "It would keep fewer snapshots"
        raise Conflict(f"{why}, and so delete old ones earlier", field="allow_deletion")
    if changes.keys() - {"keep", "include_owned"}:  # slots that have passed are not made up for
        changes["done_until"] = when
    return changes


def _settings(attributes: Mapping[str, Any]) -> dict[str, Any]:
    found = {
        name: attributes[name] for name in ("interval", "keep", *_SWITCHES) if name in attributes
    }
    for name, least, most, text in (
        ("interval", MIN_INTERVAL, MAX_INTERVAL, "from 5 minutes (300 seconds) to 366 days"),
        ("keep", 1, MAX_KEEP, f"from 1 to {MAX_KEEP}"),
    ):
        if name in found and (type(found[name]) is not int or not least <= found[name] <= most):
            raise Invalid(f"Must be {text}", field=name)
    for name in _SWITCHES:
        if type(found.get(name, True)) is not bool:
            raise Invalid("Must be true or false", field=name)
    if attributes.get("start") is not None:
        found["start"] = _time(attributes["start"])
    return found


def _time(text: Any) -> datetime:
    with suppress(TypeError, ValueError):
        time = datetime.fromisoformat(text)
        if time.tzinfo and 1970 <= time.year < 2200:
            return time.astimezone(UTC).replace(microsecond=0)
    how = "a time from 1970 to 2199 with its zone, such as 2030-01-31T02:00:00Z"
    raise Invalid(f"Must be {how}", field="start")


def _place(view: ClusterView, attributes: Mapping[str, Any]) -> dict[str, Any]:
    image, name, namespace = (attributes.get(key) for key in ("image", "pool", "namespace"))
    if (image is None) == (name is None) or (image is not None and namespace is not None):
        raise Invalid("Give either an image, or a pool with or without a namespace", field="image")
    if image is not None:
        target = Target.find(view, parse_image(str(image), "image"), field="image")
        _ = target.args  # refuses one that `rbd` cannot address
        include_owned = attributes.get("include_owned", False)
        schedule_owners.require_allowed(target.image, attributes["keep"], include_owned)
        pool, namespace = target.pool, target.image.namespace
        more = {"image_id": target.image.id, "image_name": target.image.name}
    else:
        pool, more = pool_named(view, str(name), "pool"), {}
        if namespace not in (None, ""):
            places = cache.readable(view, in_background=False).inventory.namespaces
            if (pool.id, namespace) not in [(each.pool, each.name) for each in places]:
                raise NotFound(f"Pool {pool.name} has no namespace {namespace}", field="namespace")
    return {"pool_id": pool.id, "pool": pool.name, "namespace": namespace, **more}

"""Checks new lifecycle rules against the cluster, the bucket's objects and the date."""

from __future__ import annotations

import time
from collections.abc import Iterator, Mapping
from typing import Any, NamedTuple

from calamari_api.resources.bucket import BucketRow
from calamari_api.risks import DATA_LOST, Risk

from ...cluster.view import ClusterView
from ...errors import Invalid
from .gateways import ask, require_gateway

Lifecycle = Mapping[str, Any] | None


def check(view: ClusterView, row: BucketRow, lifecycle: Lifecycle) -> None:
    """The gateway accepts an unknown storage class, and then never moves an object. Classes that
    the present rules already name are not checked."""
    if new := _classes(lifecycle) - _classes(row.lifecycle):
        require_gateway(view)
        known = ask(view, "bucket classes", placement=row.placement, owner=row.owner)
        if unknown := sorted(new - set(known)):
            raise Invalid(
                f"The bucket's placement target has no storage class {unknown[0]}, only "
                + ", ".join(known),
                field="lifecycle",
            )


def risks(row: BucketRow, lifecycle: Lifecycle) -> Iterator[Risk]:
    """Yield a risk for each rule that deletes stored objects sooner than the present rules do, or
    that deletes even new objects at once. `row` has no `instance` if the bucket is new."""
    today = time.strftime("%Y-%m-%d", time.gmtime())
    has_objects = bool(row.instance) and row.objects != 0
    at_stake = {"objects": has_objects, "old versions": has_objects and row.old_version_bytes != 0}
    present = list(_expiries(row.lifecycle))
    for new in _expiries(lifecycle):
        if any(old.includes(new) for old in present):
            continue
        which = " that it matches" if new.selection else ""
        if isinstance(new.when, str) and new.when <= today:
            effect = f"all objects{which} now, and new ones too: its date {new.when} has passed"
        elif not at_stake[new.kind]:
            continue
        elif isinstance(new.when, str):
            effect = f"the {new.kind}{which} on {new.when}"
        else:
            effect = f"the {new.kind}{which} after {new.when} days, also those that are stored now"
        about = f"bucket {row.id} rule {new.rule} {new.kind} {new.when}"
        yield Risk.of(DATA_LOST, f"The rule {new.rule} of {row.id} deletes {effect}", [about])


class _Expiry(NamedTuple):
    rule: str
    kind: str
    when: int | str
    """An age in days, or a date."""
    selection: dict[str, Any]
    """All that limits it to some objects."""

    def includes(self, other: _Expiry) -> bool:
        """Tell whether this deletes all that `other` does, and no later."""
        if self.kind != other.kind or self.selection not in ({}, other.selection):
            return False
        if isinstance(self.when, int):
            return isinstance(other.when, int) and self.when <= other.when
        return isinstance(other.when, str) and self.when <= other.when


def _expiries(lifecycle: Lifecycle) -> Iterator[_Expiry]:
    for rule in (each for each in _rules(lifecycle) if each.get("Status") == "Enabled"):
        given = {"Prefix": rule.get("Prefix"), **(rule.get("Filter") or {})}
        selection = {name: value for name, value in given.items() if value}
        current = rule.get("Expiration") or {}
        if when := current.get("Days") or current.get("Date", "")[:10]:
            yield _Expiry(rule.get("ID", ""), "objects", when, selection)
        old = dict(rule.get("NoncurrentVersionExpiration") or {})
        if days := old.pop("NoncurrentDays", None):
            yield _Expiry(rule.get("ID", ""), "old versions", days, selection | old)


def _rules(lifecycle: Lifecycle) -> list[Any]:
    return list(lifecycle["Rules"]) if lifecycle else []


def _classes(lifecycle: Lifecycle) -> set[str]:
    return {
        each["StorageClass"]
        for rule in _rules(lifecycle)
        for name in ("Transitions", "NoncurrentVersionTransitions")
        for each in rule.get(name, ())
    }

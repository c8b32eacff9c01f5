"""Checks new lifecycle rules against the cluster and the date."""

from __future__ import annotations

import time
from collections.abc import Iterator, Mapping
from typing import Any

from calamari_api.resources.bucket import BucketRow
from calamari_api.resources.preview import Warned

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


def warnings(lifecycle: Lifecycle) -> Iterator[Warned]:
    today = time.strftime("%Y-%m-%d", time.gmtime())
    for rule in _rules(lifecycle):
        date = (rule.get("Expiration") or {}).get("Date", "")[:10]
        if rule["Status"] == "Enabled" and date and date <= today:
            which = " that it matches" if rule.get("Filter") or rule.get("Prefix") else ""
            yield Warned(
                "lifecycle",
                f"The rule {rule['ID']} expires everything{which} now, and new objects too: "
                f"its date {date} has passed",
            )


def _rules(lifecycle: Lifecycle) -> list[Any]:
    return list(lifecycle["Rules"]) if lifecycle else []


def _classes(lifecycle: Lifecycle) -> set[str]:
    return {
        each["StorageClass"]
        for rule in _rules(lifecycle)
        for name in ("Transitions", "NoncurrentVersionTransitions")
        for each in rule.get(name, ())
    }

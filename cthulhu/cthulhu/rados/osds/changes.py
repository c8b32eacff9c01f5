"""Plans for changing an OSD's state, weights and device class."""

from __future__ import annotations

from typing import Any

from calamari_api.resources.osd import OsdUpdate

from ...cluster.osd_map import Osd
from ...cluster.view import ClusterView
from ...errors import Invalid
from ...requests.expectations import (
    CRUSH_WEIGHT_STEP,
    REWEIGHT_STEP,
    Expectation,
    OsdIs,
    OsdWentDown,
)
from ...requests.plan import Command, Plan

STEPS = {
    "reweight": REWEIGHT_STEP,
    "crush_weight": CRUSH_WEIGHT_STEP,
    "primary_affinity": REWEIGHT_STEP,
}
"""The monitors ignore smaller differences in these weights."""


def plan_change(view: ClusterView, osd: Osd, body: OsdUpdate) -> Plan | None:
    """None when nothing differs. Raises Invalid."""
    current = _current(view, osd)
    changes = {key: it for key, it in body.given().items() if _differs(key, it, current[key])}
    if not changes:
        return None
    _check_changes(changes, current)
    name = f"{view.name}-osd.{osd.id}"
    steps = [step for key in changes for step in _steps(osd.id, name, key, changes[key], current)]
    headline = steps[0][0]
    if len(changes) > 1:
        listed = ", ".join(f"{key}={value}" for key, value in changes.items())
        headline = f"Modifying {name} ({listed})"
    persistent = {key: value for key, value in changes.items() if key != "up"}
    expect: list[Expectation] = [OsdIs(id=osd.id, values=persistent)] if persistent else []
    if "up" in changes:
        # A daemon that was marked down marks itself up again.
        expect.append(OsdWentDown(id=osd.id, after=view.osd_map.epoch))
    return Plan(
        kind="osd_map",
        headline=headline,
        commands=[command for _, command in steps],
        expect=expect,
    )


def plan_marking(osd: Osd, name: str, in_: bool) -> Plan:
    [(headline, command)] = _steps(osd.id, name, "in", in_, {})
    expect: list[Expectation] = [OsdIs(id=osd.id, values={"in": in_})]
    return Plan(kind="osd_map", headline=headline, commands=[command], expect=expect)


def _current(view: ClusterView, osd: Osd) -> dict[str, Any]:
    node = view.osd_map.osd_node_by_id.get(osd.id)
    placed = node is not None and osd.id in view.osd_map.ancestry
    return {
        "in": bool(osd.in_),
        "up": bool(osd.up),
        "reweight": osd.weight,
        "crush_weight": node.crush_weight if node is not None and placed else None,
        "device_class": (node.device_class or None) if node is not None else None,
        "primary_affinity": osd.primary_affinity,
    }


def _differs(key: str, value: Any, held: Any) -> bool:
    is_weight = key in STEPS and held is not None
    return bool(abs(value - held) > STEPS[key] if is_weight else value != held)


def _check_changes(changes: dict[str, Any], current: dict[str, Any]) -> None:
    if changes.get("up") is True:
        raise Invalid("An OSD cannot be marked up: start its daemon on its host", field="up")
    if "in" in changes and changes["in"] != (changes.get("reweight", changes["in"]) > 0):
        # In Ceph, an OSD is out when its override weight is 0.
        raise Invalid(
            "Must be above 0 for an OSD that is in, and 0 for one that is out", field="reweight"
        )
    if "crush_weight" in changes and current["crush_weight"] is None:
        raise Invalid("This OSD is not in the CRUSH map yet: move it there", field="crush_weight")


def _steps(
    osd_id: int, name: str, key: str, value: Any, current: dict[str, Any]
) -> list[tuple[str, Command]]:
    """Headline and command of each step of one change."""
    ids: dict[str, Any] = {"ids": [str(osd_id)]}
    arguments: dict[str, Any]
    match key:
        case "in":
            verb = "in" if value else "out"
            return [(f"Marking {name} {verb}", (f"osd {verb}", ids))]
        case "up":
            return [(f"Marking {name} down", ("osd down", ids))]
        case "reweight":
            arguments = {"id": osd_id, "weight": value}
            return [(f"Re-weighting {name} to {value:.1%}", ("osd reweight", arguments))]
        case "crush_weight":
            arguments = {"name": f"osd.{osd_id}", "weight": value}
            headline = f"Setting the CRUSH weight of {name} to {value:g}"
            return [(headline, ("osd crush reweight", arguments))]
        case "primary_affinity":
            arguments = {"id": osd_id, "weight": value}
            headline = f"Setting the primary affinity of {name} to {value:.1%}"
            return [(headline, ("osd primary-affinity", arguments))]
    return _class_steps(osd_id, name, value, current["device_class"])


def _class_steps(
    osd_id: int, name: str, value: str | None, current: str | None
) -> list[tuple[str, Command]]:
    """The old class must be removed before a new one is set."""
    headline = f"Setting the device class of {name} to {value}"
    if value is None:
        headline = f"Removing the device class of {name}"
    ids = {"ids": [str(osd_id)]}
    steps: list[tuple[str, Command]] = []
    if current is not None:
        steps.append((headline, ("osd crush rm-device-class", ids)))
    if value is not None:
        steps.append((headline, ("osd crush set-device-class", {"class": value, **ids})))
    return steps

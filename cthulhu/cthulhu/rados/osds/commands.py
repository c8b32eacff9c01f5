"""OSD commands: scrubs while it is up; lost, destroy and purge while it is down; move always."""

from __future__ import annotations

from typing import Any

from ...cluster.crush_moves import bucket_named, placing, staying
from ...cluster.osd_map import Osd
from ...cluster.view import ClusterView
from ...errors import Conflict, Invalid
from ...requests.crush_expectations import OsdInBucket
from ...requests.osd_expectations import OsdDestroyed, OsdGone, OsdLost
from ...requests.plan import Command, Plan
from ...requests.query_expectations import OptionIs
from .safety import reason_not_to_destroy

SCRUBS = ("scrub", "deep_scrub", "repair")
REMOVALS = ("lost", "destroy", "purge")
MOVE = "move"
MORE = (*REMOVALS, MOVE)
"""The commands that the original did not have."""


def valid_scrubs(osd: Osd) -> tuple[str, ...]:
    return SCRUBS if osd.up else ()


def valid_more(osd: Osd) -> tuple[str, ...]:
    if osd.up:
        return (MOVE,)
    return ("purge", MOVE) if osd.destroyed else MORE


def plan_command(
    view: ClusterView, osd: Osd, command: str, arguments: dict[str, Any]
) -> Plan | None:
    """None when nothing would change. Raises Invalid, Conflict, and what `view.ask` raises."""
    name = f"{view.name}-osd.{osd.id}"
    if command in SCRUBS:
        return Plan(
            kind="rados",
            headline=f"Initiating {command.replace('_', ' ')} on {name}",
            commands=[(f"osd {command.replace('_', '-')}", {"who": str(osd.id)})],
        )
    if command == "lost":
        return _lost(view, osd, name, arguments)
    if command == MOVE:
        return _move(view, osd, name, arguments["to"])
    return _checked_removal(view, osd, name, command, arguments)


def _move(view: ClusterView, osd: Osd, name: str, to: dict[str, str]) -> Plan | None:
    """Move the OSD into a bucket, leaving the bucket's other items alone."""
    crush = view.osd_map.crush
    bucket = bucket_named(crush, to)
    place = f"{bucket.type_name}={bucket.name}"
    command = placing(crush, osd.id, None, place, bucket)
    if command is None:
        return None
    [(prefix, where)] = staying(view.osd_map, [osd.id], crush.location(bucket.id))
    return Plan(
        kind="osd_map",
        headline=f"Moving {name} to {bucket.type_name} {bucket.name}",
        commands=[command, (prefix, where)],
        expect=[OsdInBucket(osd=osd.id, bucket=bucket.id)],
        asks=[OptionIs(where["who"], where["name"], where.get("value"))],
    )


def _lost(view: ClusterView, osd: Osd, name: str, arguments: dict[str, Any]) -> Plan:
    if arguments.get("confirm") is not True:
        raise Invalid(
            "Must be true: to declare an OSD lost can mean real, permanent loss of data",
            field="confirm",
        )
    return Plan(
        kind="osd_map",
        headline=f"Declaring {name} lost",
        commands=[("osd lost", {"id": osd.id, "yes_i_really_mean_it": True})],
        expect=[OsdLost(id=osd.id, after=osd.lost_at)],
    )


def _checked_removal(
    view: ClusterView, osd: Osd, name: str, command: str, arguments: dict[str, Any]
) -> Plan:
    """The mgr runs destroy and purge, and checks again that they are safe.

    It treats `yes_i_really_mean_it` as `force`, so it is never sent.
    """
    force = arguments.get("force", False)
    if not isinstance(force, bool):
        raise Invalid("Must be true or false", field="force")
    if not force:
        why = reason_not_to_destroy(view, osd.id)
        if why is not None:
            raise Conflict(f"{why} (force: true overrides this)", field="force")
    return plan_removal(osd, name, command, force)


def plan_removal(osd: Osd, name: str, command: str, force: bool) -> Plan:
    """`destroy` or `purge` of an OSD that is down."""
    command_arguments: dict[str, Any] = {"id": osd.id, "__target__": ["mgr"]}
    if force:
        command_arguments["force"] = True
    verb = "Destroying" if command == "destroy" else "Purging"
    expectation = (
        OsdDestroyed(id=osd.id) if command == "destroy" else OsdGone(id=osd.id, uuid=osd.uuid)
    )
    commands: list[Command] = [(f"osd {command}", command_arguments)]
    if command == "purge":
        # The next OSD with this id must not inherit the CRUSH location.
        commands.append(("config rm", {"who": f"osd.{osd.id}", "name": "crush_location"}))
    return Plan(
        kind="osd_map",
        headline=f"{verb} {name}" + (" by force" if force else ""),
        commands=commands,
        expect=[expectation],
        # On a retry the id may already belong to a new OSD.
        repeatable=False,
    )

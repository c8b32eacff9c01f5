"""The commands of an OSD: scrubs while it is up; lost, destroy and purge while it is down; move always."""

from __future__ import annotations

from typing import Any

from ..cluster.crush_moves import bucket_named, placing, staying
from ..cluster.osd_map import Osd
from ..cluster.view import ClusterView
from ..errors import Conflict, Invalid
from ..requests.crush_expectations import OsdInBucket
from ..requests.osd_expectations import OsdDestroyed, OsdGone, OsdLost
from ..requests.plan import Command, Plan
from ..requests.query_expectations import OptionIs
from .safety import reason_not_to_destroy

SCRUBS = ("scrub", "deep_scrub", "repair")
ENDINGS = ("lost", "destroy", "purge")
MOVE = "move"
MORE = (*ENDINGS, MOVE)
"""Those that the original did not have."""

_PREFIX = {"scrub": "osd scrub", "deep_scrub": "osd deep-scrub", "repair": "osd repair"}
_WORDS = {"scrub": "scrub", "deep_scrub": "deep scrub", "repair": "repair"}


def valid_scrubs(osd: Osd) -> tuple[str, ...]:
    return SCRUBS if osd.up else ()


def valid_more(osd: Osd) -> tuple[str, ...]:
    if osd.up:
        return (MOVE,)
    return ("purge", MOVE) if osd.destroyed else MORE


def plan_command(
    view: ClusterView, osd: Osd, command: str, arguments: dict[str, Any]
) -> Plan | None:
    """None when nothing would change. Raises Invalid, Conflict, and what asking the cluster raises."""
    name = f"{view.name}-osd.{osd.id}"
    if command in SCRUBS:
        return Plan(
            kind="rados",
            headline=f"Initiating {_WORDS[command]} on {name}",
            commands=[(_PREFIX[command], {"who": str(osd.id)})],
        )
    if command == "lost":
        return _lost(view, osd, name, arguments)
    if command == MOVE:
        return _move(view, osd, name, arguments["to"])
    return _end(view, osd, name, command, arguments)


def _move(view: ClusterView, osd: Osd, name: str, to: dict[str, str]) -> Plan | None:
    """Puts this OSD into a bucket, beside whatever that holds by the time it is done."""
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


def _end(view: ClusterView, osd: Osd, name: str, command: str, arguments: dict[str, Any]) -> Plan:
    """Destroying and purging are commands of the mgr, which looks once more whether it is safe.

    To it `yes_i_really_mean_it` is another word for `force`, so it is never sent.
    """
    force = arguments.get("force", False)
    if not isinstance(force, bool):
        raise Invalid("Must be true or false", field="force")
    if not force:
        why = reason_not_to_destroy(view, osd.id)
        if why is not None:
            raise Conflict(f"{why} (force: true does it all the same)", field="force")
    return ending(osd, name, command, force)


def ending(osd: Osd, name: str, command: str, force: bool) -> Plan:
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
        # Where it was moved to in CRUSH: the next OSD with this id belongs elsewhere.
        commands.append(("config rm", {"who": f"osd.{osd.id}", "name": "crush_location"}))
    return Plan(
        kind="osd_map",
        headline=f"{verb} {name}" + (" by force" if force else ""),
        commands=commands,
        expect=[expectation],
        # The id may belong to a new OSD by the time it is done once more.
        repeatable=False,
    )

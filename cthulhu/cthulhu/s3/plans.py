"""What the plans for S3 users and buckets share. The agent makes each command safe to repeat."""

from __future__ import annotations

from collections.abc import Mapping, Sequence
from typing import Any

from ..requests.plan import Command, Plan

QUOTA = ("quota_bytes", "quota_objects")


def command(words: str, line: Sequence[str], **arguments: Any) -> Command:
    """`line` is the equivalent command line."""
    return f"calamari s3 {words}", {**arguments, "__words__": list(line)}


def plan(
    headline: str, commands: Sequence[Command], about: Sequence[str], owners: Sequence[str] = ()
) -> Plan:
    """`owners`: users whose rows change with a bucket."""
    return Plan(
        kind="s3",
        headline=headline,
        commands=list(commands),
        about=list(about),
        note={"s3_user": list(owners)} | {about[0]: [about[1]]},
    )


def quota_changes(row: object, attributes: Mapping[str, Any], prefix: str = "") -> dict[str, Any]:
    """The limits that differ, by their names in QUOTA; None: no limit. `row` is None for a new
    object, which may get a default quota from Ceph's configuration."""
    given = {
        name: attributes[prefix + name] or None for name in QUOTA if prefix + name in attributes
    }
    return {
        name: value
        for name, value in given.items()
        if row is None or value != getattr(row, prefix + name)
    }


def quota_words(scope: str, target: str, limits: Mapping[str, int | None]) -> list[str]:
    options = {"quota_bytes": "--max-size", "quota_objects": "--max-objects"}
    given = [f"{options[name]}={value or -1}" for name, value in limits.items()]
    return ["radosgw-admin", "quota", "enable", f"--quota-scope={scope}", target, *given]

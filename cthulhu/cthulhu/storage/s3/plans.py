"""What the plans for S3 users and buckets share. The agent makes each command safe to repeat."""

from __future__ import annotations

from collections.abc import Iterator, Mapping, Sequence
from typing import Any

from calamari_api.resources.preview import Warned

from ...requests.plan import Command, Plan
from ..confirmation import rounded_size

QUOTA = ("quota_bytes", "quota_objects")


def command(words: str, line: Sequence[str], **arguments: Any) -> Command:
    """`line` is the equivalent command line."""
    return f"calamari s3 {words}", {**arguments, "__words__": list(line)}


def plan(
    headline: str, commands: Sequence[Command], about: Sequence[str], owners: Sequence[str] = ()
) -> Plan:
    """`owners`: users whose rows change with a bucket."""
    is_long = any(given.get("purge") or words.endswith(" chown") for words, given in commands)
    return Plan(
        kind="s3_long" if is_long else "s3",
        headline=headline,
        commands=list(commands),
        about=list(about),
        note={"s3_user": list(owners)} | {about[0]: [about[1]]},
    )


def quota_changes(row: object, attributes: Mapping[str, Any], prefix: str = "") -> dict[str, Any]:
    """The limits that differ, by their names in QUOTA; None: no limit. `row` is None for a new
    object, which may get a default quota from Ceph's configuration. 0 means no limit, but does not
    remove a limit of 0 that radosgw-admin has set: sending a row back must change nothing."""
    given = {name: attributes[prefix + name] for name in QUOTA if prefix + name in attributes}
    return {
        name: value or None
        for name, value in given.items()
        if row is None or getattr(row, prefix + name) not in (value, value or None)
    }


def quota_warnings(row: Any, attributes: Mapping[str, Any], prefix: str = "") -> Iterator[Warned]:
    """`row` is that of a user or of a bucket."""
    limits = {prefix + name: it for name, it in quota_changes(row, attributes, prefix).items()}
    for name, used in zip(QUOTA, (row.used_bytes, row.objects), strict=True):
        if 0 < (limits.get(name) or 0) < (used or 0):
            amount = _amount(name, used) + " objects" * (name == "quota_objects")
            yield Warned(
                name,
                f"{row.id} holds {amount}, which is more than this quota: its clients cannot "
                "write until objects are deleted",
            )
    if limits:
        others = {prefix + name for name in QUOTA} - limits.keys()
        yield from dropped_limits(row, others, next(iter(limits)))


def dropped_limits(row: Any, names: set[str], field: str) -> Iterator[Warned]:
    """Ceph enables several limits with one switch, and those that nobody asked for must not apply."""
    for name in sorted(names & row.disabled_limits.keys()):
        yield Warned(
            field,
            f"{row.id} has a disabled {name} of {_amount(name, row.disabled_limits[name])}, which "
            "this change drops. To enable it instead, set it too",
        )


def _amount(name: str, value: int) -> str:
    return rounded_size(value) if name.endswith("_bytes") else str(value)


def quota_words(scope: str, target: str, limits: Mapping[str, int | None]) -> list[str]:
    options = {"quota_bytes": "--max-size", "quota_objects": "--max-objects"}
    given = [f"{options[name]}={value or -1}" for name, value in limits.items()]
    return ["radosgw-admin", "quota", "enable", f"--quota-scope={scope}", target, *given]

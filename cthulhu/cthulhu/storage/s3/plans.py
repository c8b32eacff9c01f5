"""What the plans for S3 users and buckets share. The agent makes each command safe to repeat."""

from __future__ import annotations

from collections.abc import Iterator, Mapping, Sequence
from typing import Any

import msgspec

from calamari_agent.protocol.s3_restrictions import refusal
from calamari_api.inputs import UNSET
from calamari_api.resources.bucket import BucketRow, BucketUpdate
from calamari_api.resources.preview import Warned
from calamari_api.resources.s3_user import S3Restriction, S3UserRow, S3UserUpdate

from ...cluster.confirmation import rounded_size
from ...errors import Conflict
from ...requests.plan import Command, Plan

QUOTA = ("quota_bytes", "quota_objects")
_LONG = (" chown", " abort-uploads")
Row = BucketRow | S3UserRow
Change = BucketUpdate | S3UserUpdate


class Restricted(Conflict):
    code, title = "restricted", "Not possible for this object"


def require(
    name: str, found: list[S3Restriction], operation: str, field: str | None = None
) -> None:
    """Refuses a call by the restrictions that the agent has found."""
    if message := refusal(name, msgspec.to_builtins(found), operation):
        raise Restricted(message, field=field)


def command(words: str, line: Sequence[str], **arguments: Any) -> Command:
    """`line` is the equivalent command line."""
    return f"calamari s3 {words}", {**arguments, "__words__": list(line)}


def plan(
    headline: str, commands: Sequence[Command], about: Sequence[str], owners: Sequence[str] = ()
) -> Plan:
    """`owners` are the users whose rows change with the bucket."""
    is_long = any(given.get("purge") or words.endswith(_LONG) for words, given in commands)
    return Plan(
        kind="s3_long" if is_long else "s3",
        headline=headline,
        commands=list(commands),
        about=list(about),
        note={"s3_user": list(owners)} | {about[0]: [about[1]]},
    )


def quota_changes(row: Row | None, change: Change, prefix: str = "") -> dict[str, int | None]:
    """The limits that differ, by their names in QUOTA; None means no limit. `row` is None for a new
    object, which may get a default quota from Ceph's configuration. 0 means no limit too, but does
    not remove a limit of 0 that radosgw-admin has set: sending a row back must change nothing."""
    return {
        name: value or None
        for name in QUOTA
        if (value := getattr(change, prefix + name)) is not UNSET
        if row is None or getattr(row, prefix + name) not in (value, value or None)
    }


def quota_warnings(row: Row, change: Change, prefix: str = "") -> Iterator[Warned]:
    limits = {prefix + name: it for name, it in quota_changes(row, change, prefix).items()}
    if limits:
        others = {prefix + name for name in QUOTA} - limits.keys()
        yield from dropped_limits(row, others, next(iter(limits)))


def dropped_limits(row: Row, names: set[str], field: str) -> Iterator[Warned]:
    """Ceph enables several limits with one switch, so the agent drops those nobody asked for."""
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

"""Input: the typed body of an operation, and the annotations that state a field's limits.

Without an annotation, an `int` is from 0 to 2^63 - 1, a `float` is finite, and a `str` is not blank
and loses the white space around it. A `Name` or `Id` keeps that, because `db ` is not `db` in Ceph.
The docstring below a field is its help; without one, that of the row's field with that name is used.
"""

from __future__ import annotations

from collections.abc import Sequence
from typing import Annotated, Any, TypeAlias

import msgspec

Unset: TypeAlias = msgspec.UnsetType
"""`size: int | Unset = UNSET` tells a field that was left out from every value, also from null."""
UNSET = msgspec.UNSET

MAX_INT32 = 2**31 - 1
MAX_INT64 = 2**63 - 1
TEN_YEARS = 10 * 365 * 86400

PADDED = "Must not begin or end with a space"


class Input(msgspec.Struct, omit_defaults=True):
    def check(self) -> None:
        """Override it for a rule about several fields. Raises InvalidInput."""

    def given(self) -> dict[str, Any]:
        """The fields that differ from their defaults, as JSON, for code that treats all alike."""
        found: dict[str, Any] = msgspec.to_builtins(self)
        return found


class InvalidInput(Exception):
    """`problems` has the path of each invalid field, a message, and the code of the message."""

    def __init__(self, problems: Sequence[tuple[tuple[str, ...], str, str]]) -> None:
        super().__init__("; ".join(f"{'.'.join(path)}: {text}" for path, text, _ in problems))
        self.problems = problems

    @classmethod
    def of(cls, field: str, message: str) -> InvalidInput:
        return cls([((field,), message, "invalid")])


class Rule:
    """An annotation that sets attributes of a `fields.Field`."""

    def __init__(self, **attributes: Any) -> None:
        self.attributes = attributes


def between(least: float | None, most: float | None) -> Rule:
    """The range of a number, or the length of a list."""
    return Rule(least=least, most=most)


def at_most(most: float) -> Rule:
    """The largest number, or the length of a string or list."""
    return Rule(most=most)


def matching(pattern: str) -> Rule:
    """The whole string must match."""
    return Rule(pattern=pattern)


BLANK = Rule(blank=True)
"""The string may be empty."""
EXACT = Rule(exact=True)
"""The white space around the string is kept."""
UNPADDED = Rule(exact=True, unpadded=True)
"""White space around the string is refused."""
SECRET = Rule(secret=True)
"""The value is never shown, stored in the audit trail, or taken from a command line."""
DELETES_DATA = Rule(deletes=True)
"""A PATCH that sets it needs the permission to delete, unless the value is false or empty."""
INTERNAL = Rule(internal=True)
"""Only the web process sets it, in its call to cthulhu."""
BYTES = Rule(unit="bytes")
SECONDS = Rule(unit="seconds")

Name = Annotated[str, at_most(255), EXACT]
NewName = Annotated[Name, UNPADDED]
"""The name that a call gives to a new object."""
Id = Annotated[str, at_most(1024), EXACT]
"""The id of a storage object, which can be a path."""
Int32 = Annotated[int, at_most(MAX_INT32)]
Bytes = Annotated[int, BYTES]
Seconds = Annotated[int, SECONDS]
Email = Annotated[str, Rule(format="email", most=254)]
IpAddress = Annotated[str, Rule(format="ip")]
Document = Annotated[str | dict[str, Any], Rule(kind="document")]
"""An object, or its text in JSON or YAML. The backend checks the content."""
CommandLine = Annotated[str | list[str], Rule(kind="words")]
"""A string, or a list of words. The backend checks the content."""

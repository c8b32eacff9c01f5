"""The arguments of the commands on resources. This only parses: cthulhu checks the values."""

from __future__ import annotations

import re
from argparse import ArgumentTypeError
from collections.abc import Callable
from dataclasses import dataclass
from datetime import datetime, timedelta, timezone
from typing import Any

from .. import sizes

SECONDS = {"w": 7 * 86400, "d": 86400, "h": 3600, "m": 60, "s": 1}


@dataclass(frozen=True)
class Argument:
    """`field` is its name in the API. A `parse` that returns a dict gives several fields."""

    word: str
    field: str
    help: str
    parse: Callable[[str], Any] | None
    """None: a flag without a value."""
    more: dict[str, Any]
    """For argparse."""


def text(given: str) -> str:
    if not given or re.search("[\ud800-\udfff]", given):
        raise ArgumentTypeError("must be UTF-8, and not empty")
    return given


def name(given: str) -> str:
    """Of a namespace, where the empty one is the default."""
    return given and text(given)


def argument(
    word: str, help: str, parse: Callable[[str], Any] | None = text, field: str = "", **more: Any
) -> Argument:
    """An option if `word` begins with `--`."""
    return Argument(word, field or word.lstrip("-").replace("-", "_").lower(), help, parse, more)


def flag(word: str, help: str, field: str = "", value: bool = True) -> Argument:
    return argument(word, help, None, field, action="store_const", const=value)


def number(given: str) -> int:
    if not re.fullmatch("[0-9]{1,18}", given):
        raise ArgumentTypeError("must be a whole number")
    return int(given)


def size(given: str) -> int:
    """Bytes."""
    try:
        return min(sizes.parse(given), 2**63 - 1)
    except sizes.NotASize as error:
        raise ArgumentTypeError(str(error)) from None


def duration(given: str) -> int:
    """Seconds."""
    if not (found := re.fullmatch("([0-9]{1,9})([wdhms])", given)):
        raise ArgumentTypeError("needs one of the units s, m, h, d, w: 12h")
    return int(found[1]) * SECONDS[found[2]]


def start(given: str) -> str:
    """`02:00` is the next such time in UTC."""
    if not (found := re.fullmatch("([01]?[0-9]|2[0-3]):([0-5][0-9])", given)):
        return text(given)
    now = datetime.now(timezone.utc)
    today = now.replace(hour=int(found[1]), minute=int(found[2]), second=0, microsecond=0)
    return (today + timedelta(days=today <= now)).isoformat()


def words(given: str) -> list[str]:
    return text(given).split(",")


def quota(given: str) -> int:
    """Bytes; 0 is no quota."""
    return 0 if given == "none" else size(given)


SORT = (
    argument("--sort", "fields of the API's rows, such as used_bytes", default="id"),
    flag("--reverse", "in descending order"),
)
FRESH = flag("--fresh", "read all rows from the cluster first")
CONFIRM = argument("--confirm", "needed if it has data or clients: the refusal says what to type")

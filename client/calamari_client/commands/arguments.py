"""Argument, and the functions that parse a value. The server checks its limits."""

from __future__ import annotations

import json
import re
from argparse import ArgumentTypeError
from collections.abc import Callable
from dataclasses import dataclass
from datetime import datetime, timedelta, timezone
from typing import Any

from .. import sizes
from ..errors import CommandError
from .files import read_text

Parse = Callable[[str], Any]
SECONDS = {"w": 7 * 86400, "d": 86400, "h": 3600, "m": 60, "s": 1}
COMMON = "ask", "cluster", "format", "help", "json", "timeout"
"""Options of every command."""
OPERATORS = {"=": "eq", "!=": "ne", "<": "lt", "<=": "lte", ">": "gt", ">=": "gte", "~": "contains"}


@dataclass(frozen=True)
class Argument:
    """What is left out comes from the declaration of its first field."""

    word: str
    """An option if it begins with `--`."""
    fields: tuple[str, ...]
    """Their names in the API. For several, `parse` returns a dict. Without any, it is not sent."""
    help: str
    parse: Parse | None
    more: dict[str, Any]
    """For argparse; and `offers`, for completion."""

    @property
    def dest(self) -> str:
        """Its name in the parsed options."""
        name = self.fields[0] if self.fields else _name_of(self.word)
        return f"{name}_" if self.fields and name in COMMON else name


def argument(
    word: str, field: str = "", parse: Parse | None = None, help: str = "", **more: Any
) -> Argument:
    """`field`: names with spaces between them. By default it is named like the word."""
    return Argument(word, tuple(field.split()) or (_name_of(word),), help, parse, more)


def local(word: str, help: str, parse: Parse | None = None, **more: Any) -> Argument:
    """An argument that the command reads itself."""
    return Argument(word, (), help, parse, more)


def switch(word: str, help: str) -> Argument:
    return local(word, help, action="store_true", default=False)


def opposite(word: str, field: str, help: str) -> Argument:
    """An option that sets a field to false."""
    return argument(word, field, help=help, action="store_const", const=False)


def _name_of(word: str) -> str:
    return word.split()[-1].lstrip("-").replace("-", "_").lower()


def text(given: str) -> str:
    if not given or re.search("[\ud800-\udfff]", given):
        raise ArgumentTypeError("must be UTF-8" if given else "the value is empty")
    return given


def text_or_empty(given: str) -> str:
    return given and text(given)


def number(given: str) -> int:
    if not re.fullmatch("-?[0-9]{1,19}", given):
        raise ArgumentTypeError("must be a whole number")
    return int(given)


def count(given: str) -> int:
    if not re.fullmatch("[0-9]{1,9}", given):
        raise ArgumentTypeError("must be a whole number from 0")
    return int(given)


def fraction(given: str) -> float:
    if not re.fullmatch(r"-?[0-9]{0,18}\.?[0-9]{1,18}", given):
        raise ArgumentTypeError("must be a number, such as 0.5")
    return float(given)


def on_or_off(given: str) -> bool:
    if given not in ("on", "off"):
        raise ArgumentTypeError("must be on or off")
    return given == "on"


def size(given: str) -> int:
    """Bytes."""
    try:
        return min(sizes.parse(given), 2**63 - 1)
    except sizes.NotASize as error:
        raise ArgumentTypeError(str(error)) from None


def quota(given: str) -> int:
    """Bytes; 0 is no quota."""
    return 0 if given == "none" else size(given)


def duration(given: str) -> int:
    """Seconds."""
    if not (found := re.fullmatch("([0-9]{1,9})([wdhms])", "0s" if given == "0" else given)):
        raise ArgumentTypeError("needs one of the units s, m, h, d and w, as in 12h")
    return int(found[1]) * SECONDS[found[2]]


def future(given: str) -> str:
    """`02:00` is the next such time in UTC."""
    if not (found := re.fullmatch("([01]?[0-9]|2[0-3]):([0-5][0-9])", given)):
        return text(given)
    now = datetime.now(timezone.utc)
    today = now.replace(hour=int(found[1]), minute=int(found[2]), second=0, microsecond=0)
    return (today + timedelta(days=today <= now)).isoformat()


def past(given: str) -> str:
    """`2h` is two hours ago."""
    if not re.fullmatch("[0-9]{1,4}[wdhms]", given):
        return text(given)
    then = datetime.now(timezone.utc) - timedelta(seconds=duration(given))
    return then.isoformat(timespec="seconds")


def json_value(given: str) -> Any:
    try:
        return json.loads(given)
    except (ValueError, RecursionError) as error:
        raise ArgumentTypeError(f"must be JSON: {error}") from None


def document(path: str) -> str:
    """An empty file is more likely a mistake than meant to remove the document."""
    try:
        return "" if path == "none" else text(read_text(path).strip())
    except CommandError as error:
        raise ArgumentTypeError(error.detail) from None


def condition(given: str) -> tuple[str, str]:
    """A filter of a list, as the API names it."""
    if not (found := re.fullmatch(r"([\w.-]+)([!<>]?=|[<>~])(.*)", text(given))):
        raise ArgumentTypeError("must be like up=false, size>1024 or name~test")
    return f"{found[1]}__{OPERATORS[found[2]]}", found[3]

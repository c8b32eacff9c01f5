"""Checks a body against its Input. Every entry point calls this, and so refuses the same input.

The messages and conversions, such as `"3"` for a number, are those of Django REST framework, which
the original API's clients rely on.
"""

from __future__ import annotations

import ipaddress
import math
import re
from collections.abc import Callable, Container, Iterable, Mapping
from contextlib import suppress
from dataclasses import dataclass, field, replace
from datetime import UTC, datetime
from itertools import islice
from typing import Any, TypeVar
from uuid import UUID

import msgspec

from .fields import Field, fields_of
from .inputs import PADDED, Input, InvalidInput

T = TypeVar("T", bound=Input)
Path = tuple[str, ...]

MOST_UNKNOWN_FIELDS = 100
_BOOLEANS: dict[object, bool] = {
    **dict.fromkeys(("t", "y", "yes", "true", "on", "1", 1), True),
    **dict.fromkeys(("f", "n", "no", "false", "off", "0", 0), False),
}
_EMAIL = re.compile(
    r"(?:[-!#$%&'*+/=?^`{|}~\w]+(?:\.[-!#$%&'*+/=?^`{|}~\w]+)*|\"[ !#-\[\]-~]*\")"
    r"@(?:localhost|(?u:[\w-]+(?:\.[\w-]+)+)|\[[0-9A-Fa-f:.]+\])",
    re.ASCII,
)


def validated(
    kind: type[Input], body: Any, method: str, internal: bool = False, exact: bool = False
) -> dict[str, Any]:
    """The fields that were given, converted to their types. Raises InvalidInput.

    `internal`: the caller is the web process, which may set the fields marked `INTERNAL`.
    `exact`: no string loses its white space. A cluster spec would otherwise never match its objects.
    """
    check = _Check(method, internal, exact)
    values: dict[str, Any] = check.value(Field("object", input=kind), body, ())
    if check.problems:
        raise InvalidInput(check.problems)
    return values


def decoded(kind: type[T], body: Any, method: str = "POST", exact: bool = False) -> T:
    """For cthulhu. Raises InvalidInput."""
    return msgspec.convert(validated(kind, body, method, True, exact), kind)


def unknown_fields(given: Iterable[object], known: Container[object]) -> list[str]:
    """Return the first names that are not known. A reply that named all could be huge."""
    return [*islice((str(name) for name in given if name not in known), MOST_UNKNOWN_FIELDS)]


class _Refused(Exception):
    """Its argument is the message for the value that is being checked."""


@dataclass
class _Check:
    method: str
    internal: bool
    exact: bool
    problems: list[tuple[Path, str, str]] = field(default_factory=list)

    def value(self, of: Field, given: Any, path: Path) -> Any:
        """None if the value is invalid; `problems` then says why."""
        try:
            if given is None:
                _require(of.nullable, "This field may not be null." if path else "No data provided")
                return None
            if of.input:
                return self._object(of.input, given, path)
            if of.item:
                return self._collection(of, of.item, given, path)
            return _SCALARS[of.kind](replace(of, exact=True) if self.exact else of, given)
        except _Refused as error:
            self.problems.append((path, str(error), "invalid"))
        except InvalidInput as error:
            self.problems += [((*path, *at), text, code) for at, text, code in error.problems]
        return None

    def _object(self, kind: type[Input], given: Any, path: Path) -> dict[str, Any]:
        found = type(given).__name__
        _require(
            isinstance(given, Mapping), f"Invalid data. Expected a dictionary, but got {found}."
        )
        known = {each.name: each for each in fields_of(kind) if self.internal or not each.internal}
        before, values = len(self.problems), {}
        self.problems += [
            ((*path, name), f"Not allowed during {self.method}", "not_allowed")
            for name in unknown_fields(given, known)
        ]
        for name, each in known.items():
            if name in given:
                values[name] = self.value(each, given[name], (*path, name))
            elif each.required:
                self.problems.append(((*path, name), f"Required during {self.method}", "required"))
        if len(self.problems) == before:
            msgspec.convert(values, kind).check()
        return values

    def _collection(self, of: Field, item: Field, given: Any, path: Path) -> Any:
        found = f'of items but got type "{type(given).__name__}".'
        if of.kind == "dict":
            _require(isinstance(given, Mapping), f"Expected a dictionary {found}")
            return {str(key): self.value(item, it, (*path, str(key))) for key, it in given.items()}
        _require(isinstance(given, list | tuple), f"Expected a list {found}")
        _require(given or not of.least, "This list may not be empty.")
        _require_length(of, given, "elements")
        return [self.value(item, it, (*path, str(index))) for index, it in enumerate(given)]


def _require(condition: object, message: str) -> None:
    if not condition:
        raise _Refused(message)


def _require_length(of: Field, value: Any, things: str) -> None:
    if of.most is not None and len(value) > of.most:
        raise _Refused(f"Ensure this field has no more than {of.most} {things}.")
    if of.least is not None and len(value) < of.least:
        raise _Refused(f"Ensure this field has at least {of.least} {things}.")


def _string(of: Field, given: Any) -> str:
    if of.choices:
        _require(given in of.choices, f'"{given}" is not a valid choice.')
        return str(given)
    _require(type(given) in (str, int, float), "Not a valid string.")
    value = str(given) if of.exact else str(given).strip()
    if not value:
        _require(of.blank, "This field may not be blank.")
        return ""
    _require(not of.unpadded or value == value.strip(), PADDED)
    _require_length(of, value, "characters")
    _require("\0" not in value, "Null characters are not allowed.")
    _require(not re.search("[\ud800-\udfff]", value), "Surrogate characters are not allowed.")
    if of.pattern and not re.fullmatch(of.pattern, value):
        raise _Refused("This value does not match the required pattern.")
    if of.format is None:
        return value
    convert, message = _FORMATS[of.format]
    with suppress(ValueError, OverflowError):
        if converted := convert(value):
            return str(converted)
    raise _Refused(message)


def _time(text: str) -> str:
    time = datetime.fromisoformat(text)
    return (time.astimezone(UTC) if time.tzinfo else time.replace(tzinfo=UTC)).isoformat()


_FORMATS: dict[str, tuple[Callable[[str], object], str]] = {
    "date-time": (_time, "Must be a time in ISO 8601, such as 2026-01-31T08:00:00Z."),
    "email": (lambda text: _EMAIL.fullmatch(text) and text, "Enter a valid email address."),
    "ip": (ipaddress.ip_address, "Enter a valid IPv4 or IPv6 address."),
    "uuid": (UUID, "Must be a valid UUID."),
}


def _number(of: Field, given: Any) -> float:
    whole, value = of.kind == "integer", math.nan
    with suppress(ValueError, OverflowError):
        if whole and type(given) in (int, str):
            value = int(re.sub(r"\.0*\s*$", "", str(given)))
        elif not whole and type(given) in (int, float, str):
            value = float(given)
    is_valid = isinstance(value, int) or math.isfinite(value)
    _require(is_valid, f"A valid {of.kind} is required.")
    if of.most is not None and value > of.most:
        raise _Refused(f"Ensure this value is less than or equal to {of.most}.")
    if of.least is not None and value < of.least:
        raise _Refused(f"Ensure this value is greater than or equal to {of.least}.")
    return value


def _boolean(of: Field, given: Any) -> bool:
    key = given.lower() if isinstance(given, str) else given
    _require(isinstance(key, str | int | float) and key in _BOOLEANS, "Must be a valid boolean.")
    return _BOOLEANS[key]


def _document(of: Field, given: Any) -> Any:
    _require(isinstance(given, str | dict), "Must be an object, or the text of one")
    return given


def _words(of: Field, given: Any) -> Any:
    words = given if isinstance(given, list) else [given]
    is_valid = words and all(isinstance(word, str) for word in words)
    _require(is_valid, "Must be a string or a list of strings")
    return given


_SCALARS: dict[str, Callable[[Field, Any], Any]] = {
    "any": lambda of, given: given,
    "boolean": _boolean,
    "document": _document,
    "integer": _number,
    "number": _number,
    "string": _string,
    "words": _words,
}

"""Argument validation: the annotation of a function's parameter selects its rule.

`fsid: Uuid` is a `str` for mypy, and is checked by `_uuid` when the function is called.
"""

from __future__ import annotations

import inspect
import re
import uuid
from collections.abc import Callable, Mapping
from typing import Any

from ..protocol.problems import invalid
from .types import TYPES

Uuid = str
Ident = str
OsdId = int
Count = int
Text = str
DaemonName = str
TypeName = str
TypeNames = list[str]
Monitors = str
Address = str
Addresses = list[str]
Device = str
Version = str
Document = str
Light = str
Number = float
Switch = bool
Object = Mapping[str, Any]
Peers = list[list[Any]]

_IDENT = re.compile(r"[A-Za-z0-9][A-Za-z0-9_.-]{0,63}")


def checked(function: Callable[..., Any], arguments: Any) -> dict[str, Any]:
    """Validate the arguments of a function whose first parameter is the host.

    Raises AgentError (`invalid`) that names the field.
    """
    if not isinstance(arguments, Mapping):
        raise invalid("arguments", "must be an object")
    parameters = dict(list(inspect.signature(function).parameters.items())[1:])
    unknown = sorted(set(arguments) - set(parameters))
    if unknown:
        raise invalid(unknown[0], f"is not known; expected {', '.join(parameters)}")
    found = {}
    for name, parameter in parameters.items():
        value = arguments.get(name)
        if value is None:
            if parameter.default is parameter.empty:
                raise invalid(name, "is missing")
            continue
        wrong = RULES[rule_of(parameter)](value)
        if wrong:
            raise invalid(name, f"{wrong}, not {value!r:.80}")
        found[name] = value
    return found


def rule_of(parameter: inspect.Parameter) -> str:
    """The name of the rule for a parameter."""
    return str(parameter.annotation).replace(" | None", "")


def _uuid(value: Any) -> str:
    try:
        right = str(uuid.UUID(value)) == value
    except (ValueError, AttributeError, TypeError):
        right = False
    return "" if right else "must be a UUID in lower case"


def _matches(pattern: str, error: str) -> Callable[[Any], str]:
    rule = re.compile(pattern)
    return lambda value: "" if isinstance(value, str) and rule.fullmatch(value) else error


def _is(kind: type | tuple[type, ...], error: str) -> Callable[[Any], str]:
    def check(value: Any) -> str:
        right = isinstance(value, kind) and (kind is bool or not isinstance(value, bool))
        return "" if right else error

    return check


def _whole(error: str) -> Callable[[Any], str]:
    is_number = _is(int, error)
    return lambda value: is_number(value) or ("" if value >= 0 else error)


def _type_names(value: Any) -> str:
    right = isinstance(value, (list, tuple)) and value and set(value) <= set(TYPES)
    return "" if right else f"must be a list of {', '.join(TYPES)}"


def _addresses(value: Any) -> str:
    right = isinstance(value, (list, tuple)) and not any(map(RULES["Address"], value))
    return "" if right else "must be a list of host names or IP addresses"


def _peers(value: Any) -> str:
    right = isinstance(value, (list, tuple)) and all(
        isinstance(peer, (list, tuple)) and [type(part) for part in peer] == [str, int]
        for peer in value
    )
    return "" if right else "must be a list of [address, port]"


RULES: Mapping[str, Callable[[Any], str]] = {
    "Uuid": _uuid,
    "Ident": _matches(_IDENT.pattern, "must be a name of letters, digits, `.`, `_` and `-`"),
    "OsdId": _whole("must be an OSD id"),
    "Count": _whole("must be a non-negative integer"),
    "Text": _matches(r"[^\x00-\x1f]{0,4096}", "must be a line of text"),
    "Document": _is(str, "must be a string"),
    "DaemonName": _matches(rf"[a-z-]+\.{_IDENT.pattern}", "must be like osd.3"),
    "TypeName": lambda value: "" if value in TYPES else f"must be one of {', '.join(TYPES)}",
    "TypeNames": _type_names,
    "Monitors": _matches(r"[][0-9a-zA-Z:.,/ -]+", "must be as mon_host in ceph.conf"),
    "Address": _matches(r"[0-9A-Za-z:][0-9A-Za-z:._-]*", "must be a host name or an IP address"),
    "Addresses": _addresses,
    "Device": _matches(r"/dev/[^\x00-\x20]+", "must be the path of a device"),
    "Light": lambda value: "" if value in ("ident", "fault") else "must be ident or fault",
    "Number": _is((int, float), "must be a number"),
    "Switch": _is(bool, "must be true or false"),
    "Object": _is(dict, "must be an object"),
    "Peers": _peers,
    "Version": _matches(r"\d+(\.\d+)*", "must be like 18.2.7"),
}

"""The rules for what users ask of images. Each function raises Invalid with the field."""

from __future__ import annotations

import re
from collections.abc import Collection, Mapping
from typing import Any

from calamari_agent.protocol import rbd
from calamari_agent.protocol.rbd import TEMPORARY

from ...errors import Invalid
from .inventory import OURS, QOS

MAX_NAME = 200
"""Bytes. Names of objects begin with it, and an OSD limits those."""
MAX_SIZE = 1 << 50
MAX_KEYS = 32
FEATURES = ("layering", "exclusive-lock", "object-map", "fast-diff", "deep-flatten", "journaling")
"""Those that users choose; librbd sets the others."""
_NEEDS = {"object-map": "exclusive-lock", "journaling": "exclusive-lock", "fast-diff": "object-map"}
QOS_NAMES = tuple(
    f"{direction}{unit}_{what}"
    for direction in ("", "read_", "write_")
    for unit in ("iops", "bps")
    for what in ("limit", "burst")
)
_CONTROL = re.compile(r"[\x00-\x1f\x7f-\x9f\ud800-\udfff\uffff]")


def name(value: Any, field: str = "name") -> str:
    """Of an image, a snapshot or a namespace."""
    if not isinstance(value, str) or not value or value != value.strip():
        raise Invalid("Must be a name that does not begin or end with a space", field=field)
    if _CONTROL.search(value) or "/" in value or "@" in value:
        raise Invalid("Must not contain `/`, `@` or control characters", field=field)
    if len(value.encode()) > MAX_NAME:
        raise Invalid(f"Must have at most {MAX_NAME} bytes", field=field)
    if value.startswith(TEMPORARY) or value in (".", ".."):
        raise Invalid("This name is reserved", field=field)
    return value


def size(value: Any) -> int:
    if type(value) is not int or not 512 <= value <= MAX_SIZE:
        raise Invalid("Must be a number of bytes from 512 to 1 PiB", field="size")
    return value


def object_size(value: Any) -> int:
    if type(value) is not int or value not in [1 << order for order in range(12, 26)]:
        raise Invalid("Must be a power of two from 4 KiB to 32 MiB", field="object_size")
    return value


def features(names: Collection[str]) -> list[str]:
    """Without those that librbd sets, so that a row's list can be sent back."""
    if unknown := [each for each in names if each not in rbd.FEATURES]:
        known = ", ".join(FEATURES)
        raise Invalid(f"There is no feature {unknown[0]!r:.60}: use {known}", field="features")
    for feature, needed in _NEEDS.items():
        if feature in names and needed not in names:
            raise Invalid(f"{feature} needs {needed}", field="features")
    return [each for each in FEATURES if each in names]


def metadata(attributes: Mapping[str, Any]) -> dict[str, str | None]:
    """The keys to set for `metadata` and `qos`; None removes one."""
    given, found = attributes.get("metadata") or {}, {}
    if len(given) > MAX_KEYS:
        raise Invalid(f"At most {MAX_KEYS} keys can be given at once", field="metadata")
    for key, value in given.items():
        for text in (key, "-" if value is None else value):
            if not isinstance(text, str) or not 0 < len(text) <= rbd.MAX_VALUE:
                limit = f"1 to {rbd.MAX_VALUE} characters"
                raise Invalid(f"Keys and values must have {limit}", field="metadata")
        if key.startswith((OURS, QOS)):
            raise Invalid(f"{key} is reserved; limits are set with `qos`", field="metadata")
        if rbd.SECRET.search(key):
            why = "Calamari would store its value with the request"
            raise Invalid(f"{key} looks like a secret, and {why}: use `rbd`", field="metadata")
        found[key] = value
    for key, value in (attributes.get("qos") or {}).items():
        if key not in QOS_NAMES:
            raise Invalid(f"There is no {key!r:.60}: use {', '.join(QOS_NAMES)}", field="qos")
        if value is not None and (type(value) is not int or not 0 <= value < 10**18):
            raise Invalid(f"{key} must be a whole number; 0 means no limit", field="qos")
        found[QOS + key] = None if value is None else str(value)
    return found


def bursts(keys: Mapping[str, str | None]) -> None:
    """librbd ignores both values if a burst is below its limit."""
    for key, burst in keys.items():
        limit = keys.get(key.replace("_burst", "_limit")) or ""
        is_number = key.startswith(QOS) and burst and burst.isdecimal() and limit.isdecimal()
        if is_number and 0 < int(burst or 0) < int(limit):
            raise Invalid(f"{key.removeprefix(QOS)} must not be below its limit", field="qos")

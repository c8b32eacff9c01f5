"""The rules for names, features and metadata of images. Each function raises Invalid with the field."""

from __future__ import annotations

import re
from collections.abc import Collection, Mapping

from calamari_agent.protocol import rbd
from calamari_agent.protocol.rbd import TEMPORARY
from calamari_api.inputs import PADDED
from calamari_api.resources.rbd_image import FEATURES, RbdImageSettings

from ...errors import Invalid
from .inventory import OURS, QOS

MAX_NAME = 200
"""Bytes. Names of objects begin with it, and an OSD limits those."""
MAX_KEYS = 32
_NEEDS = {"object-map": "exclusive-lock", "journaling": "exclusive-lock", "fast-diff": "object-map"}
QOS_NAMES = tuple(
    f"{direction}{unit}_{what}"
    for direction in ("", "read_", "write_")
    for unit in ("iops", "bps")
    for what in ("limit", "burst")
)
_CONTROL = re.compile(r"[\x00-\x1f\x7f-\x9f\ud800-\udfff\uffff]")


def name(value: str, field: str = "name") -> str:
    """Of an image, a snapshot or a namespace."""
    if not value or value != value.strip():
        raise Invalid(PADDED if value else "Must not be empty", field=field)
    if _CONTROL.search(value) or "/" in value or "@" in value:
        raise Invalid("Must not contain `/`, `@` or control characters", field=field)
    if len(value.encode()) > MAX_NAME:
        raise Invalid(f"Must have at most {MAX_NAME} bytes", field=field)
    if value.startswith(TEMPORARY) or value in (".", ".."):
        raise Invalid("This name is reserved", field=field)
    return value


def pool_of_new_name(pool: str, field: str) -> None:
    """Refuse a pool in which `rbd` creates and renames no image, although Ceph allows its name."""
    if "/" in pool or "@" in pool:
        why = f"`rbd` names no image in pool {pool}, because the pool's name contains `/` or `@`"
        raise Invalid(f"{why}. Rename the pool, or use another", field=field)


def features(names: Collection[str]) -> list[str]:
    """Without those that librbd sets, so that a row's list can be sent back."""
    if unknown := [each for each in names if each not in rbd.FEATURES]:
        known = ", ".join(FEATURES)
        raise Invalid(f"There is no feature {unknown[0]!r:.60}: use {known}", field="features")
    for feature, needed in _NEEDS.items():
        if feature in names and needed not in names:
            raise Invalid(f"{feature} needs {needed}", field="features")
    return [each for each in FEATURES if each in names]


def metadata(settings: RbdImageSettings) -> dict[str, str | None]:
    """The keys to set for `metadata` and `qos`; None removes one."""
    given, found = settings.metadata, {}
    if len(given) > MAX_KEYS:
        raise Invalid(f"At most {MAX_KEYS} keys can be given at once", field="metadata")
    for key, value in given.items():
        for text in (key, "-" if value is None else value):
            if not 0 < len(text) <= rbd.MAX_VALUE:
                most = f"1 to {rbd.MAX_VALUE} characters"
                raise Invalid(f"Keys and values must have {most}", field="metadata")
        if key.startswith((OURS, QOS)):
            raise Invalid(f"{key} is reserved; limits are set with `qos`", field="metadata")
        if rbd.SECRET.search(key):
            why = "Calamari would store its value with the request"
            raise Invalid(f"{key} looks like a secret, and {why}: use `rbd`", field="metadata")
        found[key] = value
    for key, limit in settings.qos.items():
        if key not in QOS_NAMES:
            raise Invalid(f"There is no {key!r:.60}: use {', '.join(QOS_NAMES)}", field="qos")
        if limit and limit >= 10**18:
            raise Invalid(f"{key} is too large; 0 means no limit", field="qos")
        found[QOS + key] = None if limit is None else str(limit)
    return found


def bursts(keys: Mapping[str, str | None]) -> None:
    """librbd ignores both values if a burst is below its limit."""
    for key, burst in keys.items():
        limit = keys.get(key.replace("_burst", "_limit")) or ""
        is_number = key.startswith(QOS) and burst and burst.isdecimal() and limit.isdecimal()
        if is_number and 0 < int(burst or 0) < int(limit):
            raise Invalid(f"{key.removeprefix(QOS)} must not be below its limit", field="qos")

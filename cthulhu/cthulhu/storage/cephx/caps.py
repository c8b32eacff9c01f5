"""Checks the caps that a caller gives, as far as all releases of Ceph agree on their syntax."""

from __future__ import annotations

import re
from collections.abc import Mapping

from calamari_agent.protocol.cephx import SERVICES as SERVICES

from ...base.redaction import CEPHX_KEY
from ...errors import Invalid

MAX_LENGTH = 16384
_QUOTED = re.compile(r""""[^"]*"|'[^']*'""")
_GRANT = {
    "mon": r"allow ([rwx]+|\*|all|command|service|profile)|profile[ =]\S+",
    "mgr": r"allow ([rwx]+|\*|all|command|service|module|profile)|profile[ =]\S+",
    "osd": r"allow ([rwx]+|\*|all|class\S*|pool|namespace|object_prefix|tag)|profile[ =]\S+",
    "mds": r"allow$|allow (r|rw[fps]*|\*|all)",
}
"""How a grant begins. The monitors check the rest."""


def merged(before: Mapping[str, str], given: dict[str, str]) -> dict[str, str]:
    """`before` with the services of `given` replaced; an empty cap removes one. Raises Invalid."""
    changes = by_service(given, "caps")
    for service, cap in changes.items():
        if cap and cap != before.get(service):
            _check(service, cap)
    caps = {**dict.fromkeys(SERVICES, ""), **before, **changes}
    if not any(caps.values()):
        raise Invalid("A user needs at least one cap", field="caps")
    return caps


def by_service(given: dict[str, str], field: str) -> dict[str, str]:
    for service in given.keys() - SERVICES:
        raise Invalid(f"{service!r:.40} is not one of {', '.join(SERVICES)}", field=field)
    return given


def present(caps: Mapping[str, str]) -> dict[str, str]:
    return {service: cap for service, cap in caps.items() if cap}


def gained(before: str, after: str) -> list[str]:
    """The grants of `after` that `before` does not plainly include."""
    held = grants_in(before)
    return [new for new in grants_in(after) if not any(_includes(old, new) for old in held)]


def pools_in(osd_cap: str) -> set[str]:
    named = re.findall(rf"\bpool(?:\s*=\s*|\s+)({_QUOTED.pattern}|[^\s,;]+)", osd_cap)
    return {name.strip("\"'") for name in named}


def grants_in(cap: str) -> list[str]:
    found = re.findall(rf"(?:{_QUOTED.pattern}|,(?=\s*\d)|[^,;])+", cap)
    return [" ".join(grant.split()) for grant in found]


def _includes(old: str, new: str) -> bool:
    """`new` has no further permission, and no fewer restrictions."""
    wide, narrow = (re.fullmatch(r"allow ([rwxfps]+)( .*|)", grant) for grant in (old, new))
    if wide and narrow:
        return set(narrow[1]) <= set(wide[1]) and wide[2] in ("", narrow[2])
    if old.startswith("profile rbd") and not old.startswith("profile rbd-"):
        new = new.replace("profile rbd-read-only", "profile rbd", 1)
    is_confined = new.startswith(f"{old} pool=") or (
        "pool=" in old and new.startswith(f"{old} namespace=")
    )
    return old in (new, "allow *", "allow all") or is_confined


def _check(service: str, cap: str) -> None:
    field = f"caps.{service}"
    if len(cap) > MAX_LENGTH or not cap.isprintable():
        raise Invalid(f"Must be one line of at most {MAX_LENGTH} characters", field=field)
    if CEPHX_KEY.search(cap):
        raise Invalid("This contains a cephx key, which is not part of a cap", field=field)
    plain = _QUOTED.sub("_", cap)
    if '"' in plain or "'" in plain:
        raise Invalid("A quotation mark is not closed", field=field)
    # The gids of an MDS cap are separated by commas, too.
    for grant in re.split(r";|,(?!\s*\d)", plain):
        words = " ".join(grant.split())
        if not re.match(rf"({_GRANT[service]})($|[ =])", words):
            example = "allow rw path=/a" if service == "mds" else "allow r, or profile rbd"
            raise Invalid(f"{words!r:.80} is not a {service} cap such as {example}", field=field)

"""Which grants of a cephx user go beyond named pools and paths. In doubt, a grant does."""

from __future__ import annotations

import re

from .caps import grants_in

_ADMINISTERS, _ALL_DATA = "administer the cluster", "reach data beyond named pools and paths"
_NAME = r"""["']?(?!all\b["']?(?: |$))[^\s"'*][^\s*]*(?= |$)"""
"""A value that is no wildcard."""
_CLIENT_PROFILES = "rbd|read-only|crash|fs-client|simple-rados-client(-with-blocklist)?"
_LIMITED = {
    "mon": (
        r"allow r( |$)",
        rf"(allow )?profile[ =]({_CLIENT_PROFILES})( |$)",
        r"allow service[ =](mon|osd|mds|mgr|pg|fs) r( |$)",
        r"""allow command[ =]["']osd bl[ao]cklist["']""",
    ),
    "mgr": (
        r"allow r( |$)",
        r"(allow )?profile[ =](read-only|crash)( |$)",
        rf"(allow )?profile[ =]rbd(-read-only)? .*\b(pool|namespace)[ =]{_NAME}",
    ),
    "osd": (
        # A pool's name is never a pattern
        r".* pool[ =]\S",
        rf".* namespace[ =]{_NAME}",
        rf".* tag \S+ [^\s=]+={_NAME}",
        r"allow class-read object_prefix rbd_children$",
    ),
    "mds": (
        # Without an OSD cap, this shows only the names of files
        r"allow r( |$)",
        rf"allow rw[fps]* .*\bfsname[ =]{_NAME}",
        r"""allow rw[fps]* .*\bpath[ =]["']?/*[^/\s"']""",
    ),
}


def unlimited(service: str, cap: str) -> list[str]:
    """Return the grants that can administer the cluster, or reach data that they do not name."""
    patterns = _LIMITED.get(service, ())
    return [
        grant
        for grant in grants_in(cap)
        if not any(re.match(it, re.sub(" ?= ?", "=", grant)) for it in patterns)
    ]


def power_of(service: str) -> str:
    """Return what an unlimited grant for this service lets a user do."""
    return _ADMINISTERS if service in ("mon", "mgr") else _ALL_DATA

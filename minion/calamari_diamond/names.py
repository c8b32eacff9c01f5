"""Sanitizing the names of series."""

from __future__ import annotations

import re

# Pointers differ in each run of a daemon: every restart would leave a dead series behind.
_POINTER = re.compile(r"[-_.:]*0x[0-9a-fA-F]+")
_FOREIGN = re.compile(r"[^A-Za-z0-9_-]+")
_PATH_FOREIGN = re.compile(r"[^A-Za-z0-9_.-]+")


def component(text: str) -> str:
    """One component of a name: `osd.0` becomes `osd_0`, `objecter-0x7f96` becomes `objecter`."""
    return _FOREIGN.sub("_", _POINTER.sub("", text)) or "_"


def host(fqdn: str) -> str:
    return fqdn.replace(".", "_")


def path(text: str) -> str:
    """A full name, with the characters that carbon cannot handle replaced."""
    return _PATH_FOREIGN.sub("_", text)

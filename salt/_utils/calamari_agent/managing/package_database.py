"""Cached queries of dpkg's or rpm's database, for the host's frequent reports."""

from __future__ import annotations

import json
import os
from collections.abc import Sequence
from contextlib import suppress

from .. import programs
from ..settings import Settings

FILES_BY_PROGRAM = {
    "dpkg-query": ["/var/lib/dpkg/status"],
    "rpm": [
        "/var/lib/rpm/Packages",
        "/var/lib/rpm/rpmdb.sqlite",
        "/usr/lib/sysimage/rpm/rpmdb.sqlite",
    ],
}


def query(settings: Settings, cache_name: str, args: Sequence[str]) -> str:
    """Return the output of `dpkg-query` or `rpm`, which is cached until the database changes.

    Nothing is cached if the database is in an unknown place.
    """
    databases = [path for path in FILES_BY_PROGRAM[args[0]] if os.path.exists(path)]
    mark = [*args, *(os.stat(path).st_mtime_ns for path in databases)]
    cache = settings.make_state_dir() / f"{cache_name}.json"
    with suppress(OSError, ValueError, KeyError):
        cached = json.loads(cache.read_text())
        if cached["mark"] == mark:
            return str(cached["output"])
    output = str(programs.run(args)["out"])
    if databases:
        programs.replace(cache, json.dumps({"mark": mark, "output": output}))
    return output

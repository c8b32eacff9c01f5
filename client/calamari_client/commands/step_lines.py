"""Turns an incident's next step, which is an API call, into a command line."""

from __future__ import annotations

import json
import re
import shlex
from urllib.parse import unquote

from .output import Row

COMMANDS = {
    r'PATCH cluster/[^/]+/osd/(\d+) \{"in": false\}': "osd out",
    r'PATCH cluster/[^/]+/osd/(\d+) \{"in": true\}': "osd in",
    r"POST cluster/[^/]+/daemon/(osd\.\d+)/stop \{\}": "daemon stop",
    r"POST cluster/[^/]+/daemon/(osd\.\d+)/start \{\}": "daemon start",
    r"POST cluster/[^/]+/pg/(\d[^/]*)/command/repair \{\}": "pg repair",
    r"POST host/(\w[^/]*)/enter_maintenance \{\}": "host enter-maintenance",
    r"POST host/(\w[^/]*)/exit_maintenance \{\}": "host exit-maintenance",
}
"""The command for each pattern of method, path and body. The pattern's group is its argument."""


def step_line(step: Row, program: str, cluster: str | None) -> str:
    """Return the command that takes the step, or else the same call with `calamari api`."""
    method, path, body = step["method"], step["path"], step.get("body")
    for pattern, command in COMMANDS.items():
        if found := re.fullmatch(pattern, f"{method} {path} {json.dumps(body)}"):
            choice = ["--cluster", cluster] if cluster else []
            return f"{program} {command} {shlex.join([unquote(found[1]), *choice])}"
    data = [] if body is None else ["--data", json.dumps(body)]
    return shlex.join(["calamari", "api", method, path, *data])

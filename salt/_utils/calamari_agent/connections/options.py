"""Ceph's options and their descriptions, read over the network."""

from __future__ import annotations

import contextlib
import errno
import json
from typing import Any

from .. import programs
from ..mon_client import MonClient
from ..protocol.problems import CommandError, refusal


def of_a_monitor(client: MonClient) -> dict[str, str]:
    """What `config show` on a monitor's admin socket would return. Raises AgentError."""
    try:
        monitor = min(client.json("quorum_status")["quorum_names"])
        shown = client.json("config show-with-defaults", who=f"mon.{monitor}")
        # The manager leaves out the options whose value is empty
        return dict.fromkeys(_names(client), "") | {each["name"]: each["value"] for each in shown}
    except CommandError as error:
        raise refusal(
            "command_failed",
            f"The manager did not report the options of a monitor: {error.message}",
            "Start a manager; it knows the options some seconds after its start",
            errno.EIO,
        ) from error


def descriptions(client: MonClient) -> list[Any]:
    """`config help` of every option. The monitors describe one at a time and log each query, so
    the result is kept until their version changes. Raises CommandError."""
    versions = sorted(client.json("mon versions"))
    kept = client.settings.make_state_dir() / f"config_help.{client.conf.fsid}.json"
    with contextlib.suppress(OSError, ValueError):
        saved = json.loads(kept.read_text())
        if saved["versions"] == versions:
            return list(saved["options"])
    options = [client.json("config help", key=name) for name in _names(client)]
    programs.replace(kept, json.dumps({"versions": versions, "options": options}))
    return options


def _names(client: MonClient) -> list[str]:
    """Without the options of mgr modules, which no daemon has compiled in."""
    return [name for name in client.json("config ls") if "/" not in name]

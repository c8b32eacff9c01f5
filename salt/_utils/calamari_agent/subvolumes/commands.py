"""CephFS subvolumes: the agent's commands. Most name a subvolume or group by `id`."""

from __future__ import annotations

import errno
import fcntl
import time
from collections.abc import Callable
from typing import Any

from ..mon_client import MonClient
from ..own_commands import Arguments, Commands, commands_of
from ..protocol.problems import CommandError
from ..protocol.subvolumes import PREFIX, SubvolumeId
from . import access, changing, reading
from .mgr import require_serving

LOCK_TIMEOUT = 5.0
OnSubvolume = Callable[[MonClient, SubvolumeId, Arguments], Any]
Function = Callable[[MonClient, Arguments], Any]


def _on_subvolume(run: OnSubvolume) -> Function:
    def command(client: MonClient, arguments: Arguments) -> Any:
        place = SubvolumeId.of(arguments["id"])
        require_serving(client, place.filesystem)
        return run(client, place, arguments)

    return command


def _alone(run: OnSubvolume) -> Function:
    """No other request may come between a change and the check that precedes it."""

    def command(client: MonClient, arguments: Arguments) -> Any:
        deadline = time.monotonic() + LOCK_TIMEOUT
        path = client.settings.make_state_dir() / f"subvolumes-{client.conf.fsid}.lock"
        with path.open("w") as lock:
            while time.monotonic() < deadline:
                try:
                    fcntl.flock(lock, fcntl.LOCK_EX | fcntl.LOCK_NB)
                except BlockingIOError:
                    time.sleep(0.02)
                else:
                    return _on_subvolume(run)(client, arguments)
        # The server sends it again
        raise CommandError(errno.ECANCELED, "Another change of a subvolume is running")

    return command


def _contents(client: MonClient, place: SubvolumeId, arguments: Arguments) -> Any:
    found = reading.details_of(client, place)
    return found and {**found, "snapshots": reading.snapshot_names(client, place, found)}


COMMANDS: Commands = commands_of(
    PREFIX,
    {
        "ls": reading.names,
        "details": reading.details,
        "contents": _on_subvolume(_contents),
        "snapshots": _on_subvolume(reading.snapshots),
        "authorized": _on_subvolume(access.authorized),
        "objection": _on_subvolume(access.objection),
        "create_group": _alone(changing.create_group),
        "remove_group": _alone(changing.remove_group),
        "create": _alone(changing.create),
        "clone": _alone(changing.clone),
        "cancel_clone": _alone(changing.cancel_clone),
        "resize": _alone(changing.resize),
        "authorize": _alone(changing.authorize),
        "deauthorize": _alone(changing.deauthorize),
        "remove": _alone(changing.remove),
        "create_snapshot": _alone(changing.create_snapshot),
        "remove_snapshot": _alone(changing.remove_snapshot),
    },
)

"""Running `space_worker.py`, and the OSD caps that it needs."""

from __future__ import annotations

import errno
import json
import signal
from pathlib import Path
from typing import Any

from .. import cap_fixes, programs
from ..connections import tell
from ..containers import image_versions, image_worker, space_worker
from ..mon_client import MonClient, connection_options
from ..own_commands import Arguments
from ..protocol import space
from ..protocol.problems import CommandError, error_text
from ..rbd.many import MAX_OUTPUT, WORKER_PARTS

TO_MEASURE = "profile rbd-read-only"
"""It allows to list and read the objects of all pools."""
OPERATION_TIMEOUT = 10
"""Seconds. An operation on a PG that is not active would wait for ever."""


def list_objects(client: MonClient, arguments: Arguments) -> Any:
    return _run(client, "list_objects", arguments, space.LIST_LIMIT)


def compare_images(client: MonClient, arguments: Arguments) -> Any:
    return _run(client, "compare_images", arguments, space.COMPARE_LIMIT)


def _run(client: MonClient, action: str, arguments: Arguments, limit: int) -> Any:
    """Raises CommandError."""
    if tell.is_turned_away(client, "osd"):
        raise _lacking(client)
    options = {"rados_osd_op_timeout": str(OPERATION_TIMEOUT), "rbd_cache": "false"}
    job = {
        **arguments,
        "action": action,
        "limit": limit,
        "cluster": client.conf.stem,
        "client": client.credentials.client,
        "options": connection_options(client) | options,
    }
    files = client.conf.path, client.credentials.keyring
    parts = *WORKER_PARTS, image_worker, image_versions, space
    argv = client.tools.script(Path(space_worker.__file__), *files, parts=parts)
    done = programs.run(
        argv, json.dumps(job).encode(), limit + 2, dies_with_us=True, most=MAX_OUTPUT
    )
    try:
        code, result = json.loads(done["out"])
    except ValueError:
        is_late = done["status"] in (errno.ETIMEDOUT, -signal.SIGALRM, 128 + signal.SIGALRM)
        cause = f"it took more than {limit} s" if is_late else done["err"].strip()[-300:]
        raise CommandError(errno.EIO, f"The measurement has not answered: {cause}") from None
    if code in (errno.EPERM, errno.EACCES):
        raise _lacking(client)
    if code == errno.ETIMEDOUT:
        raise CommandError(errno.EIO, "Some PGs of the pool do not answer, so it cannot be listed")
    if code:
        raise CommandError(code, error_text(code, result))
    return result


def _lacking(client: MonClient) -> CommandError:
    who = client.credentials.client
    fix = cap_fixes.grant(who, client.conf, {"osd": TO_MEASURE})
    return CommandError(
        errno.EPERM, f"The key of {who} lacks the OSD caps to list a pool's objects (fix: {fix})"
    )

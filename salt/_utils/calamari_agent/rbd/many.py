"""The agent's commands for many mirrored images at once (docs/dev/agent.md)."""

from __future__ import annotations

import errno
import json
from pathlib import Path
from typing import Any

from .. import programs
from ..connections import tell
from ..containers import copy_content, copy_rollback, image_header, image_worker, rados_pool
from ..managing import own_caps
from ..mon_client import MonClient, connection_options
from ..own_commands import Arguments
from ..protocol import rbd_copy_content
from ..protocol.problems import CommandError, error_text
from . import caps, commands

CHANGES = "demote", "promote", "enable", "snapshot"
READ_LIMIT_SECONDS = 100.0
CHANGE_LIMIT_SECONDS = 86400.0
"""A forced promotion rolls back what is half copied, which can take hours."""
MAX_OUTPUT = 64 << 20
NAMED_ERRORS = 3
WORKER_PARTS = rbd_copy_content, rados_pool, image_header, copy_content, copy_rollback


def read(client: MonClient, arguments: Arguments) -> list[Any]:
    """Return `[errno, result]` for each of the `images`."""
    if arguments["action"] not in image_worker.READ_ONLY:
        raise CommandError(errno.EINVAL, f"{arguments['action']} is no action that only reads")
    if arguments["action"] in image_worker.COMPARISONS:
        client.tools.require_may_open_data()
    return _run(client, arguments, READ_LIMIT_SECONDS)


def change(client: MonClient, arguments: Arguments) -> None:
    """Apply the `action` to all `images`, even after one has failed. Raises CommandError."""
    if arguments["action"] not in CHANGES:
        raise CommandError(errno.EINVAL, f"There is no action {arguments['action']}")
    results = _run(client, arguments, CHANGE_LIMIT_SECONDS)
    failures = [
        f"{arguments['images'][at]['name']}: {message or error_text(code, '')}"
        for at, (code, message) in enumerate(results)
        if code
    ]
    if failures:
        summary = f"It has failed for {len(failures)} of {len(results)} images"
        raise CommandError(errno.EIO, f"{summary}. {'; '.join(failures[:NAMED_ERRORS])}")


def _run(client: MonClient, arguments: Arguments, limit: float) -> list[Any]:
    if tell.is_turned_away(client, "osd"):
        raise CommandError.from_problem(errno.EPERM, caps.lacking(client, caps.TO_CHANGE))
    job = {
        "cluster": client.conf.stem,
        "client": client.credentials.client,
        # A time-out of single operations would also end the wait for a lock's owner
        "options": connection_options(client) | {"rados_osd_op_timeout": "0", "rbd_cache": "false"},
        "action": arguments["action"],
        "images": arguments["images"],
    }
    if arguments["action"] in ("clients", "demote"):
        job["images"] = _with_daemons(client, arguments["images"])
    if arguments["action"] == "promote":
        forced = _with_daemons(client, [image for image in job["images"] if image["force"]])
        daemons = {(image["pool"], image["id"]): image["daemons"] for image in forced}
        job["images"] = [
            image | {"daemons": daemons.get((image["pool"], image["id"]), [])}
            for image in job["images"]
        ]
    results = _in_worker(client, job, limit)
    if any(code == errno.EPERM for code, _ in results):
        if not own_caps.obtain(client, caps.TO_CHANGE):
            raise CommandError.from_problem(errno.EPERM, caps.lacking(client, caps.TO_CHANGE))
        results = _in_worker(client, job, limit)
    return results


def _with_daemons(client: MonClient, images: list[dict[str, Any]]) -> list[dict[str, Any]]:
    """Add the rbd-mirror daemons, which keep each primary open."""
    by_namespace = {(image["pool"], image["namespace"]): image for image in images}
    daemons = {
        place: commands.mirror_instances(client, image) for place, image in by_namespace.items()
    }
    return [image | {"daemons": daemons[image["pool"], image["namespace"]]} for image in images]


def _in_worker(client: MonClient, job: Arguments, limit: float) -> list[Any]:
    files = client.conf.path, client.credentials.keyring
    argv = client.tools.script(Path(image_worker.__file__), *files, parts=WORKER_PARTS)
    given = json.dumps(job).encode()
    done = programs.run(argv, given, limit, dies_with_us=True, most=MAX_OUTPUT)
    try:
        results: list[Any] = json.loads(done["out"])
    except ValueError:
        code = done["status"] if 1 < done["status"] < 128 else errno.EIO
        cause = done["err"].strip()[-300:] or f"its program has ended with {done['status']}"
        why = f"librbd has not answered: {cause}"
        raise CommandError(code, error_text(code, why)) from None
    return results

"""Running `rbd` and `rados` as the agent's cephx user."""

from __future__ import annotations

import errno
import os
import re
import select
import subprocess
import tempfile
import time
from collections.abc import Sequence
from typing import IO, Any

from .. import objects, programs
from ..connections import old_client, tell
from ..managing import own_caps
from ..mon_client import MonClient, decoded
from ..protocol.problems import CommandError, error_text
from . import caps

QUERY_LIMIT = 15.0
READ_LIMIT = 60.0
WITHOUT_TRASH = (
    "The image is unchanged. Ceph deletes images through the trash, and cannot create that while "
    "the pool is full. Raise the pool's quota, or else the full ratio with `calamari full-ratio raise`"
)
_NO_ROOM_FOR_TRASH = re.compile(
    rf"failed to add image to trash: \(({errno.ENOSPC}|{errno.EDQUOT})\)"
)
_PROGRESS = re.compile(rb"(\d+)% complete")
_LOG_PREFIX = re.compile(r"^\d{4}-\S+ \S+ +-?\d+ (librbd\S*: )?(0x\w+ \w+: )?")


def _command(client: MonClient, program: str, args: Sequence[str]) -> list[str]:
    """Raises CommandError if the program would wait for OSDs that do not accept the key."""
    if tell.is_turned_away(client, "osd"):
        raise CommandError.from_problem(errno.EPERM, caps.lacking(client, caps.TO_CHANGE))
    quiet = "--log-file=", "--admin-socket="
    return client.tools.command([program, *client.credentials.args(client.conf), *quiet, *args])


def query(client: MonClient, program: str, args: Sequence[str], limit: float = QUERY_LIMIT) -> Any:
    """The decoded output of a short call. Raises CommandError."""
    timeout = f"--rados-osd-op-timeout={objects.TIMEOUT}"
    done = programs.run(_command(client, program, [timeout, *args]), limit=limit, dies_with_us=True)
    if done["status"]:
        raise failure(client, done["status"], done["err"])
    return decoded(done["out"].encode())


def change(
    client: MonClient,
    args: Sequence[str],
    tolerated: Sequence[int] = (),
    limit: float | None = None,
) -> None:
    """Run `rbd`, and report its progress. It ends with this process, or after `limit` seconds.

    Raises CommandError.
    """
    status, errors = _run(client, args, limit)
    if status == errno.EPERM and own_caps.obtain(client, caps.TO_CHANGE):
        status, errors = _run(client, args, limit)
    if status and status not in tolerated:
        raise failure(client, status, errors)


def first_bytes(client: MonClient, image: Sequence[str], count: int) -> bytes:
    """Of an image's data; fewer only if it is smaller. Raises CommandError."""
    try:
        return _first_bytes(client, image, count)
    except CommandError as error:
        if error.code != errno.EPERM or not own_caps.obtain(client, caps.TO_CHANGE):
            raise
    return _first_bytes(client, image, count)


def _first_bytes(client: MonClient, image: Sequence[str], count: int) -> bytes:
    """`rbd export` opens the image read-only, so killing it leaves no watch behind."""
    args = ["export", "--no-progress", "--rbd-concurrent-management-ops=1", *image, "--path=-"]
    with tempfile.TemporaryFile() as log, _start(client, args, subprocess.PIPE, log) as process:
        assert process.stdout
        try:
            if not select.select([process.stdout], [], [], READ_LIMIT)[0]:
                raise CommandError(errno.ETIMEDOUT, f"rbd read nothing within {READ_LIMIT:g} s")
            data: bytes = process.stdout.read(count)
            if len(data) < count and process.wait():
                log.seek(0)
                raise failure(client, process.returncode, log.read().decode(errors="replace"))
            return data
        finally:
            process.kill()


def _start(
    client: MonClient, args: Sequence[str], stdout: int, stderr: int | IO[bytes]
) -> subprocess.Popen[bytes]:
    try:
        return subprocess.Popen(
            _command(client, "rbd", args),
            stdin=subprocess.DEVNULL,
            stdout=stdout,
            stderr=stderr,
            env=programs.environment(),
            preexec_fn=programs.die_with_parent,
        )
    except FileNotFoundError:
        raise CommandError(errno.ENOEXEC, "rbd is not installed on this host") from None


def _run(client: MonClient, args: Sequence[str], limit: float | None) -> tuple[int, str]:
    process = _start(client, args, subprocess.DEVNULL, subprocess.PIPE)
    errors, began = b"", time.monotonic()
    with process:
        assert process.stderr
        while True:
            left = None if limit is None else began + limit - time.monotonic()
            if (left or 0) < 0 or not select.select([process.stderr], [], [], left)[0]:
                process.kill()
                raise CommandError(errno.ETIMEDOUT, f"rbd did not finish within {limit:g} s")
            if not (chunk := os.read(process.stderr.fileno(), 65536)):
                break
            errors = (errors + chunk)[-65536:]
            if percents := _PROGRESS.findall(chunk):
                client.on_progress(int(percents[-1]))
    return process.returncode, errors.decode(errors="replace")


def failure(client: MonClient, status: int, errors: str) -> CommandError:
    """Both programs exit with an errno, or with 1 and its text."""
    if status < 0 or status > 128:  # a signal, on the host or in a container
        return CommandError(errno.EINTR, "The program was killed")
    if _NO_ROOM_FOR_TRASH.search(errors):  # its status is then that of a later step
        return CommandError(errno.ENOSPC, WITHOUT_TRASH)
    named = re.findall(r": \((\d+)\) [A-Z]", errors)
    code = int(named[-1]) if status == 1 and named else status
    if code == errno.EPERM and os.strerror(code) not in errors:  # the status 1, for any reason
        code = errno.EIO
    if os.strerror(errno.EPERM) in errors and "Deferment" not in errors:
        return CommandError.from_problem(errno.EPERM, caps.lacking(client, caps.TO_CHANGE))
    lines = [_LOG_PREFIX.sub("", line).strip() for line in errors.splitlines()]
    told = dict.fromkeys(line for line in lines if line and "% complete" not in line)
    return CommandError(
        code, error_text(code, old_client.explained(client, "; ".join(list(told)[-3:])))
    )

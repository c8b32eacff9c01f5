"""Ceph's own programs, run with argument lists and a time limit, never through a shell."""

from __future__ import annotations

import ctypes
import errno
import json
import os
import shutil
import signal
import subprocess
import tempfile
import time
from collections.abc import Mapping, Sequence
from pathlib import Path
from typing import Any

from .containers import OF_HOST, Tools
from .settings import Settings

LIMIT = 60
_PR_SET_PDEATHSIG = 1
MAX_OUTPUT = 8 * 1024 * 1024
"""Bytes of output that are returned; the rest is cut off, with a note in `err`."""


def run(
    arguments: Sequence[str],
    given: bytes | None = None,
    limit: float = LIMIT,
    dies_with_us: bool = False,
    most: int = MAX_OUTPUT,
    more: Mapping[str, str] | None = None,
    user: tuple[int, int] | None = None,
) -> dict[str, Any]:
    """Run a program for at most `limit` seconds. Returns `{"out", "err", "status"}`; never raises.

    `dies_with_us`: it is killed when this process is; else it goes on alone. Of more than `most`
    bytes of output the rest is cut off. `more` is added to its environment.
    `user`: ids of the user and group as whom it runs.
    """

    def prepare() -> None:
        if user is not None:
            os.setgroups([])
            os.setgid(user[1])
            os.setuid(user[0])
        if dies_with_us:
            die_with_parent()  # last: the kernel forgets it when the user changes

    try:
        done = subprocess.run(
            [str(part) for part in arguments],
            input=given if given is not None else b"",
            capture_output=True,
            timeout=limit,
            env={**environment(), **(more or {})},
            check=False,
            preexec_fn=prepare if dies_with_us or user else None,
        )
    except FileNotFoundError:
        return _failed(errno.ENOENT, f"{arguments[0]} is not installed on this host")
    except subprocess.TimeoutExpired:
        return _failed(errno.ETIMEDOUT, f"{arguments[0]} timed out after {limit:g} s")
    except OSError as error:
        return _failed(error.errno or errno.EIO, f"{arguments[0]}: {error.strerror}")
    err = done.stderr[-MAX_OUTPUT:].decode("utf-8", "replace")
    if len(done.stdout) > most:
        err += f"\nThe output has {len(done.stdout)} bytes; it was cut off after {most}"
    return {
        "out": done.stdout[:most].decode("utf-8", "replace"),
        "err": err,
        "status": done.returncode,
    }


def die_with_parent() -> None:
    """In a program, before it is executed: the kernel kills it when its parent is gone."""
    ctypes.CDLL(None).prctl(_PR_SET_PDEATHSIG, signal.SIGKILL)


def _failed(code: int, message: str) -> dict[str, Any]:
    return {"out": "", "err": message, "status": code}


def environment() -> dict[str, str]:
    """Our environment without `CEPH_*`, which must not depend on how the minion was started."""
    return {key: value for key, value in os.environ.items() if not key.startswith("CEPH_")}


def started_at(pid: int) -> float:
    """When a process was started, in epoch seconds."""
    fields = Path(f"/proc/{pid}/stat").read_text().rpartition(")")[2].split()
    since_boot = int(fields[19]) / os.sysconf("SC_CLK_TCK")
    return time.time() - (time.clock_gettime(time.CLOCK_BOOTTIME) - since_boot)


def crush_text(compiled: bytes, tools: Tools = OF_HOST) -> str | None:
    """A compiled CRUSH map as text (`crushtool -d`), or None when crushtool cannot do it."""
    with tempfile.NamedTemporaryFile(prefix="calamari-crush-") as source:
        source.write(compiled)
        source.flush()
        result = run(tools.command(["crushtool", "-d", Path(source.name)]))
    return result["out"] if result["status"] == 0 else None


def ceph_version(settings: Settings) -> str | None:
    """The version of Ceph installed on this host (`16.2.15`), None without Ceph.

    Cached by the program's modification time, since finding out starts a process.
    """
    for name in ("ceph-mon", "ceph-osd", "ceph-mds", "rados", "ceph"):
        found = shutil.which(name)
        if found:
            break
    else:
        return None
    facts = os.stat(found)
    mark = [found, facts.st_mtime_ns, facts.st_size]
    kept = settings.make_state_dir() / "ceph_version.json"
    try:
        saved = json.loads(kept.read_text())
        if saved["of"] == mark:
            return str(saved["version"])
    except (OSError, ValueError, KeyError, TypeError):
        pass
    fields: list[str] = run([found, "--version"])["out"].split()
    if len(fields) < 3 or fields[:2] != ["ceph", "version"]:
        return None
    replace(kept, json.dumps({"of": mark, "version": fields[2]}))
    return fields[2]


def replace(path: Path, text: str) -> None:
    """Write a small private file atomically."""
    temporary = path.with_name(f".{path.name}.{os.getpid()}")
    descriptor = os.open(temporary, os.O_WRONLY | os.O_CREAT | os.O_TRUNC, 0o600)
    with os.fdopen(descriptor, "w") as target:
        target.write(text)
    os.replace(temporary, path)

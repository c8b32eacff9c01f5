"""The journal of requests: what makes a command to Ceph happen at most once.

One file per request key, `<cachedir>/calamari/requests/<key>.json`. Its states:

    (absent) ──execute()──► started ──the result is written──► finished
        └─forbid(), too late─► forbidden

The step out of "absent" is one `link(2)`, which exactly one caller can win. So a request that was
forbidden while absent was never executed and never will be; one that is "started" by a process
that is gone has an outcome that nobody can know from here (`lost`).
A call that comes later than the moment it carries (`not_after`) is forbidden by itself: it lay in
the socket of a minion that was stopped, and the server may have ended its request since.
Entries are forgotten after seven days.
"""

from __future__ import annotations

import errno
import json
import os
import re
import time
from collections.abc import Callable
from pathlib import Path
from typing import Any

from .settings import Settings

KEEP = 7 * 24 * 3600
_KEY = re.compile(r"^[A-Za-z0-9][A-Za-z0-9._-]{0,127}$")
Entry = dict[str, Any]


class Journal:
    """The journal of this minion."""

    def __init__(self, settings: Settings) -> None:
        self._directory = settings.make_state_dir() / "requests"
        os.makedirs(self._directory, mode=0o700, exist_ok=True)

    def execute(
        self,
        key: str,
        action: Callable[[], Entry],
        refused: Callable[[int, str], Entry],
        not_after: float | None = None,
    ) -> Entry:
        """Run `action` if this key was never used, and keep its result; else return the first's.

        `refused(errno, words)` makes the answer of a request that is forbidden (ECANCELED), that
        still runs after the wait (EINPROGRESS), or whose executor died (EOWNERDEAD). `not_after`:
        epoch seconds of this host's clock after which the key is forbidden unless it was used.
        """
        path = self._path(key)
        self._prune()
        if not_after is not None and time.time() > not_after:
            self._create(path, {"state": "forbidden", "at": time.time()})
        mine = {"state": "started", "at": time.time(), "by": _process(os.getpid())}
        if self._create(path, mine):
            try:
                result = action()
            except BaseException:
                # Lost, although the process lives on where Salt runs its jobs in threads
                self._replace(path, {**mine, "by": {"pid": os.getpid()}})
                raise
            self._replace(path, {**mine, "state": "finished", "result": result})
            return result
        entry = self._settled(path, 60.0)
        if entry["state"] == "finished":
            return dict(entry["result"])
        if entry["state"] == "forbidden":
            return refused(errno.ECANCELED, "This request was cancelled before it was executed")
        if entry["state"] == "lost":
            return refused(
                errno.EOWNERDEAD,
                "This request was started, but its process ended before the result was known",
            )
        return refused(errno.EINPROGRESS, "This request is still being executed")

    def outcome(self, key: str, forbid: bool) -> Entry:
        """`{"state", "result"}` of a key; with `forbid`, an absent one is forbidden for ever."""
        path = self._path(key)
        if forbid:
            self._create(path, {"state": "forbidden", "at": time.time()})
        entry = self._read(path) or {"state": "absent"}
        state = "started" if entry["state"] == "lost" else entry["state"]
        answer: Entry = {"state": state, "result": entry.get("result")}
        if entry["state"] == "lost":
            answer["lost"] = True
        return answer

    def executor(self, key: str) -> int | None:
        """The process that executes this key now; None when none does."""
        entry = self._read(self._path(key))
        return int(entry["by"]["pid"]) if entry and entry["state"] == "started" else None

    def _path(self, key: str) -> Path:
        if not isinstance(key, str) or not _KEY.match(key):
            raise ValueError(f"not a request key: {key!r}")
        return self._directory / f"{key}.json"

    def _create(self, path: Path, entry: Entry) -> bool:
        """Make the entry unless there is one. True for the one caller who made it."""
        temporary = self._write(path, entry)
        try:
            os.link(temporary, path)
        except FileExistsError:
            return False
        finally:
            os.unlink(temporary)
        self._sync_directory()
        return True

    def _replace(self, path: Path, entry: Entry) -> None:
        os.replace(self._write(path, entry), path)
        self._sync_directory()

    def _write(self, path: Path, entry: Entry) -> Path:
        temporary = path.with_name(f".{path.name}.{os.getpid()}.{time.monotonic_ns()}")
        descriptor = os.open(temporary, os.O_WRONLY | os.O_CREAT | os.O_EXCL, 0o600)
        with os.fdopen(descriptor, "w") as target:
            json.dump(entry, target)
            target.flush()
            os.fsync(target.fileno())
        return temporary

    def _sync_directory(self) -> None:
        descriptor = os.open(self._directory, os.O_RDONLY)
        try:
            os.fsync(descriptor)
        finally:
            os.close(descriptor)

    def _read(self, path: Path) -> Entry | None:
        try:
            entry: Entry = json.loads(path.read_text())
        except FileNotFoundError:
            return None
        if entry["state"] == "started" and _process(entry["by"]["pid"]) != entry["by"]:
            entry = json.loads(path.read_text())  # it may have finished between the two looks
            if entry["state"] == "started":
                entry["state"] = "lost"
        return entry

    def _settled(self, path: Path, patience: float) -> Entry:
        """The entry once it is no longer being executed, or what it is after `patience` seconds."""
        deadline = time.monotonic() + patience
        while True:
            entry = self._read(path) or {"state": "lost"}
            if entry["state"] != "started" or time.monotonic() > deadline:
                return entry
            time.sleep(0.05)

    def _prune(self) -> None:
        limit = time.time() - KEEP
        with os.scandir(self._directory) as items:
            for item in items:
                try:
                    if item.stat().st_mtime < limit:
                        os.unlink(item.path)
                except FileNotFoundError:
                    continue


def _process(pid: int) -> Entry:
    """A process told apart from a later one of the same number, by boot and start time."""
    try:
        state, *facts = Path(f"/proc/{pid}/stat").read_text().rpartition(")")[2].split()
        started = facts[18] if state not in ("Z", "X") else ""  # a zombie does nothing any more
        boot = Path("/proc/sys/kernel/random/boot_id").read_text().strip()
    except OSError:
        started, boot = "", ""
    return {"pid": pid, "started": started, "boot": boot}

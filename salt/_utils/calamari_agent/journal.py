"""The journal, which makes commands run at most once.

One file per attempt id (`request_key`), `<cachedir>/calamari/requests/<id>.json`. Its states:

    (absent) ──execute()──► started ──the result is written──► finished
        └─forbid(), too late─► forbidden

Leaving "absent" is one `link(2)`, which exactly one caller wins. So an attempt that was forbidden
while absent never ran and never will; one "started" by a process that is gone has an unknown
outcome (`lost`). A call that arrives after its `not_after` is forbidden automatically: it was
queued for a suspended minion, and the server may have finished its request since. Entries expire
after seven days.
"""

from __future__ import annotations

import contextlib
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
        """Run `action` and store its result; if this id was used before, return the first result.

        `refused(errno, message)` builds the result for an attempt that is forbidden (ECANCELED),
        still running after the wait (EINPROGRESS), or whose process died (EOWNERDEAD). After
        `not_after` (epoch seconds on this host's clock) an unused id is forbidden.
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
        """`{"state", "result"}` of an attempt; `forbid` forbids an absent one permanently."""
        path = self._path(key)
        if forbid:
            self._create(path, {"state": "forbidden", "at": time.time()})
        entry = self._read(path) or {"state": "absent"}
        state = "started" if entry["state"] == "lost" else entry["state"]
        answer: Entry = {"state": state, "result": entry.get("result")}
        if entry["state"] == "lost":
            answer["lost"] = True
        if entry["state"] == "started":
            with contextlib.suppress(OSError, ValueError):
                answer["percent"] = int(path.with_suffix(".percent").read_text())
        return answer

    def report_progress(self, key: str, percent: int) -> None:
        """For `outcome`, while the attempt runs."""
        with contextlib.suppress(OSError):
            self._path(key).with_suffix(".percent").write_text(str(percent))

    def executor(self, key: str) -> int | None:
        """The pid of the process that is running this attempt, if any."""
        entry = self._read(self._path(key))
        return int(entry["by"]["pid"]) if entry and entry["state"] == "started" else None

    def _path(self, key: str) -> Path:
        if not isinstance(key, str) or not _KEY.match(key):
            raise ValueError(f"not a request key: {key!r}")
        return self._directory / f"{key}.json"

    def _create(self, path: Path, entry: Entry) -> bool:
        """Create the entry unless it exists. True for the one caller that created it."""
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
            entry = json.loads(path.read_text())  # it may have finished between the two reads
            if entry["state"] == "started":
                entry["state"] = "lost"
        return entry

    def _settled(self, path: Path, timeout: float) -> Entry:
        """Wait until the entry is no longer running, for at most `timeout` seconds."""
        deadline = time.monotonic() + timeout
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
    """Identify a process by boot id and start time, since pids are reused."""
    try:
        state, *facts = Path(f"/proc/{pid}/stat").read_text().rpartition(")")[2].split()
        started = facts[18] if state not in ("Z", "X") else ""  # a zombie counts as dead
        boot = Path("/proc/sys/kernel/random/boot_id").read_text().strip()
    except OSError:
        started, boot = "", ""
    return {"pid": pid, "started": started, "boot": boot}

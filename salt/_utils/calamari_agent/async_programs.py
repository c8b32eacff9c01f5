"""Long-running programs: started at most once, with streamed output, and cancellable.

A program is journalled under its attempt id like any command (`journal.py`). A separate runner
process owns the journal entry and survives the minion; the program dies with the runner.
In `<cachedir>/calamari/programs/<attempt id>/`:

    active            the runner's pid, until its exit has been reported to the server
    output.<offset>   the program's output from that byte on; at least the last MiB is kept
    done              written last, after the journal has the result

The journal's result has the format of `rados_commands`; `results` holds one `{"status", "ended",
"total"}`: exit status (negative: a signal), why it was terminated (`cancelled`, `time limit`, or
null), and bytes of output.
"""

from __future__ import annotations

import base64
import contextlib
import errno
import json
import os
import selectors
import shutil
import signal
import subprocess
import sys
import time
from collections.abc import Callable, Sequence
from functools import partial
from pathlib import Path
from typing import Any

from .commands import Result, failure, success
from .journal import KEEP, Journal
from .program_output import Output, directory_of
from .programs import die_with_parent, environment
from .protocol.cephx_hiding import KeyFilter
from .settings import Settings

STARTED_WITHIN = 10.0
ENDED_WITHIN = 12.0
KILL_AFTER = 5.0
"""Seconds between SIGTERM and SIGKILL."""
LINGER = 2.0
"""Seconds to keep reading after the program exits, if a child still holds the pipe."""
_RUNNER = (
    "import sys; sys.path.insert(0, sys.argv[1]); "
    "from calamari_agent.async_programs import keep; keep(sys.stdin.read())"
)


def start(
    settings: Settings,
    fsid: str,
    argv: Sequence[str],
    limit: float,
    key: str,
    not_after: float | None,
    secret: str | None = None,
) -> dict[str, Any]:
    """Start a program unless this attempt id was used before; returns `Journal.outcome`.

    Raises ValueError for an invalid id, OSError if no process can be started.
    """
    journal = Journal(settings)
    if journal.outcome(key, forbid=False)["state"] == "absent":
        _prune(settings)
        job = {
            "state_dir": str(settings.state_dir),
            "fsid": fsid,
            "words": [str(word) for word in argv],
            "limit": limit,
            "key": key,
            "secret": secret,
            "not_after": not_after,
        }
        runner = subprocess.Popen(
            [sys.executable, "-c", _RUNNER, str(Path(__file__).resolve().parent.parent)],
            stdin=subprocess.PIPE,
            stdout=subprocess.DEVNULL,
            stderr=subprocess.DEVNULL,
            cwd="/",
            start_new_session=True,
        )
        assert runner.stdin is not None
        runner.stdin.write(json.dumps(job).encode())
        runner.stdin.close()
        deadline = time.monotonic() + STARTED_WITHIN
        while time.monotonic() < deadline and runner.poll() is None:
            if journal.outcome(key, forbid=False)["state"] != "absent":
                break
            time.sleep(0.02)
    return journal.outcome(key, forbid=False)


def end(settings: Settings, key: str) -> dict[str, Any]:
    """Terminate a program (SIGTERM to its group, SIGKILL 5 s later), or forbid its start.

    Returns `Journal.outcome`. Also terminates a running list of commands, whose outcome is then
    `lost`; that does not work if the minion runs its jobs as threads.
    """
    journal = Journal(settings)
    outcome = journal.outcome(key, forbid=True)
    runner = journal.executor(key)
    if runner is None or runner == os.getpid():
        return outcome
    _kill(os.kill, runner, signal.SIGTERM)
    deadline = time.monotonic() + ENDED_WITHIN
    while journal.executor(key) == runner and time.monotonic() < deadline:
        time.sleep(0.05)
    if journal.executor(key) == runner:
        _kill(os.kill, runner, signal.SIGKILL)  # the program dies with it
        time.sleep(0.2)
    return journal.outcome(key, forbid=False)


def output(settings: Settings, key: str, offset: int, most: int) -> dict[str, Any]:
    """`{"offset", "text", "next", "total", "state", "lost"?}`: at most `most` bytes from `offset`
    on, or from the oldest byte that is kept; `next` is the offset that follows. Raises ValueError
    for an invalid attempt id."""
    answer = Journal(settings).outcome(key, forbid=False)
    answer.pop("result")
    kept = Output(directory_of(settings, key))
    begin, data, total = kept.read(offset, most)
    answer |= {"offset": begin, "next": begin + len(data), "total": total}
    if kept.is_encrypted:
        return {**answer, "text": "", "encrypted": base64.b64encode(data).decode()}
    return {**answer, "text": data.decode("utf-8", "replace")}


def keep(text: str) -> None:
    """The runner's main function; `text` is the job as JSON."""
    job = json.loads(text)
    settings = Settings(state_dir=Path(job["state_dir"]))
    runner = _Runner(settings, job)
    signal.signal(signal.SIGTERM, runner.cancel)
    Journal(settings).execute(
        job["key"], runner.run, partial(failure, job["fsid"]), job["not_after"]
    )
    runner.finish()


class _Runner:
    """Runs one program, stores its output, and terminates it on cancellation or timeout."""

    def __init__(self, settings: Settings, job: dict[str, Any]) -> None:
        self._job = job
        self._directory = directory_of(settings, job["key"])
        self._output = Output(self._directory, job.get("secret"))
        self._filter = KeyFilter()
        self._ended: str | None = None
        self._cancelled = False
        self._ran = False

    def cancel(self, *_: Any) -> None:
        self._cancelled = True

    def run(self) -> Result:
        """Run the program and return the result for the journal."""
        self._ran = True
        os.makedirs(self._directory, mode=0o700)
        (self._directory / "active").write_text(str(os.getpid()))
        try:
            program = subprocess.Popen(
                self._job["words"],
                stdin=subprocess.DEVNULL,
                stdout=subprocess.PIPE,
                stderr=subprocess.STDOUT,
                env={**environment(), "PYTHONUNBUFFERED": "1"},
                cwd="/",
                start_new_session=True,
                preexec_fn=die_with_parent,
            )
        except FileNotFoundError:
            message = f"{self._job['words'][0]} is not installed on this host"
            return failure(self._job["fsid"], errno.ENOENT, message)
        with program:
            status = self._follow(program)
        if self._filter.rest:
            self._output.append(self._filter.rest)
        return self._result(status)

    def finish(self) -> None:
        """Signal to `ProgramReports` that the journal has the result."""
        if self._ran:
            (self._directory / "done").touch()

    def _follow(self, program: subprocess.Popen[bytes]) -> int:
        assert program.stdout is not None
        deadline = time.monotonic() + float(self._job["limit"])
        killed_at = last = None
        with selectors.DefaultSelector() as selector:
            selector.register(program.stdout, selectors.EVENT_READ)
            reading = True
            while True:
                now = time.monotonic()
                if self._ended is None and (self._cancelled or now > deadline):
                    self._ended = "cancelled" if self._cancelled else "time limit"
                    killed_at = now
                    _kill(os.killpg, program.pid, signal.SIGTERM)
                elif killed_at is not None and now - killed_at > KILL_AFTER:
                    _kill(os.killpg, program.pid, signal.SIGKILL)
                if program.poll() is not None:
                    last = last or now
                    if not reading or now - last > LINGER:
                        return program.returncode
                if reading and selector.select(0.2):
                    data = os.read(program.stdout.fileno(), 65536)
                    if data:
                        self._output.append(self._filter.feed(data))
                        continue
                    reading = False
                elif not reading:
                    time.sleep(0.05)

    def _result(self, status: int) -> Result:
        outcome = {"status": status, "ended": self._ended, "total": self._output.total}
        if self._ended == "cancelled":
            message = "Cancelled"
        elif self._ended is not None:
            message = f"Timed out after {self._job['limit']:g} s"
        elif status:
            last = self._output.last_line(self._job["words"] if self._job.get("secret") else ())
            message = f"Exit status {status}" + (f": {last}" if last else "")
        else:
            return success(self._job["fsid"], [outcome])
        return failure(self._job["fsid"], 0, message, [outcome])


def _kill(kill: Callable[[int, int], None], pid: int, number: int) -> None:
    with contextlib.suppress(ProcessLookupError):
        kill(pid, number)


def _prune(settings: Settings) -> None:
    """Delete output that is older than the journal's retention."""
    root = settings.make_state_dir() / "programs"
    os.makedirs(root, mode=0o700, exist_ok=True)
    limit = time.time() - KEEP
    for directory in root.iterdir():
        # Not by `done` alone: a runner that was killed, or whose host was reset, has not written it
        with contextlib.suppress(FileNotFoundError):
            if max(it.stat().st_mtime for it in [*directory.iterdir()] or [directory]) < limit:
                shutil.rmtree(directory, ignore_errors=True)

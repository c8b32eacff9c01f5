"""Keeps a host's Ceph daemons running where there is no systemd: one process for all of them.

    supervisor.py HOME [--detach]

`HOME/units/<name>.json` is the desired state: `{"argv", "environment", "sockets", "crashes",
"run"}`. A daemon runs while `run` is a string, and is restarted when that changes. `sockets` is a
directory created for the user `ceph`. With `crashes`, `[limit, seconds]`, a daemon killed by
signals that often in that time stays `failed` until `run` changes or the host reboots.
`HOME/states/<name>.json` is the actual state: `{"state", "run", "pid", "mark", "why"}`, and
`HOME/output/<name>` the daemon's output. The states:

    stopped ─────run is set────► running ──it fails──► waiting ──the backoff ends──► running
       ▲                         │    └──it ends with status 0──► ended
       └──────it has ended────── ending ◄┘ run has changed

SIGHUP makes it reread the units, SIGUSR1 makes it re-execute its file. If it exits, the daemons
keep running and the next supervisor adopts them. Runs on Python 3.6.
"""

import contextlib
import fcntl
import json
import os
import resource
import shutil
import signal
import sys
import time
from typing import Any

FIRST_PAUSE = 1.0
LONGEST_PAUSE = 30.0
STABLE_AFTER = 60.0
"""Seconds of uptime after which the backoff is reset."""
KILL_AFTER = 90.0
"""Seconds between SIGTERM and SIGKILL."""
MAX_OUTPUT = 1024 * 1024
"""Bytes after which, at a start, its earlier output is put aside as `<name>.old`."""
POLL_INTERVAL = 60.0
"""Seconds between two polls when nothing happens."""
SIGNALS = {signal.SIGCHLD, signal.SIGHUP, signal.SIGUSR1}
PATH = "/usr/local/sbin:/usr/local/bin:/usr/sbin:/usr/bin:/sbin:/bin"


def mark_of(pid: int) -> "str | None":
    """Identifies a process although pids are reused; None if it has exited."""
    try:
        with open(f"/proc/{pid}/stat") as file:
            state, *facts = file.read().rpartition(")")[2].split()
        with open("/proc/sys/kernel/random/boot_id") as file:
            boot = file.read().strip()
    except OSError:
        return None
    return None if state in "ZX" else facts[18] + " " + boot


def boot_mark() -> "str | None":
    """Changes when the host boots, even if that is a container."""
    return mark_of(1)


class Daemon:
    """One daemon's desired and actual state. Times are monotonic."""

    def __init__(self, home: str, name: str) -> None:
        self.unit = os.path.join(home, "units", name + ".json")
        self.place = os.path.join(home, "states", name + ".json")
        self.output = os.path.join(home, "output", name)
        self.actual = _read(self.place) or {"state": "stopped", "run": None}
        self.is_child = False
        self.pause = FIRST_PAUSE
        self.crashes = []  # type: list[float]
        self.started = self.due = time.monotonic()

    def poll(self, now: float) -> float:
        """Do what is due. Returns the seconds until the next poll."""
        unit = _read(self.unit) or {"run": None}
        if self.actual["state"] in ("running", "ending"):
            self._poll_process(unit, now)
        if self.actual["state"] not in ("running", "ending"):
            if unit["run"] is None:
                if self.actual["state"] != "stopped":
                    self._set_state("stopped", run=None)
            elif unit["run"] != self.actual["run"] or self._failed_before_boot():
                self.pause, self.crashes = FIRST_PAUSE, []
                self._start(unit, now)
            elif self.actual["state"] == "waiting" and now >= self.due:
                self._start(unit, now)
        if self.actual["state"] in ("running", "ending") and not self.is_child:
            return 1.0  # started by an earlier supervisor: no SIGCHLD reports its exit
        return (
            max(0.1, self.due - now)
            if self.actual["state"] in ("waiting", "ending")
            else POLL_INTERVAL
        )

    def _failed_before_boot(self) -> bool:
        return bool(self.actual["state"] == "failed" and self.actual["boot"] != boot_mark())

    def _poll_process(self, unit: "dict[str, Any]", now: float) -> None:
        status = self._status()
        if status is not None:
            self._has_ended(unit, status, now)
        elif self.actual["state"] == "running" and unit["run"] != self.actual["run"]:
            os.kill(self.actual["pid"], signal.SIGTERM)
            self.due = now + KILL_AFTER
            self._set_state("ending")
        elif self.actual["state"] == "ending" and now >= self.due:
            os.kill(self.actual["pid"], signal.SIGKILL)

    def _status(self) -> "int | None":
        """None while it runs; -1 if its exit status is unknown."""
        try:
            pid, status = os.waitpid(self.actual["pid"], os.WNOHANG)
        except ChildProcessError:
            self.is_child = False
            return None if mark_of(self.actual["pid"]) == self.actual["mark"] else -1
        self.is_child = True
        return status if pid else None

    def _has_ended(self, unit: "dict[str, Any]", status: int, now: float) -> None:
        if self.is_child:
            with contextlib.suppress(ProcessLookupError, PermissionError):
                os.killpg(self.actual["pid"], signal.SIGKILL)  # what it has left behind
        if self.actual["state"] == "ending":
            self._set_state("stopped", run=None, why="")
        elif status == 0:
            self._set_state("ended", why="It exited normally")
        elif self._crashes_too_often(unit, status, now):
            why = (
                f"{_describe_exit(status)}, and is not restarted after {len(self.crashes)} crashes"
            )
            self._set_state("failed", why=why, boot=boot_mark())
        else:
            if now - self.started >= STABLE_AFTER:
                self.pause = FIRST_PAUSE
            self.due = now + self.pause
            # As `backoff.next_delay`, which a standalone program cannot import
            self.pause = min(self.pause * 2, LONGEST_PAUSE)
            self._set_state("waiting", why=_describe_exit(status))

    def _crashes_too_often(self, unit: "dict[str, Any]", status: int, now: float) -> bool:
        limit, seconds = unit.get("crashes") or (0, 0)
        if status == -1 or not os.WIFSIGNALED(status):
            return False
        self.crashes = [at for at in self.crashes if now - at < seconds] + [now]
        return bool(0 < limit <= len(self.crashes))

    def _start(self, unit: "dict[str, Any]", now: float) -> None:
        if os.path.exists(self.output) and os.path.getsize(self.output) > MAX_OUTPUT:
            os.replace(self.output, self.output + ".old")
        pid = os.fork()
        if pid == 0:
            _become(unit, self.output)
        self.started, self.is_child = now, True
        self._set_state("running", run=unit["run"], pid=pid, mark=mark_of(pid))

    def _set_state(self, state: str, **facts: Any) -> None:
        self.actual = dict(self.actual, state=state, **facts)
        with open(self.place + ".new", "w") as file:
            json.dump(self.actual, file)
        os.replace(self.place + ".new", self.place)


def _become(unit: "dict[str, Any]", output: str) -> None:
    """In the child: execute the daemon."""
    try:
        os.setsid()
        log = os.open(output, os.O_WRONLY | os.O_CREAT | os.O_APPEND, 0o600)
        for source, number in ((os.open(os.devnull, os.O_RDONLY), 0), (log, 1), (log, 2)):
            os.dup2(source, number)
        if not os.path.isdir(unit["sockets"]):
            os.makedirs(unit["sockets"], 0o750)
            shutil.chown(unit["sockets"], "ceph", "ceph")
        most = resource.getrlimit(resource.RLIMIT_NOFILE)[1]
        resource.setrlimit(resource.RLIMIT_NOFILE, (most, most))
        signal.pthread_sigmask(signal.SIG_UNBLOCK, SIGNALS)
        os.umask(0o022)
        os.chdir("/")
        environment = dict({"PATH": PATH, "LANG": "C.UTF-8"}, **unit["environment"])
        os.execvpe(unit["argv"][0], unit["argv"], environment)
    except Exception as error:
        os.write(2, f"It could not be started: {error}\n".encode())
    finally:
        os._exit(127)


def _read(path: str) -> Any:
    try:
        with open(path) as file:
            return json.load(file)
    except (OSError, ValueError):
        return None


def _describe_exit(status: int) -> str:
    if status == -1:
        return "It has exited"
    if os.WIFSIGNALED(status):
        return "It was killed by " + signal.Signals(os.WTERMSIG(status)).name
    return f"It exited with status {os.WEXITSTATUS(status)}"


def main(home: str, detach: bool) -> None:
    """It must not stay a descendant of the minion: Salt terminates all of those when it exits."""
    signal.pthread_sigmask(signal.SIG_BLOCK, SIGNALS)
    with open(os.path.join(home, "supervisor.pid"), "a+") as lock:
        try:
            fcntl.flock(lock, fcntl.LOCK_EX | fcntl.LOCK_NB)
        except OSError:
            return  # another supervisor is running
        lock.truncate(0)
        if detach and os.fork():
            os._exit(0)  # the child inherits the lock
        lock.write(f"{os.getpid()}\n")
        lock.flush()
        keep_running(home)


def keep_running(home: str) -> None:
    """Supervise all daemons, forever."""
    daemons = {}  # type: dict[str, Daemon]
    while True:
        names = {name[:-5] for name in os.listdir(home + "/units") if name.endswith(".json")}
        for name in names - set(daemons):
            daemons[name] = Daemon(home, name)
        again = POLL_INTERVAL
        for name, daemon in list(daemons.items()):
            again = min(again, daemon.poll(time.monotonic()))
            if name not in names and daemon.actual["state"] == "stopped":
                del daemons[name]
                with contextlib.suppress(FileNotFoundError):
                    os.unlink(daemon.place)
        found = signal.sigtimedwait(SIGNALS, again)
        if found is not None and found.si_signo == signal.SIGUSR1:
            os.execv(sys.executable, [sys.executable, "-I", "-S", sys.argv[0], home])


if __name__ == "__main__":
    main(sys.argv[1], "--detach" in sys.argv[2:])

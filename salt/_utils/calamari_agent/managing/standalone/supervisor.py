"""Keeps a host's Ceph daemons running where there is no systemd: one process for all of them.

    supervisor.py HOME

`HOME/units/<name>.json` says what is wanted: `{"argv", "environment", "sockets", "crashes", "run"}`. A daemon runs
as long as `run` is a text, and is started anew when that becomes another one. `sockets` is a directory
that the user `ceph` must have. `crashes`, `[limit, seconds]`, has a daemon given up (`failed`) that
signals have ended so often in that time: until another run is wanted, or the host boots.
`HOME/states/<name>.json` tells what is: `{"state", "run", "pid", "mark", "why"}`, and
`HOME/output/<name>` what it said. The states:

    stopped ──a run is wanted──► running ──it fails──► waiting ──the pause is over──► running
       ▲                         │    └──it ends with status 0──► ended
       └──────it has ended────── ending ◄┘ this run is no longer wanted

SIGHUP has it look at once, SIGUSR1 has it become the program that its file holds now. When it ends,
however, the daemons go on, and the next one takes care of them. Python 3.6 is enough.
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
GOOD_LIFE = 60.0
"""Seconds after which a daemon is forgiven its earlier deaths."""
PATIENCE = 90.0
"""Seconds between SIGTERM and SIGKILL."""
MOST_OUTPUT = 1024 * 1024
"""Bytes after which, at a start, its earlier output is put aside as `<name>.old`."""
LOOK = 60.0
"""Seconds between two looks when nothing happens."""
SIGNALS = {signal.SIGCHLD, signal.SIGHUP, signal.SIGUSR1}
PATH = "/usr/local/sbin:/usr/local/bin:/usr/sbin:/usr/bin:/sbin:/bin"


def mark_of(pid: int) -> "str | None":
    """Tells a process from a later one with its number; None: it has ended."""
    try:
        with open(f"/proc/{pid}/stat") as file:
            state, *facts = file.read().rpartition(")")[2].split()
        with open("/proc/sys/kernel/random/boot_id") as file:
            boot = file.read().strip()
    except OSError:
        return None
    return None if state in "ZX" else facts[18] + " " + boot


def boot_mark() -> "str | None":
    """Changes when the host boots, also if that is a container."""
    return mark_of(1)


class Daemon:
    """One daemon, as it is wanted and as it is. Times are monotonic."""

    def __init__(self, home: str, name: str) -> None:
        self.unit = os.path.join(home, "units", name + ".json")
        self.place = os.path.join(home, "states", name + ".json")
        self.output = os.path.join(home, "output", name)
        self.told = _read(self.place) or {"state": "stopped", "run": None}
        self.is_child = False
        self.pause = FIRST_PAUSE
        self.crashes = []  # type: list[float]
        self.started = self.due = time.monotonic()

    def look(self, now: float) -> float:
        """Do what is due. Returns in how many seconds to look again, though no signal comes."""
        unit = _read(self.unit) or {"run": None}
        if self.told["state"] in ("running", "ending"):
            self._look_at_process(unit, now)
        if self.told["state"] not in ("running", "ending"):
            if unit["run"] is None:
                if self.told["state"] != "stopped":
                    self._tell("stopped", run=None)
            elif unit["run"] != self.told["run"] or self._failed_before_boot():
                self.pause, self.crashes = FIRST_PAUSE, []
                self._start(unit, now)
            elif self.told["state"] == "waiting" and now >= self.due:
                self._start(unit, now)
        if self.told["state"] in ("running", "ending") and not self.is_child:
            return 1.0  # no signal tells of its end: an earlier supervisor has started it
        return max(0.1, self.due - now) if self.told["state"] in ("waiting", "ending") else LOOK

    def _failed_before_boot(self) -> bool:
        return bool(self.told["state"] == "failed" and self.told["boot"] != boot_mark())

    def _look_at_process(self, unit: "dict[str, Any]", now: float) -> None:
        status = self._status()
        if status is not None:
            self._has_ended(unit, status, now)
        elif self.told["state"] == "running" and unit["run"] != self.told["run"]:
            os.kill(self.told["pid"], signal.SIGTERM)
            self.due = now + PATIENCE
            self._tell("ending")
        elif self.told["state"] == "ending" and now >= self.due:
            os.kill(self.told["pid"], signal.SIGKILL)

    def _status(self) -> "int | None":
        """None while it runs; -1: nobody knows how it ended."""
        try:
            pid, status = os.waitpid(self.told["pid"], os.WNOHANG)
        except ChildProcessError:
            self.is_child = False
            return None if mark_of(self.told["pid"]) == self.told["mark"] else -1
        self.is_child = True
        return status if pid else None

    def _has_ended(self, unit: "dict[str, Any]", status: int, now: float) -> None:
        if self.is_child:
            with contextlib.suppress(ProcessLookupError, PermissionError):
                os.killpg(self.told["pid"], signal.SIGKILL)  # what it has left behind
        if self.told["state"] == "ending":
            self._tell("stopped", run=None, why="")
        elif status == 0:
            self._tell("ended", why="It ended by itself")
        elif self._crashes_too_often(unit, status, now):
            why = f"{_in_words(status)}, and is given up after {len(self.crashes)} crashes"
            self._tell("failed", why=why, boot=boot_mark())
        else:
            if now - self.started >= GOOD_LIFE:
                self.pause = FIRST_PAUSE
            self.due = now + self.pause
            self.pause = min(self.pause * 2, LONGEST_PAUSE)
            self._tell("waiting", why=_in_words(status))

    def _crashes_too_often(self, unit: "dict[str, Any]", status: int, now: float) -> bool:
        limit, seconds = unit.get("crashes") or (0, 0)
        if status == -1 or not os.WIFSIGNALED(status):
            return False
        self.crashes = [at for at in self.crashes if now - at < seconds] + [now]
        return bool(0 < limit <= len(self.crashes))

    def _start(self, unit: "dict[str, Any]", now: float) -> None:
        if os.path.exists(self.output) and os.path.getsize(self.output) > MOST_OUTPUT:
            os.replace(self.output, self.output + ".old")
        pid = os.fork()
        if pid == 0:
            _become(unit, self.output)
        self.started, self.is_child = now, True
        self._tell("running", run=unit["run"], pid=pid, mark=mark_of(pid))

    def _tell(self, state: str, **facts: Any) -> None:
        self.told = dict(self.told, state=state, **facts)
        with open(self.place + ".new", "w") as file:
            json.dump(self.told, file)
        os.replace(self.place + ".new", self.place)


def _become(unit: "dict[str, Any]", output: str) -> None:
    """In the child: execute the daemon."""
    try:
        os.setsid()
        said = os.open(output, os.O_WRONLY | os.O_CREAT | os.O_APPEND, 0o600)
        for source, number in ((os.open(os.devnull, os.O_RDONLY), 0), (said, 1), (said, 2)):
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


def _in_words(status: int) -> str:
    if status == -1:
        return "It has ended"
    if os.WIFSIGNALED(status):
        return "It was ended by " + signal.Signals(os.WTERMSIG(status)).name
    return f"It ended with status {os.WEXITSTATUS(status)}"


def main(home: str) -> None:
    signal.pthread_sigmask(signal.SIG_BLOCK, SIGNALS)
    with open(os.path.join(home, "supervisor.pid"), "a+") as lock:
        try:
            fcntl.flock(lock, fcntl.LOCK_EX | fcntl.LOCK_NB)
        except OSError:
            return  # another one is at work
        lock.truncate(0)
        lock.write(f"{os.getpid()}\n")
        lock.flush()
        keep_running(home)


def keep_running(home: str) -> None:
    """Look after all daemons, for ever."""
    daemons = {}  # type: dict[str, Daemon]
    while True:
        names = {name[:-5] for name in os.listdir(home + "/units") if name.endswith(".json")}
        for name in names - set(daemons):
            daemons[name] = Daemon(home, name)
        again = LOOK
        for name, daemon in list(daemons.items()):
            again = min(again, daemon.look(time.monotonic()))
            if name not in names and daemon.told["state"] == "stopped":
                del daemons[name]
                with contextlib.suppress(FileNotFoundError):
                    os.unlink(daemon.place)
        found = signal.sigtimedwait(SIGNALS, again)
        if found is not None and found.si_signo == signal.SIGUSR1:
            os.execv(sys.executable, [sys.executable, "-I", "-S", *sys.argv])


if __name__ == "__main__":
    main(sys.argv[1])

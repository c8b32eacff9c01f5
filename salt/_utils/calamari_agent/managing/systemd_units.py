"""Units of systemd, in `/etc/systemd/system`."""

from __future__ import annotations

import errno
import re
from collections.abc import Iterable
from pathlib import Path

from .. import programs
from ..protocol.problems import refusal
from . import files
from .units import CRASH_WINDOW, STOP_LIMIT, STOPPED, Unit, Units, UnitState

TEXT = """\
# Written by Calamari, which replaces it at any time. Changes of yours belong into
# {name}.service.d/*.conf
[Unit]
Description={description}
After={after}
Before={before}
Wants={after} {before}
StartLimitIntervalSec=0

[Service]
{environment}ExecStartPre=/usr/bin/install -d -o ceph -g ceph -m 750 {sockets}
{tmpfs}ExecStart={command}
{crashes}ExecReload=/bin/kill -HUP $MAINPID
Restart=on-failure
RestartSec=10
TimeoutStopSec={stop_timeout}
LimitNOFILE=1048576
LimitNPROC=1048576
TasksMax=infinity
PrivateTmp=true
ProtectHome=true
ProtectSystem=full

[Install]
WantedBy=multi-user.target
"""
NEEDED = ("network-online.target", "local-fs.target", "time-sync.target")
# In the host's mount namespace: the unit has one of its own, where nobody else would see it
MOUNT = (
    *("/usr/bin/nsenter", "--mount=/proc/1/ns/mnt", "/bin/sh", "-c"),
    'mkdir -p "$0" && { mountpoint -q "$0" || mount -t tmpfs -o mode=750 tmpfs "$0"; }',
)
# StartLimitBurst would count every start: an operator's, and those while a disk or the monitors are
# late. systemd keeps the directory, with a file for each crash, until the unit is stopped.
CRASHES = """\
# Gives up after {limit} crashes in {minutes} minutes
RuntimeDirectory=%n
RuntimeDirectoryPreserve=restart
ExecStopPost=-/bin/sh -c 'case $$SERVICE_RESULT in signal|core-dump|oom-kill) \\
  touch %t/%n/$$INVOCATION_ID; \\
  [ $$(find %t/%n -type f -mmin -{minutes} | wc -l) -lt {limit} ] || systemctl stop --no-block %n;; \\
  esac'
"""
FACTS = "Id,ActiveState,SubState,MainPID,Result,ExecMainStatus,UnitFileState"


def text_of(unit: Unit) -> str:
    environment = "".join(
        f"Environment={_quoted(f'{key}={value}')}\n" for key, value in unit.environment.items()
    )
    crashes = CRASHES.format(limit=unit.crash_limit, minutes=CRASH_WINDOW)
    return TEXT.format(
        name=unit.name,
        description=unit.description.replace("%", "%%"),
        environment=environment,
        sockets=_quoted(unit.sockets),
        command=_command(unit.argv),
        after=" ".join(NEEDED + unit.after),
        before=" ".join(unit.before),
        stop_timeout=unit.stop_timeout,
        tmpfs=f"ExecStartPre={_command([*MOUNT, unit.tmpfs])}\n" if unit.tmpfs else "",
        crashes=crashes if unit.crash_limit else "",
    )


def _command(args: Iterable[str]) -> str:
    return " ".join(_quoted(word).replace("$", "$$") for word in args)


def _quoted(word: str) -> str:
    word = word.replace("\\", "\\\\").replace('"', '\\"').replace("%", "%%")
    return word if re.fullmatch(r"[\w@/.,:=+%-]+", word) else f'"{word}"'


def systemctl(*args: str, limit: float = STOP_LIMIT) -> str:
    """The output of `systemctl`. Raises AgentError with its error message."""
    done = programs.run(["systemctl", *args], limit=limit)
    if done["status"]:
        message = done["err"].strip() or f"exit status {done['status']}"
        raise refusal(
            "systemd_refused",
            f"`systemctl {' '.join(args)}` failed: {message}",
            f"See `systemctl status {args[-1]}` and `journalctl -u {args[-1]}` on the host",
            errno.EIO,
        )
    return str(done["out"])


def reset_failed(name: str) -> None:
    """Clear a unit's failure and its count of starts. One that is not loaded has neither."""
    programs.run(["systemctl", "reset-failed", f"{name}.service"])


def show(names: Iterable[str]) -> dict[str, dict[str, str]]:
    """`FACTS` by name, of services by their names or by patterns."""
    shown = systemctl("show", f"--property={FACTS}", *(f"{name}.service" for name in names))
    found = {}
    for block in shown.strip().split("\n\n"):
        facts = dict(line.split("=", 1) for line in block.splitlines() if "=" in line)
        if "Id" in facts:
            found[facts["Id"].rpartition(".")[0]] = facts
    return found


class SystemdUnits(Units):
    """Units are enabled while their daemons should run."""

    kind = "systemd"

    def __init__(self, directory: Path = Path("/etc/systemd/system")) -> None:
        self.directory = directory

    def put(self, unit: Unit) -> None:
        path = self._path(unit.name)
        text = text_of(unit)
        if not path.is_file() or path.read_text() != text:
            files.write(path, text, mode=0o644)
            systemctl("daemon-reload")

    def start(self, name: str) -> None:
        systemctl("enable", "--now", f"{name}.service")

    def restart(self, name: str) -> None:
        systemctl("enable", f"{name}.service")
        systemctl("restart", f"{name}.service", limit=self._stop_limit(name))

    def stop(self, name: str) -> None:
        if self._path(name).exists():
            systemctl("disable", "--now", f"{name}.service", limit=self._stop_limit(name))
            reset_failed(name)  # else one that had failed would never count as stopped

    def remove(self, name: str) -> None:
        files.remove(self._path(name))
        systemctl("daemon-reload")

    def states(self, names: Iterable[str]) -> dict[str, UnitState]:
        units = list(names)
        found = show(units) if units else {}
        return {name: state_of(found[name]) if name in found else STOPPED for name in units}

    def ensure_started(self) -> None:
        """systemd does this itself."""

    def last_log_lines(self, name: str) -> str:
        # Not `-u`, whose last lines are systemd's own: the time that the unit has consumed
        options = ["-n", "20", "-o", "cat", "--no-pager"]
        args = ["journalctl", f"_SYSTEMD_UNIT={name}.service", *options]
        return str(programs.run(args, limit=10)["out"])

    def disable_idle(self, names: Iterable[str]) -> None:
        """Disable those that are enabled but not running. A running one is the administrator's."""
        units = list(names)
        for name, facts in (show(units) if units else {}).items():
            is_idle = facts["ActiveState"] in ("inactive", "failed")
            if facts["UnitFileState"] == "enabled" and is_idle:
                systemctl("disable", f"{name}.service")

    def _stop_limit(self, name: str) -> float:
        found = re.search(r"^TimeoutStopSec=(\d+)", self._path(name).read_text(), re.MULTILINE)
        return int(found[1]) + 30 if found else STOP_LIMIT

    def _path(self, name: str) -> Path:
        return self.directory / f"{name}.service"


def state_of(facts: dict[str, str]) -> UnitState:
    pid = int(facts.get("MainPID") or 0) or None
    if (pid and facts["ActiveState"] != "failed") or facts.get("SubState") == "start-pre":
        return UnitState("running", pid)
    if facts.get("ActiveState") == "inactive" or facts.get("Result") == "success":
        return STOPPED
    status = facts.get("ExecMainStatus", "")
    return UnitState("error", None, f"systemd: {facts.get('Result')}, status {status}")

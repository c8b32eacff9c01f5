"""The service manager interface: systemd, or Calamari's supervisor on hosts without it."""

from __future__ import annotations

import errno
from abc import ABC, abstractmethod
from collections.abc import Iterable, Mapping
from dataclasses import dataclass, field

from ..protocol.problems import refusal

CRASH_WINDOW = 30
"""Minutes in which the crashes of a daemon are counted."""
STOP_LIMIT = 120.0
"""Seconds to wait for a daemon to stop; it is killed after 90."""


@dataclass(frozen=True)
class Unit:
    """A program to be kept running. Names hold the cluster's fsid: `calamari-<fsid>-osd.3`."""

    name: str
    description: str
    argv: tuple[str, ...]
    sockets: str
    """A directory created for the user `ceph` at each start, since a reboot empties /run."""
    environment: Mapping[str, str] = field(default_factory=dict)
    crash_limit: int = 0
    """After this many crashes within `CRASH_WINDOW` it is not restarted; 0: no limit. Only death by
    a signal counts: a daemon whose disk or monitors are late exits with a status."""
    # The rest is for systemd alone
    after: tuple[str, ...] = ()
    """Units that start before it, and stop after it."""
    before: tuple[str, ...] = ()
    stop_timeout: int = 90
    """Seconds between SIGTERM and SIGKILL."""
    tmpfs: str = ""
    """A directory on which a tmpfs is mounted before the start."""


@dataclass(frozen=True)
class UnitState:
    """`state` is running, stopped, or error (it should run but has exited)."""

    state: str
    pid: int | None = None
    why: str = ""


STOPPED = UnitState("stopped")


class Units(ABC):
    """A service manager. Started and stopped daemons stay that way after a reboot."""

    kind = ""

    @abstractmethod
    def put(self, unit: Unit) -> None:
        """Create or update a unit. A running daemon is not affected."""

    @abstractmethod
    def start(self, name: str) -> None:
        """Start it unless it runs."""

    @abstractmethod
    def restart(self, name: str) -> None:
        """Restart it with its current definition. A crash of the agent cannot leave it stopped."""

    @abstractmethod
    def stop(self, name: str) -> None:
        """Stop it and wait for its exit. Raises AgentError (`did_not_stop`)."""

    @abstractmethod
    def remove(self, name: str) -> None:
        """Remove a stopped unit, if it exists."""

    @abstractmethod
    def states(self, names: Iterable[str]) -> dict[str, UnitState]:
        """The state of each unit."""

    @abstractmethod
    def ensure_started(self) -> None:
        """Start the daemons that should be running, for instance after a reboot."""

    @abstractmethod
    def last_log_lines(self, name: str) -> str:
        """The daemon's last lines on stdout and stderr."""


def did_not_stop(name: str) -> Exception:
    """The error for a daemon that survives SIGKILL."""
    return refusal(
        "did_not_stop",
        f"{name} has not stopped within {STOP_LIMIT:g} s, though it was killed",
        "It is blocked on a disk or in the kernel: see `dmesg`; if nothing helps, reboot the host",
        errno.ETIMEDOUT,
    )

"""How daemons are kept running: by systemd, or by a supervisor of our own where there is none."""

from __future__ import annotations

import errno
from abc import ABC, abstractmethod
from collections.abc import Iterable, Mapping
from dataclasses import dataclass, field

from .refusals import refusal

CRASH_WINDOW = 30
"""Minutes in which the crashes of a daemon are counted."""
STOP_LIMIT = 120.0
"""Seconds for a daemon's end: after 90 of them it is killed."""


@dataclass(frozen=True)
class Unit:
    """A program to be kept running. Names hold the cluster's fsid: `calamari-<fsid>-osd.3`."""

    name: str
    description: str
    argv: tuple[str, ...]
    sockets: str
    """A directory that the user `ceph` must find at each start: boots empty /run."""
    environment: Mapping[str, str] = field(default_factory=dict)
    crash_limit: int = 0
    """After so many crashes within `CRASH_WINDOW` it is not restarted; 0: it always is. A crash is an
    end by a signal. An exit status is none: that is how a daemon ends whose disk or monitors are late."""
    # The rest is for systemd alone
    after: tuple[str, ...] = ()
    """Units that start before it, and stop after it."""
    before: tuple[str, ...] = ()
    stop_timeout: int = 90
    """Seconds between SIGTERM and SIGKILL."""
    tmpfs: str = ""
    """A directory that gets one before the start."""


@dataclass(frozen=True)
class UnitState:
    """`state` is running, stopped or error: it should run, and has ended."""

    state: str
    pid: int | None = None
    why: str = ""


STOPPED = UnitState("stopped")


class Units(ABC):
    """One of the two ways. What is started stays so when the host boots, and what is stopped, too."""

    kind = ""

    @abstractmethod
    def put(self, unit: Unit) -> None:
        """Define a unit, or define it anew: a daemon that runs goes on as it was."""

    @abstractmethod
    def start(self, name: str) -> None:
        """Start it unless it runs."""

    @abstractmethod
    def restart(self, name: str) -> None:
        """Start it anew, as it is defined now. Nothing that ends us leaves it stopped."""

    @abstractmethod
    def stop(self, name: str) -> None:
        """Stop it, and return when it has ended. Raises AgentError (`did_not_stop`)."""

    @abstractmethod
    def remove(self, name: str) -> None:
        """Forget a unit that is stopped, or has never been there."""

    @abstractmethod
    def states(self, names: Iterable[str]) -> dict[str, UnitState]:
        """What is, of each of these names."""

    @abstractmethod
    def look_after(self) -> None:
        """Have what should run be started, after a boot, say."""

    @abstractmethod
    def last_words(self, name: str) -> str:
        """The last lines that the daemon wrote to its standard output and errors."""


def did_not_stop(name: str) -> Exception:
    """The refusal of a daemon that survives everything."""
    return refusal(
        "did_not_stop",
        f"{name} has not ended within {STOP_LIMIT:g} s, though it was killed",
        "It waits for a disk or the kernel: see `dmesg`; when nothing helps, restart the host",
        errno.ETIMEDOUT,
    )

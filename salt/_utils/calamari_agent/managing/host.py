"""A managed host: where Ceph's files are on it, and who keeps its daemons running."""

from __future__ import annotations

import dataclasses
import errno
import fcntl
import time
from collections.abc import Iterator
from contextlib import contextmanager
from dataclasses import dataclass, field
from pathlib import Path

from .. import ceph_conf, mon_client
from ..problems import MANAGE, AgentError
from ..settings import Settings
from . import files
from .own_units import OwnUnits
from .refusals import refusal
from .systemd_units import SystemdUnits
from .units import Units

PATIENCE = 300.0
"""Seconds for which a function waits for another one that does the same."""


def manager_of(hostname: str) -> str:
    """The Ceph user that may create daemons, of a host."""
    return f"client.calamari-host.{hostname}"


@dataclass(frozen=True)
class Places:
    """Where things are. `home` is ours, and belongs to root alone."""

    etc: Path = Path("/etc/ceph")
    lib: Path = Path("/var/lib/ceph")
    log: Path = Path("/var/log/ceph")
    run: Path = Path("/var/run/ceph")
    home: Path = Path("/var/lib/calamari-agent")


@dataclass(frozen=True)
class Host:
    """What the functions work on."""

    settings: Settings
    places: Places = field(default_factory=Places)
    units: Units = field(default_factory=lambda: OwnUnits(Places().home))

    @classmethod
    def of(cls, settings: Settings) -> Host:
        """This host. Whether it may be managed is for `require_managed` to say."""
        settings = dataclasses.replace(settings, containers=False)
        places = Places(run=settings.run_dir)
        has_systemd = Path("/run/systemd/system").is_dir()  # as sd_booted(3) knows it
        return cls(settings, places, SystemdUnits() if has_systemd else OwnUnits(places.home))

    @property
    def manager(self) -> str:
        """The Ceph user that creates daemons on this host."""
        return manager_of(self.settings.hostname)

    def require_managed(self) -> None:
        """Raises AgentError (`not_managed`) on a host that only reports."""
        if not self.settings.manage:
            raise refusal(
                "not_managed",
                f"{self.settings.fqdn} only reports: its own settings do not allow Calamari to "
                "manage it",
                MANAGE,
                errno.EPERM,
            )

    @contextmanager
    def alone(self, what: str) -> Iterator[None]:
        """Nobody else works on `what` meanwhile. Raises AgentError (`busy`).

        The kernel lets go of it when this process ends, however that happens.
        """
        directory = files.make_directory(self.settings.make_state_dir() / "locks")
        with (directory / what.replace("/", "-")).open("w") as lock:
            deadline = time.monotonic() + PATIENCE
            while True:
                try:
                    fcntl.flock(lock, fcntl.LOCK_EX | fcntl.LOCK_NB)
                    break
                except OSError:
                    if time.monotonic() > deadline:
                        raise refusal(
                            "busy",
                            f"Something else has been working on {what} for {PATIENCE:g} s",
                            "Wait until it has ended (`ps` on the host shows it), and ask again",
                            errno.EBUSY,
                        ) from None
                time.sleep(0.1)
            yield

    def confs(self) -> list[ceph_conf.ClusterConf]:
        """The clusters that this host knows."""
        return ceph_conf.find(self.settings)[0]

    def conf(self, fsid: str) -> ceph_conf.ClusterConf:
        """The ceph.conf of a cluster. Raises AgentError (`no_access`)."""
        try:
            return ceph_conf.resolve(self.settings, fsid, fsid)
        except AgentError as error:
            raise self._no_access(fsid, error) from error

    def connect(self, fsid: str) -> mon_client.MonClient:
        """An unopened connection with the rights to create daemons. Raises AgentError (`no_access`)."""
        settings = dataclasses.replace(self.settings, client_name=self.manager, keyring=None)
        try:
            return mon_client.connect(settings, self.conf(fsid))
        except AgentError as error:
            raise self._no_access(fsid, error) from error

    def _no_access(self, fsid: str, error: AgentError) -> AgentError:
        if error.problem["code"] == "no_access":
            return error
        return refusal(
            "no_access",
            f"{self.settings.hostname} may not create daemons of cluster {fsid}: {error}",
            f"Add the host to the cluster in Calamari, or put the keyring of {self.manager} or of "
            f"client.admin into {self.places.etc}",
            errno.EACCES,
        )

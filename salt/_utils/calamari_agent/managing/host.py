"""A managed host: its paths, service manager, locks and cluster connections."""

from __future__ import annotations

import dataclasses
import errno
import fcntl
import time
from collections.abc import Iterator
from contextlib import contextmanager
from dataclasses import dataclass, field
from pathlib import Path
from typing import TextIO

from .. import ceph_conf, mon_client
from ..protocol.problems import MANAGE, AgentError, refusal
from ..settings import Settings
from . import files
from .supervised_units import SupervisedUnits
from .systemd_units import SystemdUnits
from .units import Units

LOCK_TIMEOUT = 300.0
"""Seconds to wait for a lock."""


def deploy_user_of(hostname: str) -> str:
    """The cephx user with which a host deploys daemons."""
    return f"client.calamari-host.{hostname}"


@dataclass(frozen=True)
class Places:
    """Directories on the host. `home` is the agent's own, and accessible to root only."""

    etc: Path = Path("/etc/ceph")
    lib: Path = Path("/var/lib/ceph")
    log: Path = Path("/var/log/ceph")
    run: Path = Path("/var/run/ceph")
    home: Path = Path("/var/lib/calamari-agent")
    root: Path = Path("/")
    """Diamond's directories are below it."""


@dataclass(frozen=True)
class Host:
    """The context of every management function."""

    settings: Settings
    places: Places = field(default_factory=Places)
    units: Units = field(default_factory=lambda: SupervisedUnits(Places().home))

    @classmethod
    def of(cls, settings: Settings) -> Host:
        """This host, managed or not; see `require_managed`."""
        settings = dataclasses.replace(settings, containers=False)
        places = Places(run=settings.run_dir)
        has_systemd = Path("/run/systemd/system").is_dir()  # as sd_booted(3) knows it
        return cls(
            settings, places, SystemdUnits() if has_systemd else SupervisedUnits(places.home)
        )

    @property
    def deploy_user(self) -> str:
        """The cephx user that deploys daemons on this host."""
        return deploy_user_of(self.settings.hostname)

    def require_managed(self) -> None:
        """Raises AgentError (`not_managed`) on an unmanaged host."""
        if not self.settings.manage:
            raise refusal(
                "not_managed",
                f"{self.settings.fqdn} is not managed: its minion's configuration does not allow "
                "Calamari to manage it",
                MANAGE,
                errno.EPERM,
            )

    @contextmanager
    def lock(self, what: str, timeout: float | None = None) -> Iterator[TextIO]:
        """Hold an exclusive lock on `what`, and yield its file. The lock lasts as long as any
        process has that file open. Raises AgentError (`busy`)."""
        timeout = timeout or LOCK_TIMEOUT
        directory = files.make_directory(self.settings.make_state_dir() / "locks")
        with (directory / what.replace("/", "-")).open("w") as file:
            deadline = time.monotonic() + timeout
            while True:
                try:
                    fcntl.flock(file, fcntl.LOCK_EX | fcntl.LOCK_NB)
                    break
                except OSError:
                    if time.monotonic() > deadline:
                        raise refusal(
                            "busy",
                            f"Another operation has held the lock on {what} for {timeout:g} s",
                            "Wait until it has finished (`ps` on the host shows it), and try again",
                            errno.EBUSY,
                        ) from None
                time.sleep(0.1)
            yield file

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
        """An unopened connection with caps to deploy daemons. Raises AgentError (`no_access`)."""
        settings = dataclasses.replace(self.settings, client_name=self.deploy_user, keyring=None)
        try:
            return mon_client.connect(settings, self.conf(fsid))
        except AgentError as error:
            raise self._no_access(fsid, error) from error

    def _no_access(self, fsid: str, error: AgentError) -> AgentError:
        if error.problem["code"] == "no_access":
            return error
        return refusal(
            "no_access",
            f"{self.settings.hostname} may not deploy daemons of cluster {fsid}: {error}",
            f"Add the host to the cluster in Calamari, or put the keyring of {self.deploy_user} "
            f"or of client.admin into {self.places.etc}",
            errno.EACCES,
        )

"""Base classes of daemon types (docs/dev/adding-a-daemon-type.md).

The server reads the same declarations, so types must not import anything that only hosts have.
"""

from __future__ import annotations

from collections.abc import Mapping
from typing import TYPE_CHECKING, Any

if TYPE_CHECKING:
    from pathlib import Path

    from .site import Site

CEPH_PORTS = "6800-7568/tcp"
"""Where OSD, mgr and MDS daemons listen: `ms_bind_port_min` to `ms_bind_port_max`."""
SERVES_MOUNTS = {"before": ("remote-fs-pre.target",)}
"""For `unit`: stop the daemon only after the host has unmounted its cluster's file systems."""


def endpoint(address: str, port: int) -> str:
    """`192.0.2.1:80`, `[2001:db8::1]:80`."""
    return f"[{address}]:{port}" if ":" in address else f"{address}:{port}"


class DaemonType:
    """Base of all types. Methods that take a `Site` run on the daemon's host."""

    name = ""
    """As in names of daemons and services: `rbd-mirror`."""
    program = ""
    """The executable. If it is missing, `packages` have to be installed."""
    packages: tuple[str, ...] = ()
    """Debian package names; `packages.py` maps those that differ on Red Hat."""
    packages_of_some: tuple[str, ...] = ()
    """Packages that only some releases have; installed if the repositories have them."""
    needs_service_id = False
    """Whether its services need an id: `mds.home`, but `mgr`."""
    default_count: int | None = 1
    """Daemons per service if the spec gives no count. None: one on each host."""
    shares_hosts = False
    """Whether a `count` above the number of hosts puts several of its daemons on one."""
    port_option = ""
    """The option that gives each further daemon on a host the next port. Without it, a type that
    has `ports` runs once on a host."""
    stateful = False
    """Whether it has local data, which a daemon on another host would lack."""
    keeps_removed = False
    """Whether its data is moved aside, not deleted, on removal."""
    on_disk = False
    """Whether it is created on a disk, and its cephx key and id outlive the daemon."""
    needs_osds = False
    """Whether it needs OSDs in order to start."""
    has_key = True
    """Whether it has its own cephx user."""
    options: Mapping[str, str] = {}
    """Service spec fields that it supports, each with a description."""
    more_ports: tuple[str, ...] = ()
    """Firewall ports besides `ports`: `3260/tcp`, `6800-7568/tcp`."""
    package_units: tuple[str, ...] = ()
    """Units of its packages that would conflict with it if enabled."""
    unit: Mapping[str, Any] = {}
    """Fields of its `Unit` that differ from the defaults: `crash_limit`, `after`, `before`, ..."""

    def ports(self, options: Mapping[str, Any]) -> list[int]:
        """The ports that it listens on, as far as they are known in advance."""
        return []

    def objections(self, options: Mapping[str, Any]) -> dict[str, str]:
        """Validate the options: an error message for each invalid one."""
        return {}

    def entity(self, ident: str) -> str:
        """Its cephx user."""
        return f"{self.name}.{ident}"

    def keyring(self, site: Site) -> Path:
        """The file from which it reads its key."""
        return site.directory / "keyring"

    def caps(self, site: Site) -> dict[str, str]:
        """The caps of its cephx user, by service."""
        return {}

    def prepare(self, site: Site) -> None:
        """Create what it needs besides its keyring, on the host or in Ceph. Runs on each
        redeploy."""

    def command(self, site: Site) -> list[str]:
        """The program with its arguments; it stays in the foreground."""
        raise NotImplementedError

    def environment(self, site: Site) -> dict[str, str]:
        """Variables for the program."""
        return {}

    def tmpfs(self, site: Site) -> str:
        """A directory that needs a tmpfs before each start; empty: none does."""
        return ""

    def is_outdated(self, site: Site) -> bool:
        """Whether the files written by `prepare` of an older agent must be rewritten."""
        return False

    def answers(self, site: Site) -> bool:
        """Whether the running daemon is ready to serve."""
        ports = self.ports(site.daemon.options)
        return all(site.listens(port) for port in ports) if ports else site.has_run_for(2.0)

    def readiness(self, site: Site) -> tuple[bool, str | None]:
        """For reports: whether it is ready, and its version if known. Must be cheap."""
        return True, None

    def leave(self, site: Site) -> None:
        """Before removal: deregister it from the cluster. The caller deletes its cephx user."""

    def clear(self, site: Site) -> None:
        """On removal, after it has stopped: delete its files outside its directory."""

    def hand_over(self, site: Site) -> None:
        """After it has stopped: trigger a failover, if the cluster would keep waiting for it."""


class CephDaemonType(DaemonType):
    """A native Ceph daemon: configured by arguments, and queried through its admin socket."""

    data_option = ""
    """The option that names its directory."""

    def command(self, site: Site) -> list[str]:
        name = self.entity(site.daemon.id)
        args = [self.program, "-f", "--name", name, "--conf", str(site.conf)]
        args += ["--setuser", "ceph", "--setgroup", "ceph"]
        options = {
            "keyring": self.keyring(site),
            "admin-socket": site.socket,
            "log-file": site.logs / f"ceph-{name}.log",
            "crash-dir": site.crashes,
            **({self.data_option: site.directory} if self.data_option else {}),
            **self.arguments(site),
        }
        return args + [f"--{option}={value}" for option, value in options.items()]

    def arguments(self, site: Site) -> dict[str, object]:
        """Additional options, by name."""
        return {"public-addr": site.daemon.address} if site.daemon.address else {}

    def environment(self, site: Site) -> dict[str, str]:
        """As in /etc/default/ceph: with a smaller cache, OSD threads contend for memory."""
        return {"TCMALLOC_MAX_TOTAL_THREAD_CACHE_BYTES": "134217728"}

    def answers(self, site: Site) -> bool:
        return self.readiness(site)[0]

    def readiness(self, site: Site) -> tuple[bool, str | None]:
        result = site.ask("version")
        return result is not None, result and result["version"]

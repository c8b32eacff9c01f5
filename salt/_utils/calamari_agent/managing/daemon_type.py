"""What a type of daemon has to say about itself (docs/adding-a-daemon-type.md).

The server reads the same declarations, so the types import nothing that only hosts have.
"""

from __future__ import annotations

from collections.abc import Mapping
from typing import TYPE_CHECKING, Any

if TYPE_CHECKING:
    from .site import Site

CEPH_PORTS = "6800-7568/tcp"
"""Where OSDs, managers and metadata servers listen: `ms_bind_port_min` to `ms_bind_port_max`."""
SERVES_MOUNTS = {"before": ("remote-fs-pre.target",)}
"""For `unit`: the daemon stops only after the host has unmounted what it has of its own cluster."""


def endpoint(address: str, port: int) -> str:
    """`192.0.2.1:80`, `[2001:db8::1]:80`."""
    return f"[{address}]:{port}" if ":" in address else f"{address}:{port}"


class DaemonType:
    """Base of all types. Methods that take a `Site` run on the daemon's host."""

    name = ""
    """As in names of daemons and services: `rbd-mirror`."""
    program = ""
    """What is executed. Where it is missing, `packages` are."""
    packages: tuple[str, ...] = ()
    """As Debian calls them; `packages.py` knows the names that Red Hat has for some."""
    packages_of_some: tuple[str, ...] = ()
    """Packages that only some releases have; they are installed where the sources have them."""
    needs_service_id = False
    """Whether a service of this type needs a name of its own: `mds.home`, but `mgr`."""
    default_count: int | None = 1
    """How many daemons a service has when nobody says so. None: one on each host."""
    stateful = False
    """Whether it has data that a daemon elsewhere would lack."""
    keeps_removed = False
    """Whether its data is put aside when it is removed."""
    on_disk = False
    """Whether it is made out of a disk, whose key and number outlive the daemon."""
    needs_osds = False
    """Whether it cannot start before there is room for data in the cluster."""
    has_key = True
    """Whether it has a user of its own in Ceph."""
    options: Mapping[str, str] = {}
    """Fields of the service's specification that it understands, each with a sentence."""
    more_ports: tuple[str, ...] = ()
    """What a firewall must let pass besides `ports`: `3260/tcp`, `6800-7568/tcp`."""
    package_units: tuple[str, ...] = ()
    """Services of its packages that would take its place if they were enabled."""
    unit: Mapping[str, Any] = {}
    """Fields of its `Unit` that differ from the defaults: `crash_limit`, `after`, `before`, ..."""

    def ports(self, options: Mapping[str, Any]) -> list[int]:
        """Where it listens, as far as that is known before."""
        return []

    def objections(self, options: Mapping[str, Any]) -> dict[str, str]:
        """Options that it cannot run with, each with the cause and the cure."""
        return {}

    def entity(self, ident: str) -> str:
        """Its user in Ceph."""
        return f"{self.name}.{ident}"

    def caps(self, site: Site) -> dict[str, str]:
        """That user's capabilities, by service."""
        return {}

    def prepare(self, site: Site) -> None:
        """Write what it needs besides its key, in its directory and in the cluster. Done again when it is
        reconfigured."""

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
        """Whether what `prepare` of an older agent wrote has to be written again."""
        return False

    def answers(self, site: Site) -> bool:
        """Whether the daemon, which runs, is ready to serve."""
        ports = self.ports(site.daemon.options)
        return all(site.listens(port) for port in ports) if ports else site.has_run_for(2.0)

    def readiness(self, site: Site) -> tuple[bool, str | None]:
        """For reports: whether it answers, and its version if it tells. Costs little."""
        return True, None

    def leave(self, site: Site) -> None:
        """Before it is removed: take it out of what the cluster keeps about it, its key aside."""

    def clear(self, site: Site) -> None:
        """When it is removed, after it was stopped: remove what it has outside its directory."""

    def hand_over(self, site: Site) -> None:
        """After it was stopped: tell the cluster, where that would go on waiting for it."""


class CephDaemonType(DaemonType):
    """A daemon of Ceph's own: configured by arguments, and asked by its admin socket."""

    data_option = ""
    """The option that names its directory."""

    def command(self, site: Site) -> list[str]:
        name = self.entity(site.daemon.id)
        words = [self.program, "-f", "--name", name, "--conf", str(site.conf)]
        words += ["--setuser", "ceph", "--setgroup", "ceph"]
        options = {
            "keyring": site.directory / "keyring",
            "admin-socket": site.socket,
            "log-file": site.logs / f"ceph-{name}.log",
            "crash-dir": site.crashes,
            **({self.data_option: site.directory} if self.data_option else {}),
            **self.arguments(site),
        }
        return words + [f"--{option}={value}" for option, value in options.items()]

    def arguments(self, site: Site) -> dict[str, object]:
        """Options of its own, by name."""
        return {"public-addr": site.daemon.address} if site.daemon.address else {}

    def environment(self, site: Site) -> dict[str, str]:
        """As /etc/default/ceph has it: with less, OSDs wait for each other's memory."""
        return {"TCMALLOC_MAX_TOTAL_THREAD_CACHE_BYTES": "134217728"}

    def answers(self, site: Site) -> bool:
        return self.readiness(site)[0]

    def readiness(self, site: Site) -> tuple[bool, str | None]:
        told = site.ask("version")
        return told is not None, told and told["version"]

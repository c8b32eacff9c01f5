"""The parameters of a demo cluster, saved in its directory so that it can be reopened."""

from __future__ import annotations

from dataclasses import dataclass, field
from pathlib import Path

import msgspec

from calamari_demo.errors import DemoError

GIB = 1 << 30
SPEC_FILE = "cluster.json"


@dataclass(frozen=True)
class PoolSpec:
    """A replicated pool, created with its application so that Ceph does not warn."""

    name: str
    pg_num: int = 16
    application: str = "rbd"


@dataclass(frozen=True)
class ClusterSpec:
    """Monitors listen from `base_port` on (two ports each), other daemons on `base_port`+100 to
    +480.

    Daemons are spread round-robin over `hosts` simulated hosts. `extra_conf` overrides settings of
    ceph.conf by section. `mgr_modules` are enabled besides the always-on ones. OSD ids begin at
    `first_osd`, after those of a map built offline.
    """

    base_port: int
    mons: int = 3
    osds: int = 3
    hosts: int = 3
    store: str = "memstore"
    osd_size: int = 5 * GIB
    domain: str = "calamari.demo"
    pools: tuple[PoolSpec, ...] = (PoolSpec("rbd"), PoolSpec("data", application="demo"))
    crush_root: str = "default"
    mgr_modules: tuple[str, ...] = ()
    extra_conf: dict[str, dict[str, str]] = field(default_factory=dict)
    first_osd: int = 0

    def __post_init__(self) -> None:
        if self.store not in ("memstore", "bluestore"):
            raise DemoError(f"The store is memstore or bluestore, not {self.store!r}")
        if not 1 <= self.mons <= 7 or self.hosts < 1 or self.osds < 0:
            raise DemoError(
                "A cluster needs 1 to 7 monitors, at least one host, and 0 or more OSDs"
            )

    @property
    def mon_ids(self) -> list[str]:
        return list("abcdefg"[: self.mons])

    @property
    def replicas(self) -> int:
        return max(1, min(3, self.osds))

    @property
    def osd_ids(self) -> range:
        return range(self.first_osd, self.first_osd + self.osds)

    def mon_address(self, index: int) -> str:
        port = self.base_port + 2 * index
        return f"[v2:127.0.0.1:{port},v1:127.0.0.1:{port + 1}]"

    def mon_ports(self) -> list[int]:
        return [self.base_port + offset for offset in range(2 * self.mons)]

    @property
    def daemon_ports(self) -> tuple[int, int]:
        """First and last port of OSDs and mgr."""
        return self.base_port + 100, self.base_port + 480

    def host_index(self, daemon: str) -> int:
        """The index of a daemon's host: round-robin for each daemon type."""
        kind, _, identity = daemon.partition(".")
        if kind == "osd":
            return int(identity) % self.hosts
        first = "x" if kind == "mgr" else "a"
        return (ord(identity) - ord(first)) % self.hosts

    def save(self, directory: Path) -> None:
        (directory / SPEC_FILE).write_bytes(msgspec.json.format(msgspec.json.encode(self)))

    @classmethod
    def load(cls, directory: Path) -> ClusterSpec:
        try:
            return msgspec.json.decode((directory / SPEC_FILE).read_bytes(), type=cls)
        except (OSError, msgspec.MsgspecError) as error:
            raise DemoError(f"{directory} holds no demo cluster: {error}") from error


@dataclass(frozen=True)
class Host:
    """A simulated host: `run_dir` holds its admin sockets, `etc_dir` is its /etc/ceph."""

    name: str
    fqdn: str
    run_dir: Path
    etc_dir: Path

    @property
    def conf(self) -> Path:
        return self.etc_dir / "ceph.conf"

    @property
    def log_dir(self) -> Path:
        """Its /var/log."""
        return self.run_dir.parent / "log"

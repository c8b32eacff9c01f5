"""Manager daemons: one is active, the others are standbys."""

from __future__ import annotations

from typing import TYPE_CHECKING

from .. import standalone
from ..daemon_type import CEPH_PORTS, SERVES_MOUNTS, CephDaemonType

if TYPE_CHECKING:
    from ..site import Site


class Mgr(CephDaemonType):
    name = "mgr"
    program = "ceph-mgr"
    packages = ("ceph-mgr",)
    default_count = 2
    data_option = "mgr-data"
    more_ports = (CEPH_PORTS, "9283/tcp")  # for Prometheus
    unit = SERVES_MOUNTS

    def caps(self, site: Site) -> dict[str, str]:
        return {"mon": "allow profile mgr", "osd": "allow *", "mds": "allow *"}

    def prepare(self, site: Site) -> None:
        site.write("bcrypt.py", standalone.source_of("mgr_bcrypt.py"))

    def is_outdated(self, site: Site) -> bool:
        there = site.directory / "bcrypt.py"
        return not there.is_file() or there.read_bytes() != standalone.source_of("mgr_bcrypt.py")

    def environment(self, site: Site) -> dict[str, str]:
        """Modules run programs such as radosgw-admin without naming a configuration."""
        own = {"PYTHONPATH": str(site.directory), "CEPH_CONF": str(site.conf)}
        return {**super().environment(site), **own}

    def hand_over(self, site: Site) -> None:
        """It exits silently, and the monitors would wait another half minute before a failover."""
        site.client.bytes("mgr fail", who=site.daemon.id)


TYPE = Mgr()

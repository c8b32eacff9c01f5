"""MDS daemons of CephFS."""

from __future__ import annotations

from typing import TYPE_CHECKING

from ..daemon_type import CEPH_PORTS, SERVES_MOUNTS, CephDaemonType

if TYPE_CHECKING:
    from ..site import Site


class Mds(CephDaemonType):
    name = "mds"
    program = "ceph-mds"
    packages = ("ceph-mds",)
    needs_service_id = True
    default_count = 2
    shares_hosts = True
    data_option = "mds-data"
    more_ports = (CEPH_PORTS,)
    unit = SERVES_MOUNTS

    def caps(self, site: Site) -> dict[str, str]:
        return {
            "mon": "allow profile mds",
            "mgr": "allow profile mds",
            "osd": "allow rw tag cephfs *=*",
            "mds": "allow",
        }

    def arguments(self, site: Site) -> dict[str, object]:
        """It prefers the file system that its service is named after."""
        file_system = site.daemon.service.partition(".")[2]
        desired = {"mds-join-fs": file_system} if file_system else {}
        return {**super().arguments(site), **desired}


TYPE = Mds()

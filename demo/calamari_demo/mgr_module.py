"""Sets up the mgr module in the demo. Its hosts are unmanaged, so Calamari cannot install it."""

from __future__ import annotations

from calamari_agent.protocol.hosts import BACKEND_OPTION, MGR_MODULE
from calamari_demo.ceph_cluster import CephCluster
from calamari_demo.errors import CommandFailed, DemoError
from calamari_demo.server import CalamariServer
from calamari_demo.waiting import cpu_meter, wait_while_progressing


def enable(ceph: CephCluster) -> None:
    """Also in a cluster that was created without it. CommandFailed."""
    if MGR_MODULE not in ceph.command("mgr dump")["modules"]:
        ceph.ceph("mgr", "module", "enable", MGR_MODULE, "--force")
    ceph.command("config set", who="mgr", name=BACKEND_OPTION, value=MGR_MODULE, force=True)


def connect(ceph: CephCluster, server: CalamariServer) -> None:
    """At each start: ports may have changed. DemoError."""
    link = server.ctl("mgr-module", "link", "--cluster", ceph.fsid).stdout

    def missing() -> str | None:
        try:
            with ceph.commands() as command:
                command.mgr("calamari connect", inbuf=link.encode())
        except CommandFailed as error:
            return str(error)
        return None

    if why := wait_while_progressing(missing, 60, 0.5, cpu_meter(ceph.directory, ["mgr.x"])):
        raise DemoError(f"The mgr module cannot reach Calamari: {why}")

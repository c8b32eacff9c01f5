"""Server, agent and cluster on a host that has no IPv4 address but its loopback's."""

from __future__ import annotations

import pytest

from calamari_demo import processes
from calamari_demo.rack.switch import BRIDGE, Switch
from tests.fixtures.ceph import NewPath
from tests.fixtures.systemd.guest import guest
from tests.fixtures.systemd.server import Server

pytestmark = [pytest.mark.slow, pytest.mark.rotating, pytest.mark.timeout(3600)]

ADDRESS = "fd5e:ca1a:89::1"
DOCUMENT = """\
name: lab
hosts: [ceph1]
mon: {count: 1}
mgr: {count: 1, module: true}
osds: [{data_devices: {all: true}, method: raw}]
config: {global: {osd_pool_default_size: 1}}
"""


def test_a_document_becomes_a_cluster_whose_managers_reach_the_server(new_path: NewPath) -> None:
    with guest(new_path("six")) as host:
        host.address = ADDRESS
        for words in (
            ("flush", "dev", BRIDGE),
            ("add", f"{ADDRESS}/64", "dev", BRIDGE, "nodad"),
        ):
            processes.run(["nsenter", f"--net={host.network}", "ip", "address", *words])
        host.add_disk()
        host.boot()
        host.shell(
            f"sed -i 's/^{Switch.address}/{ADDRESS}/' /etc/hosts\n"
            "mkdir -p /etc/salt/master.d; echo 'ipv6: true' >/etc/salt/master.d/ipv6.conf"
        )
        server = Server(host)
        server.add_own_host()
        server.ctl("apply", "-f", "-", "--accept-risk", "formats_disks", stdin=DOCUMENT)

        def not_ready() -> str | None:
            declared = server.get("cluster_spec/lab")
            reasons = [each["reason"] for each in declared["conditions"]]
            return None if declared["state"] == "Ready" else str(reasons)

        def not_listed() -> str | None:
            said = host.run("ceph", "orch", "host", "ls", check=False)
            return None if ADDRESS in said.stdout else said.stdout + said.stderr

        host.wait_for(not_ready)
        host.wait_for(not_listed)
        assert f"[{ADDRESS}]:2003" in host.shell("ss -Hltn")

"""A cluster that speaks IPv6 alone, on hosts that Salt reaches by IPv4."""

from __future__ import annotations

import re
from collections.abc import Iterator

import pytest

from tests.fixtures.ceph import NewPath
from tests.fixtures.declared import accepting
from tests.fixtures.deployed import Deployed
from tests.fixtures.rack import own_rack

pytestmark = [pytest.mark.slow, pytest.mark.rotating, pytest.mark.timeout(3600)]

PREFIX = "fd5e:ca1a:88::"
ON_N2 = {"hosts": ["n2"]}
DOCUMENT = {
    "networks": {"public": [f"{PREFIX}/64"]},
    "mon": {"count": 3},
    "mgr": {"placement": ON_N2},
    "config": {"global": {"osd_pool_default_size": 1, "osd_pool_default_pg_num": 8}},
    "osds": [{"placement": ON_N2, "data_devices": {"all": True}}],
    "services": [{"service_type": "rgw", "service_id": "web", "placement": ON_N2}],
}


@pytest.fixture(scope="module")
def cluster(new_path: NewPath) -> Iterator[Deployed]:
    with own_rack(new_path("six"), hosts=3) as managed:
        for name, host in managed.rack.hosts.items():
            host.run("ip", "address", "add", f"{PREFIX}{name[1]}/64", "dev", "eth0", "nodad")
        document = {
            **DOCUMENT,
            "hosts": ["n1", {"hostname": "n2", "addr": managed.rack.hosts["n2"].address}, "n3"],
        }
        # It is refused until the hosts have reported their new addresses
        managed.wait_for(
            lambda: managed.admin.put("cluster_spec/six", accepting(document)).status_code == 201,
            120,
        )
        made = Deployed(managed, "six")
        made.wait_until(
            lambda: made.declared()["state"] == "Ready", lambda: made.declared()["conditions"], 900
        )
        yield made


def test_every_daemon_listens_by_ipv6_alone(cluster: Deployed) -> None:
    def listening() -> list[tuple[str, str]]:
        shown = cluster.hosts["n2"].run("ss", "-Hltnp").stdout
        return re.findall(r' (\S+):\d+ .*"(ceph-\w+|radosgw)"', shown)

    # A manager and a gateway count as running before they serve
    programs = {"ceph-mon", "ceph-mgr", "ceph-osd", "radosgw"}
    cluster.wait_until(lambda: {name for _, name in listening()} == programs, listening)
    assert {address for address, _ in listening()} == {f"[{PREFIX}2]"}


def test_the_gateway_answers_another_host(cluster: Deployed) -> None:
    assert (
        "ListAllMyBuckets" in cluster.hosts["n1"].run("curl", "-gs", f"http://[{PREFIX}2]/").stdout
    )


def test_the_servers_are_shown_with_their_addresses(cluster: Deployed) -> None:
    assert {row["frontend_addr"] for row in cluster.get("server")} == {
        f"{PREFIX}{n}" for n in "123"
    }

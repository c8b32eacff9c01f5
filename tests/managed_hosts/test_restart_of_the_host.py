"""Server and agent under systemd, with the shipped units, on one host with one disk."""

from __future__ import annotations

import stat
from collections.abc import Iterator
from pathlib import Path

import pytest

from tests.fixtures.ceph import NewPath
from tests.fixtures.systemd.guest import Guest, guest
from tests.fixtures.systemd.server import Server

# Each wait has its own limit
pytestmark = [pytest.mark.slow, pytest.mark.blocking, pytest.mark.timeout(3600)]

SERVICES = (
    "salt-master",
    "salt-gateway",
    "calamari-carbon",
    "cthulhu",
    "calamari-web",
    "calamari-minion",
)
DOCUMENT = """\
name: lab
hosts: [ceph1]
mon: {count: 1}
mgr: {count: 1}
osds: [{data_devices: {all: true}, method: raw}]
config: {global: {osd_pool_default_size: 1}}
"""
CONTENT = "written before the restart"


@pytest.fixture
def server(new_path: NewPath) -> Iterator[Server]:
    with guest(new_path("systemd")) as host:
        host.add_disk()
        host.boot()
        made = Server(host)
        made.add_own_host()
        yield made
        print(f"The guest has used {host.cpu_seconds():.0f} s of processor time")


def is_disk(node: Path) -> bool:
    try:
        return stat.S_ISBLK(node.lstat().st_mode)
    except FileNotFoundError:  # Salt's semaphores come and go in /dev/shm
        return False


def not_ready(server: Server) -> str | None:
    declared = server.get("cluster_spec/lab")
    if declared and declared["state"] == "Ready":
        return None
    return str(declared and [(c["type"], c["holds"], c["reason"]) for c in declared["conditions"]])


def no_metrics(server: Server) -> str | None:
    link = server.get(f"server/{server.guest.fqdn}/doctor")["links"][-1]
    return None if (link["name"], link["state"]) == ("metrics", "ok") else link["message"]


def units(host: Guest) -> dict[str, tuple[str, ...]]:
    """State and number of automatic restarts of the services of server, agent and Ceph."""
    names = [*SERVICES, "salt-minion", "calamari-*.service"]
    shown = host.run("systemctl", "show", "--property=Id,ActiveState,NRestarts", *names).stdout
    blocks = (dict(line.split("=") for line in block.split()) for block in shown.split("\n\n"))
    return {facts["Id"]: (facts["ActiveState"], facts["NRestarts"]) for facts in blocks}


def test_a_document_becomes_a_cluster_that_survives_a_restart_of_the_host(server: Server) -> None:
    host = server.guest
    assert [
        f"/dev/{node.name}" for node in host.path("/dev").rglob("*") if is_disk(node)
    ] == host.disks

    server.ctl("apply", "-f", "-", "--accept-risk", "formats_disks", stdin=DOCUMENT)
    host.wait_for(lambda: not_ready(server))
    fsid = server.get("cluster_spec/lab")["fsid"]
    server.create_pool(fsid, "data")
    host.run("rados", "-p", "data", "put", "object", "-", stdin=CONTENT)
    host.wait_for(lambda: no_metrics(server))
    before = units(host)
    assert len(before) == len(SERVICES) + 5, "the agent, Diamond, a monitor, a manager and an OSD"
    assert set(before.values()) == {("active", "0")}, before

    host.shut_down()
    host.boot()

    assert host.run("rados", "-p", "data", "get", "object", "-").stdout == CONTENT
    server.wait_until_it_serves()
    # What the server shows could be what it has stored: a change needs the agent
    server.create_pool(fsid, "later")
    host.wait_for(lambda: not_ready(server))
    assert units(host) == before

"""A cluster of the real cephadm and podman, on a host with no other package of Ceph, joins as
docs/containers.md says."""

from __future__ import annotations

import json
import re
import sys
from collections.abc import Iterator
from pathlib import Path

import pytest

from calamari_demo import processes
from calamari_demo.salt_conf import REPOSITORY
from tests.fixtures.ceph import NewPath

from .guest import HERE, guest, image
from .server import Server

pytestmark = [
    pytest.mark.long,
    pytest.mark.timeout(3600),
    pytest.mark.skipif(
        not Path("/etc/debian_version").exists()
        or not Path("/etc/debian_version").read_text().startswith("12"),
        reason="The container image is made for the cephadm of Debian 12",
    ),
]

# runc and not crun, which must be allowed to raise its limits
HOST = """systemd-sysv dbus udev iproute2 procps curl python3-venv libcairo2 fonts-dejavu-core
    cephadm podman runc catatonit openssh-server chrony
    python3-configobj python3-psutil python3-distro python3-setuptools python3-wheel"""
CONTAINER = "ceph-base ceph-mon ceph-mgr ceph-osd ceph-mgr-cephadm python3-execnet udev procps"
CEPHADM_SHELL = ("cephadm", "--image", "localhost/ceph:debian", "shell", "--")


@pytest.fixture(scope="module")
def server(new_path: NewPath) -> Iterator[Server]:
    with guest(new_path("cephadm"), packages=HOST.split()) as host:
        sources, storage = host.home / "sources", host.home / "containers"
        download = [sys.executable, "-m", "pip", "download", "--no-deps", "--no-build-isolation"]
        processes.run([*download, "-r", HERE / "sources.txt", "-d", sources], timeout=600)
        storage.mkdir()  # podman's overlays cannot lie on the guest's own
        host.nspawn_options += [
            f"--bind={storage}:/var/lib/containers",
            f"--bind-ro={image(*CONTAINER.split())}:/srv/image",
            f"--bind-ro={sources}:/srv/sources",
            "--system-call-filter=@keyring bpf",
        ]
        disk = host.add_disk()
        host.boot()
        host.run("/opt/calamari/tests/systemd/cephadm.sh", host.address, disk, timeout=3000)
        page = (REPOSITORY / "docs/containers.md").read_text()
        commands = re.findall(r"```sh\n(.*?)```", page, re.DOTALL)[0]
        # Without the administrator's key, to which the agent would fall back
        commands += "ceph orch client-keyring rm client.admin"
        host.run(*CEPHADM_SHELL, "sh", "-ec", commands)
        key = host.path("/etc/ceph/ceph.client.calamari.keyring")
        host.wait_for(lambda: None if key.exists() else "cephadm has not written the key", 600)
        host.shell("rm -f /etc/ceph/*admin.keyring /var/lib/ceph/*/config/*admin.keyring")
        made = Server(host)
        made.add_own_host(manage=False)
        yield made


@pytest.fixture(scope="module")
def fsid(server: Server) -> str:
    server.guest.wait_for(lambda: None if server.get("cluster") else "no cluster appears")
    return server.get("cluster")[0]["id"]


def running(server: Server) -> list[str]:
    services = server.get(f"server/{server.guest.fqdn}")["services"]
    return sorted(service["type"] for service in services if service["running"])


def test_the_cluster_appears_with_its_daemons(server: Server, fsid: str) -> None:
    host = server.guest
    assert f"fsid = {fsid}" in host.path("/etc/ceph/ceph.conf").read_text()
    assert host.run("python3", "-c", "import rados", check=False).returncode

    def missing() -> str | None:
        osds = [(osd["up"], osd["server"]) for osd in server.get(f"cluster/{fsid}/osd") or []]
        seen = (running(server), osds)
        return None if seen == (["mgr", "mon", "osd"], [(True, host.fqdn)]) else str(seen)

    host.wait_for(missing)
    assert server.get(f"server/{host.fqdn}")["agent"]["problems"] == []


def test_a_pool_can_be_created(server: Server, fsid: str) -> None:
    server.create_pool(fsid, "data")


def test_programs_come_from_the_monitors_container(server: Server, fsid: str) -> None:
    reply = server.admin.post(f"cluster/{fsid}/cli", {"command": ["orch", "status"]})
    assert reply.status_code == 200, reply
    assert "Backend: cephadm" in reply.json()["out"], reply


def test_graphs_arrive(server: Server, fsid: str) -> None:
    # The guest reaches no package, and is to have no librados
    settings = {"manage_packages": False, "containers": True}
    pillar = json.dumps({"calamari": {"diamond": settings}})
    state = ["state.apply", "calamari.diamond", f"pillar={pillar}"]
    server.guest.run("salt-call", "-c", "/etc/calamari-apply", *state)
    names = [
        f"ceph.cluster.{fsid}.df.total_bytes",
        f"ceph.cluster.{fsid}.osd.0.osd.stat_bytes",
        f"ceph.cluster.{fsid}.mon.ceph1.daemon.up",
        "servers.ceph1_example_com.memory.MemTotal",
    ]

    def has_points(name: str) -> bool:
        found = server.get(f"/graphite/render?format=json&from=-20min&target={name}") or []
        return any(value for series in found for value, _ in series["datapoints"])

    server.guest.wait_for(
        lambda: ", ".join(name for name in names if not has_points(name)) or None, 300
    )


def test_the_agent_follows_the_monitor_into_a_new_container(server: Server, fsid: str) -> None:
    server.guest.run("systemctl", "restart", f"ceph-{fsid}@mon.ceph1")
    server.create_pool(fsid, "later")

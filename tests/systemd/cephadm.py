"""Guests in which the real cephadm 20 runs a cluster with podman, and which have no librados."""

from __future__ import annotations

import json
from collections.abc import Iterator
from concurrent.futures import ThreadPoolExecutor
from contextlib import contextmanager
from pathlib import Path

import pytest

from calamari_demo import processes
from calamari_demo.rack.switch import BRIDGE, NETWORK

from .guest import HERE, Guest, guest

# runc and not crun, which must be allowed to raise its limits. The package cephadm brings what cephadm
# needs on a host; cephadm-host.sh replaces its program.
HOST = """systemd-sysv dbus udev iproute2 procps curl python3-venv libcairo2 fonts-dejavu-core
    cephadm podman runc catatonit openssh-server chrony
    python3-configobj python3-psutil python3-distro python3-setuptools python3-wheel"""
KEYRING = "/root/admin.keyring"
"""A copy of the administrator's key where no agent looks."""
SCRIPTS = "/opt/calamari/tests/systemd"
MARKS = [
    pytest.mark.long,
    pytest.mark.timeout(3600),
    pytest.mark.skipif(
        not Path("/etc/debian_version").exists()
        or not Path("/etc/debian_version").read_text().startswith("12"),
        reason="The guest is set up for the podman of Debian 12",
    ),
]


@contextmanager
def cephadm_host(home: Path) -> Iterator[Guest]:
    """One host with an OSD, the pool rbd, the file system shared, an RGW on port 8080 and the NFS cluster
    share. cephadm may still be deploying these services."""
    with guest(home, packages=HOST.split()) as host:
        _prepare(host, disks=1)
        _bootstrap(host)
        cephadm_shell(
            host,
            f"""{_idle_osd_service(host)}
            {_add_osd(host, 0)}
            ceph osd pool create rbd
            rbd pool init rbd
            ceph fs volume create shared --placement=1
            ceph orch apply rgw s3 --placement=1 --port=8080
            ceph nfs cluster create share 1""",
        )
        yield host


@contextmanager
def two_cephadm_hosts(home: Path) -> Iterator[tuple[Guest, Guest]]:
    """ceph1 has the monitor, a manager and osd.0. ceph2 has a manager, osd.1, osd.2 and an empty disk.
    The pool rbd has a copy on each host, and serves I/O with one of them."""
    address = f"{NETWORK}.2"
    with (
        guest(home / "ceph1", packages=HOST.split()) as first,
        guest(
            home / "ceph2",
            fqdn="ceph2.example.com",
            packages=HOST.split(),
            network=(_namespace_beside(first, address), address),
        ) as second,
    ):
        with ThreadPoolExecutor(1) as thread:
            prepared = thread.submit(_prepare, second, disks=3)
            _prepare(first, disks=1)
            _bootstrap(first)
            prepared.result()
        key = first.path("/etc/ceph/ceph.pub").read_text()
        second.shell("install -D -m 600 /dev/stdin /root/.ssh/authorized_keys", key)
        cephadm_shell(
            first,
            f"""ceph orch apply mon --placement={first.name}
            ceph config set global osd_pool_default_size 2
            ceph orch host add {second.name} {second.address}
            {_idle_osd_service(first)}
            {_add_osd(first, 0)}
            {_add_osd(second, 0)}
            {_add_osd(second, 1)}
            ceph osd pool create rbd 16
            ceph osd pool application enable rbd rbd""",
        )
        yield first, second


def cephadm_shell(host: Guest, script: str) -> str:
    """The output of commands in `cephadm shell`, which stop at the first error."""
    words = ["cephadm", "shell", "--keyring", KEYRING, "--", "bash", "-ec", script]
    return host.run(*words, timeout=3000).stdout


def _prepare(host: Guest, disks: int) -> None:
    image = processes.run([HERE / "ceph-image.sh"], timeout=1800).stdout.strip()
    storage = host.home / "containers"
    storage.mkdir()  # podman's overlays cannot lie on the guest's own
    host.nspawn_options += [
        f"--bind={storage}:/var/lib/containers",
        f"--bind-ro={image}:/srv/image",
        "--system-call-filter=@keyring bpf",
    ]
    for _ in range(disks):
        host.add_disk()
    host.boot()
    host.run(f"{SCRIPTS}/cephadm-host.sh", *host.disks, timeout=3000)


def _bootstrap(host: Guest) -> None:
    host.run(f"{SCRIPTS}/cephadm.sh", host.address, timeout=3000)
    host.run("cp", "/etc/ceph/ceph.client.admin.keyring", KEYRING)


def _idle_osd_service(host: Guest) -> str:
    """A command that stores a service that takes no disk. Otherwise cephadm stores one with the first
    OSD, and keeps trying LVM on its disk."""
    spec = {
        "service_type": "osd",
        "service_id": "default",
        "placement": {"hosts": [host.name]},
        "spec": {"data_devices": {"model": "none"}},
    }
    return f"echo '{json.dumps(spec)}' | ceph orch apply -i -"


def _add_osd(host: Guest, disk: int) -> str:
    """A command for a raw OSD, since the guests have no device-mapper."""
    return f"ceph orch daemon add osd {host.name}:{host.disks[disk]} raw"


def _namespace_beside(host: Guest, address: str) -> str:
    """The path of a new network namespace, whose only link leads to the bridge in that of `host`."""
    log = host.home / "neighbour.log"
    holder = processes.spawn(host.home, "neighbour", ["unshare", "--net", "sleep", "inf"], log=log)
    assert processes.wait_until(
        lambda: Path(f"/proc/{holder.pid}/comm").read_text() == "sleep\n", 60, 0.01
    )
    namespace = f"/proc/{holder.pid}/ns/net"
    for where, commands in {
        host.network: f"""link add neighbour type veth peer name eth0 netns {holder.pid}
            link set neighbour master {BRIDGE} up""",
        namespace: f"""link set lo up
            address add {address}/24 dev eth0
            link set eth0 up""",
    }.items():
        processes.run(["nsenter", f"--net={where}", "ip", "-batch", "-"], stdin=commands)
    return namespace

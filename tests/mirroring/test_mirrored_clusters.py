"""Two clusters, their peering and rbd-mirror, all set up only through Calamari."""

from __future__ import annotations

import base64
import shutil
import time
from pathlib import Path

import pytest

from cthulhu.base import timers
from tests.fixtures.deployed import declare
from tests.fixtures.rack import own_rack
from tests.fixtures.secret_search import SecretSearch

from .disaster import Site, lose_the_primary

pytestmark = [pytest.mark.slow, pytest.mark.blocking("ceph20"), pytest.mark.timeout(1800)]

SMALL = {
    "mon": {"count": 1},
    "config": {"global": {"osd_pool_default_size": 1, "mon_warn_on_pool_no_redundancy": False}},
    "osds": [{"data_devices": {"all": True}}],
    "storage": {"pools": [{"name": "images", "application": "rbd", "pg_num": 8}]},
}
WRAPPER = """#!/bin/sh
[ "$(id -u)" != 0 ] || exec {program} "$@"
# Only root can have a mount namespace, and `--mkfs` runs as ceph
cd {root}
lib=$PWD/usr/lib/$(uname -m)-linux-gnu
exec "$lib"/ld-linux-*.so.? --library-path "$lib:$lib/ceph" usr/bin/{program.name} "$@"
"""


def use_release_of_path(host):
    """With tools/newer-ceph.sh on the PATH, the host runs those programs. Its ceph-volume stays.

    Returns a Python with the librbd of that release.
    """
    programs = Path(shutil.which("ceph-mon")).parent
    root = programs.with_name("root")
    if not (root / "usr").exists():
        return "/usr/bin/python3"
    scripts = {it.name: WRAPPER.format(program=it, root=root) for it in programs.iterdir()}
    del scripts["ceph-volume"]
    scripts["ceph-python"] = (programs / "rbd").read_text().replace("/bin/rbd", "/bin/python3")
    for name, text in scripts.items():
        host.run("tee", f"/usr/local/bin/{name}", stdin=text)
        host.run("chmod", "755", f"/usr/local/bin/{name}")
    return "/usr/local/bin/ceph-python"


def test_the_promoted_image_has_everything_older_than_the_age_that_was_shown(new_path, monkeypatch):
    monkeypatch.setenv(timers.VARIABLE, "0.25")
    with own_rack(new_path("own"), hosts=2) as managed:
        first, second = managed.rack.hosts.values()
        for host in (first, second):
            python = use_release_of_path(host)
        peering = [{"pool": "images", "peer": "east"}]
        clusters = (
            declare(managed, "east", hosts=["n1"], **SMALL),
            declare(managed, "west", hosts=["n2"], mirroring=peering, **SMALL),
        )
        for each in clusters:
            each.wait_until_ready()
        print(time.ctime(), "both are ready:", clusters[1].ceph("versions", host="n2"))
        east, west = (
            Site(managed, each.fsid, "images", "/etc/ceph/ceph.conf", host.entrance(), python)
            for each, host in zip(clusters, (first, second), strict=True)
        )
        key = first.run("ceph", "auth", "get-key", "client.rbd-mirror-peer").stdout

        lose_the_primary(east, west, first.power_off, lambda: None)

        search = SecretSearch(managed.server.directory, managed.rack.salt.directory)
        search.add_key(key, "the peer's key")
        for shift in range(3):  # a token is JSON with that key, in base64
            search.add(base64.b64encode(key[16 + shift : 34 + shift].encode()).decode(), "token")
        assert search.found() == set()

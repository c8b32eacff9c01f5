"""A real cluster is filled through RBD, CephFS or S3, and the server is restarted. What the row says
and offers then lets clients write again within five minutes.

The ratios are lowered, so that a few hundred MiB fill it.
"""

from __future__ import annotations

import json
import os
import re
import signal
import subprocess
import time
from contextlib import contextmanager

import pytest

from calamari_demo import ports, storage
from calamari_demo.api_client import ApiClient
from calamari_demo.ceph_cluster import CephCluster
from calamari_demo.cluster_spec import ClusterSpec, PoolSpec
from tests.fixtures.changes import carried_out
from tests.fixtures.connected import connected
from tests.fixtures.storage import fuse_mount, s3_client

pytestmark = [pytest.mark.slow, pytest.mark.rotating("ceph18", "ceph20"), pytest.mark.timeout(1200)]

MIB = 1 << 20
PIECE = 40 * MIB
RATIOS = {"nearfull": 0.03, "backfillfull": 0.035, "full": 0.04}
LIMIT_SECONDS = 300


class Site:
    def __init__(self, calamari, gateway) -> None:
        self.calamari, self.gateway, self.ceph = calamari, gateway, calamari.cluster
        self.api = ApiClient(calamari.url, timeout=120)
        self.api.cookies = dict(calamari.admin.cookies)

    def run(self, program: str, *words: str, seconds: int = 120) -> bool:
        line = ["timeout", "-k2", str(seconds), program, "-c", str(self.ceph.conf), *words]
        return subprocess.run(line, capture_output=True, check=False).returncode == 0

    def get(self, path: str):
        return self.api.get(self.calamari.cluster_path(path)).json()

    def send(self, method: str, path: str, body=None) -> None:
        """A busy machine may not answer in time, and a user then tries again. `body` can be a
        function."""
        for _ in range(4):
            given = body() if callable(body) else body
            reply = self.api.request(method, self.calamari.cluster_path(path), given)
            print(method, path, given, reply.status_code)
            if reply.status_code != 503 and reply.json().get("field") != "confirm":
                break
        carried_out(self.calamari, reply, LIMIT_SECONDS)

    def apply(self, fix: dict) -> None:
        self.send(fix["method"], fix["path"], fix["body"])

    def ratios(self) -> dict[str, float]:
        dump = self.ceph.command("osd dump")
        return {name: round(dump[f"{name}_ratio"], 4) for name in RATIOS}

    def rows(self) -> list[dict]:
        """Return the rows of the first screen that are about space."""
        concerns = self.calamari.admin.rows("fleet")[0]["concerns"]
        present = [it for it in concerns if not it["folded"] and not it["is_risk"]]
        return [it for it in present if re.search("(?i)full|filling", it["title"])]

    def row(self, pattern: str) -> dict:
        """Wait until the only row about space has this pattern."""

        def found():
            rows = self.rows()
            return rows[0] if len(rows) == 1 and re.search(pattern, text_of(rows[0])) else None

        try:
            return self.calamari.wait_for(found, 120, 2, pattern)
        finally:
            print(*map(text_of, self.rows()), sep="\n\n")
            print([row["message"] for row in self.get("breakdown").get("breakdown", ())])

    def largest(self, kind: str) -> dict:
        """Return a row of the breakdown, to which the row of the full cluster leads."""

        def found():
            rows = self.get("breakdown").get("breakdown", ())
            return next((row for row in rows if row["kind"] == kind and row["largest"]), None)

        return self.calamari.wait_for(found, 90, 2, f"the breakdown of {kind}")

    def can_write(self) -> bool:
        return self.run("rados", "-p", "rbd", "put", "probe", __file__, seconds=10)

    def fullest(self) -> float:
        return max(osd["utilization"] for osd in self.ceph.command("osd df")["nodes"]) / 100

    @contextmanager
    def filled_and_restarted(self):
        """The block has to get the cluster out. The ratios are lowered only now, because a client
        that writes into a full cluster never ends."""
        self.calamari.wait_for(lambda: self.fullest() > RATIOS["full"], 60, 1, "enough data")
        try:
            for name, ratio in RATIOS.items():
                self.ceph.command(f"osd set-{name}-ratio", ratio=ratio)
            self.calamari.wait_for(self.is_full, 60, 1, "full OSDs")
            assert not self.can_write()
            self.calamari.server.stop()
            self.calamari.server.start()
            began = time.monotonic()
            self.calamari.server.wait_for_cluster(self.ceph.fsid)
            yield
            self.calamari.wait_for(lambda: not self.get("raised_ratio"), 200, 1, "the ratio")
            self.calamari.wait_for(self.can_write, 200, 1, "a write")
            seconds = time.monotonic() - began
            print(f"MEASURED: writes work again, at the former ratios, after {seconds:.0f} s")
            assert (self.ratios(), self.is_full()) == (RATIOS, False)
            assert seconds < LIMIT_SECONDS
        finally:
            for name, ratio in (("full", 0.95), ("backfillfull", 0.9), ("nearfull", 0.85)):
                self.ceph.command(f"osd set-{name}-ratio", ratio=ratio)
        self.calamari.wait_for(lambda: not self.rows(), 90, 2, "the end of the row")

    def is_full(self) -> bool:
        return "OSD_FULL" in self.ceph.command("health")["checks"]


def text_of(row: dict) -> str:
    return "\n".join([row["title"], *row["details"], row["step"] or ""])


@pytest.fixture(scope="module")
def cluster(new_path):
    band = ports.claim_band(600)
    spec = ClusterSpec(band.start, mons=1, store="bluestore", pools=(PoolSpec("rbd", 8),))
    ceph = CephCluster.create(new_path("full"), spec)
    try:
        ceph.add_mds()
        storage.create_filesystem(ceph, "shared")
        with storage.gateway(ceph) as gateway:
            yield ceph, gateway
    finally:
        ceph.stop(signal.SIGKILL)
        ceph.destroy()
        band.release()


@pytest.fixture(scope="module")
def site(bare, cluster):
    ceph, gateway = cluster
    with connected(bare, ceph, "storage") as calamari:
        yield Site(calamari, gateway)


def test_a_cluster_that_images_have_filled_takes_writes_after_the_trash_and_an_image_are_gone(site):
    def write(name: str, pieces: int) -> None:
        size = f"{pieces * PIECE}B"
        words = "--io-type=write", "--io-size=4M", "--io-threads=1", f"--io-total={size}"
        assert site.run("rbd", "create", name, f"--size={size}")
        assert site.run("rbd", "bench", name, *words)

    assert site.run("rbd", "pool", "init", "rbd")
    write("old", 1)
    write("big", 6)
    assert site.run("rbd", "trash", "move", "old")
    assert site.run("rbd", "snap", "create", "big@before")
    with site.filled_and_restarted():
        row = site.row(r"(?s)osd\.0 on node1 is at .*the RBD trash \(.*40 MiB.*in RBD: big \(")
        assert row["title"] == "I/O is blocked: osd.0, osd.1, osd.2 are full"
        assert "The full ratio is 4 %" in row["details"][0]
        assert row["page"].endswith("/pools?tab=contents")
        site.apply(site.largest("trash")["largest"][0]["fix"])
        (snapshot,) = site.get("rbd_snapshot")
        site.send("DELETE", f"rbd_snapshot/{snapshot['id']}")
        image = f"rbd_image/{site.largest('rbd')['largest'][0]['id']}"
        refusal = site.calamari.admin.delete(site.calamari.cluster_path(image)).json()
        assert "`skip_trash`" in refusal["detail"]
        site.send("POST", f"{image}/command/remove", {"skip_trash": True})


def test_a_cluster_that_files_have_filled_takes_writes_after_their_subvolume_is_gone(
    site, tmp_path
):
    names = {"vol_name": "shared", "sub_name": "logs"}
    site.ceph.ceph("fs", "subvolume", "create", *names.values())
    path = site.ceph.ceph("fs", "subvolume", "getpath", *names.values()).strip()
    with fuse_mount(tmp_path / "logs", ["-c", site.ceph.conf, "-r", path]) as mounted:
        for number in range(6):
            with (mounted / str(number)).open("wb") as file:
                file.write(os.urandom(PIECE))
                os.fsync(file.fileno())
    for name in ("one", "two"):
        site.ceph.ceph("fs", "subvolume", "snapshot", "create", *names.values(), name)
    with site.filled_and_restarted():
        site.row(r"The largest in CephFS: logs")
        (found,) = [it for it in site.largest("cephfs")["largest"] if it["resource"] == "subvolume"]
        site.send("DELETE", f"subvolume_snapshot/{found['id']}/one")
        path = f"subvolume/{found['id']}"

        def confirmation():
            return {"confirm": site.get(f"{path}/deletion").get("confirm", "not known")}

        site.send("POST", f"{path}/command/remove", confirmation)


def test_a_cluster_that_s3_garbage_has_filled_takes_writes_after_the_ratio_was_raised(site):
    user = json.loads(site.gateway.admin("user", "create", "--uid=app", "--display-name=app"))
    key = user["keys"][0]
    s3 = s3_client(site.gateway.url, key["access_key"], key["secret_key"])
    s3.create_bucket(Bucket="backups")
    for _ in range(6):
        s3.put_object(Bucket="backups", Key="nightly", Body=os.urandom(PIECE))
    with site.filled_and_restarted():
        row = site.row(r"(?s)only while writes are possible: S3 garbage.*full-ratio raise")
        assert "Can be freed now" not in text_of(row)
        site.apply(row["fix"])
        assert site.ratios()["full"] > site.fullest()
        pools = site.ceph.command("osd dump")["pools"]
        assert all("full" not in pool["flags_names"].split(",") for pool in pools)
        site.calamari.kill("cthulhu")
        site.calamari.start("cthulhu")
        site.calamari.server.wait_for_cluster(site.ceph.fsid)
        site.row(r"(?s)^Writes go on only because.*freed now, the safest first: S3 garbage")
        site.apply(site.calamari.wait_for(lambda: site.largest("garbage")["fix"], 60, 2))
    assert len(s3.get_object(Bucket="backups", Key="nightly")["Body"].read()) == PIECE

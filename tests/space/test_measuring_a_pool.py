"""A measurement names what the pool's statistics cannot, within its budget and the key's caps."""

from __future__ import annotations

import functools
from unittest.mock import Mock

import pytest

from calamari_agent import ceph_conf, mon_client
from calamari_agent.protocol.caps import TO_LIST_STORAGE
from calamari_agent.settings import Settings
from calamari_agent.usage import measuring
from cthulhu.cluster.osd_map import Pool
from cthulhu.storage.breakdown import listing
from cthulhu.storage.breakdown.statistics import PoolStatistics, Statistics
from cthulhu.storage.breakdown.subject import Subject
from tests.fixtures import load
from tests.fixtures.changes import carried_out
from tests.fixtures.connected import connected

from . import files, images
from .lab import FS_DATA, KIB, MIB, filling, space_cluster

pytestmark = [pytest.mark.slow, pytest.mark.rotating("ceph20")]
TINY_OBJECTS = 6000


@pytest.fixture(scope="module")
def lab(new_path):
    with space_cluster(new_path("measured")) as lab:
        images.create_pool(lab, "vms")
        mapped = images.Image(lab, "vms", "vm-100-disk-0").create()
        unmapped = images.Image(lab, "vms", "plain", "shop", has_object_map=False).create()
        deleted = images.Image(lab, "vms", "old").create()
        for image, size, again in ((mapped, 40, 20), (unmapped, 32, 16), (deleted, 24, 8)):
            image.write([(0, size * MIB)])
            image.snapshot("before")
            image.write([(0, again * MIB)])
        deleted.move_to_trash()
        lab.write_objects("vms", "benchmark_data_node1_7_object", 5, filling(4 * MIB))
        lab.create_pool("tiny", "sensors")
        lab.write_objects("tiny", "sensor-", TINY_OBJECTS, bytes(100))
        subvolume = files.Directory(lab, "share", is_subvolume=True).create()
        subvolume.write("kept", 12 * MIB)
        subvolume.write("deleted", 20 * MIB)
        subvolume.snapshot("before")
        subvolume.delete("deleted")
        lab.settled()
        yield lab


def contents(calamari, lab, pool, client=None):
    """A busy machine can take so long that the first reply is an old one, and says so."""
    path = calamari.cluster_path(f"pool/{lab.df()[pool]['id']}/contents")

    def current():
        found = (client or calamari.admin).get(path).json()
        is_late = any("not answered" in (row["message"] or "") for row in found["breakdown"])
        return None if found["message"] or is_late else found

    return calamari.wait_for(current, 90)


def by_kind(calamari, lab, pool):
    return {row["kind"]: row for row in contents(calamari, lab, pool)["breakdown"]}


def mebibytes(rows):
    return {kind: (round(row["bytes"] / MIB), row["accuracy"]) for kind, row in rows.items()}


def start(calamari, pool, **more):
    reply = calamari.admin.post(calamari.cluster_path("measurement"), {"pool": pool, **more})
    assert reply.status_code == 201, reply
    return calamari.cluster_path(f"measurement/{reply.json()['id']}")


def measured(calamari, pool, **more):
    path = start(calamari, pool, **more)
    calamari.wait_for(lambda: calamari.admin.get(path).json()["state"] != "running", 120)
    return calamari.admin.get(path).json()


def test_a_measurement_makes_the_rows_exact_and_names_their_objects(bare, lab):
    with connected(bare, lab.ceph) as calamari:
        before = by_kind(calamari, lab, "vms")
        assert mebibytes(before)["snapshots"] == (44, "at_most")
        assert "No object map" in before["rbd"]["message"]

        assert measured(calamari, "vms")["state"] == "complete"
        rows = by_kind(calamari, lab, "vms")
        assert mebibytes(rows) == {
            "rbd": (72, "exact"),
            "snapshots": (36, "exact"),
            "trash": (32, "exact"),
            "unexplained": (20, "exact"),
        }
        first = rows["snapshots"]["largest"][0]
        assert (first["id"], first["bytes"]) == ("vms/vm-100-disk-0", 20 * MIB)
        assert "100" in first["owner"]
        assert [each["id"] for each in rows["unexplained"]["largest"]] == ["benchmark_data"]

        assert measured(calamari, FS_DATA)["state"] == "complete"
        rows = by_kind(calamari, lab, FS_DATA)
        assert mebibytes(rows) == {"cephfs": (12, "exact"), "snapshots": (20, "exact")}
        assert rows["snapshots"]["largest"][0]["fix"]["path"].startswith("subvolume_snapshot/")


def test_the_padding_of_small_objects_is_named(bare, lab):
    with connected(bare, lab.ceph, "read_only") as calamari:
        raw = {row["kind"]: row for row in contents(calamari, lab, "tiny")["raw"]}
        assert sum(row["bytes"] for row in raw.values()) == lab.df()["tiny"]["bytes_used"]
        assert "by 41" in raw["padding"]["message"]


def test_one_runs_at_a_time_and_can_be_cancelled(bare, lab):
    with connected(bare, lab.ceph) as calamari:
        refused = calamari.admin.post(calamari.cluster_path("measurement"), {"pool": "vmss"})
        assert (refused.status_code, refused.json()["field"]) == (400, "pool")
        lab.run("osd set", key="pause")
        try:
            path = start(calamari, "tiny")
            second = calamari.admin.post(calamari.cluster_path("measurement"), {"pool": "vms"})
            assert second.status_code == 409
            assert "tiny" in second.json()["detail"]
            assert calamari.admin.delete(path).status_code == 204
            assert calamari.admin.get(path).json()["state"] == "cancelled"

            assert measured(calamari, "tiny", seconds=2)["state"] == "out_of_time"
        finally:
            lab.run("osd unset", key="pause")
        assert measured(calamari, "tiny")["state"] == "complete"
        (prefix,) = by_kind(calamari, lab, "tiny")["unexplained"]["largest"]
        assert (prefix["id"], prefix["bytes"]) == ("sensor", TINY_OBJECTS * 100)


def test_a_listing_that_ends_early_is_extrapolated(lab, tmp_path, monkeypatch):
    """The agent's code runs in this process, so that the test can end the listing after one job."""
    monkeypatch.setattr(listing, "JOB_SECONDS", 0)
    settings = Settings((str(lab.ceph.conf),), client_name="client.admin", state_dir=tmp_path)
    stats = lab.df()["tiny"]
    figures = PoolStatistics(stats["stored"], stats["stored"], 0, stats["objects"], 0, 0)
    view = Mock(state=functools.cache(lambda kind: kind()))
    subject = Subject(view, Pool(stats["id"], "tiny"), Statistics({stats["id"]: figures}, 0))
    with mon_client.connect(settings, ceph_conf.resolve(settings, "ceph")) as client:
        view.asker.ask = lambda jobs, *_, **__: [measuring.list_objects(client, jobs[0][1])]
        steps = listing.measure(subject, lambda _: set())
        assert [round(next(steps).fraction * 7) for _ in range(2)] == [0, 1]
    (prefix,) = listing.last(view, stats["id"]).largest_unknown()
    assert prefix.bytes == pytest.approx(TINY_OBJECTS * 100, rel=0.1)


def test_deleting_the_only_snapshot_of_a_pool_frees_what_its_row_says(bare, lab):
    lab.create_pool("archive", "backups")
    lab.write_objects("archive", "tape-", 6, filling(4 * MIB))
    lab.run("osd pool mksnap", pool="archive", snap="before 1.0")
    lab.client.wait_for_latest_osdmap()
    lab.write_objects("archive", "tape-", 4, filling(4 * MIB))
    assert lab.settled()["archive"]["stored"] == 40 * MIB
    with connected(bare, lab.ceph) as calamari:
        row = by_kind(calamari, lab, "archive")["snapshots"]
        assert row["bytes"] == 16 * MIB
        fix = row["largest"][0]["fix"]
        path = calamari.cluster_path(fix["path"])
        carried_out(calamari, calamari.admin.request(fix["method"], path, fix["body"]))
        lab.until(lambda: lab.df()["archive"]["stored"] == 24 * MIB, "the snapshot is trimmed")


def test_a_key_that_may_not_list_the_pool_is_not_told_that_it_is_empty(bare, lab):
    with connected(bare, lab.ceph, "read_only") as calamari:
        rows = by_kind(calamari, lab, "vms")
        assert rows["snapshots"]["accuracy"] == "estimate"
        assert "`calamari connection show` has the command" in rows["rbd"]["message"]
        # Ceph's figure for omap changes by some bytes from one report to the next
        stored = pytest.approx(lab.df()["vms"]["stored"], abs=16 * KIB)
        assert sum(row["bytes"] for row in rows.values()) == stored
        assert "profile rbd-read-only" in measured(calamari, "tiny")["message"]

        caps = {"mon": "allow r", "mgr": "allow r", **TO_LIST_STORAGE}
        words = [word for pair in caps.items() for word in pair]
        lab.run("auth caps", entity="client.conn-read_only", caps=words)
        calamari.wait_for(lambda: "trash" in by_kind(calamari, lab, "vms"), 90)
        ended = measured(calamari, "tiny")
        assert ended["state"] == "failed"
        assert "lacks the OSD caps" in ended["message"]


def test_a_role_without_rbd_gets_the_sizes_but_no_names(bare, lab):
    with connected(bare, lab.ceph) as calamari, load.role_client(calamari, "pool") as client:
        found = contents(calamari, lab, "vms", client)
        assert "trash" in [row["kind"] for row in found["breakdown"]]
        whole = client.get(calamari.cluster_path("breakdown"))
        assert whole.status_code == 200
        assert "vm-100" not in f"{found}{whole.text}"
        refused = client.post(calamari.cluster_path("measurement"), {"pool": "vms"})
        assert refused.status_code == 403

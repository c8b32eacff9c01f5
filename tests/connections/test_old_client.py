"""A server with the machine's own Ceph programs, on a cluster of a later release."""

from __future__ import annotations

import pytest

from calamari_agent import preview
from calamari_agent.containers import OF_HOST
from calamari_agent.encoded_osd_map import for_older_tools
from calamari_demo.server import CalamariServer

from .calls import calls_of
from .furnished import furnished
from .test_every_operation import Sweep

pytestmark = [
    pytest.mark.slow,
    pytest.mark.rotating("ceph20"),
    pytest.mark.alone,
    pytest.mark.timeout(1800),
]

OLD = {"PATH": "/usr/sbin:/usr/bin"}


@pytest.fixture(scope="module")
def world(new_path):
    environment = CalamariServer.environment
    with pytest.MonkeyPatch.context() as patch:
        patch.setattr(CalamariServer, "environment", lambda server: environment(server) | OLD)
        with furnished(new_path("f")) as made:
            yield made


def test_the_connection_and_a_command_that_fails_name_the_client(world):
    problems = world.api.get(f"connection/{world.fsid}").json()["problems"]
    assert [problem["code"] for problem in problems] == ["old_ceph_client"]
    told = world.api.post(
        world.site.cluster_path("cli"), {"command": "ceph tell mds.a version"}
    ).json()
    assert told["status"] == 0 or "This server's Ceph client is of release" in told["err"]


def test_the_old_osdmaptool_places_every_pg_as_the_clusters_own_does(world, tmp_path, monkeypatch):
    world.ceph(
        "osd erasure-code-profile set",
        name="small",
        profile=["k=2", "m=1", "crush-failure-domain=osd"],
    )
    world.ceph(
        "osd pool create",
        pool="shards",
        pg_num=8,
        pool_type="erasure",
        erasure_code_profile="small",
    )
    world.site.ceph("osd", "getmap", "-o", str(tmp_path / "map"))
    encoded = (tmp_path / "map").read_bytes()
    cases = [
        {"weights": [[0, 0]]},
        {"crush_weights": [[1, 3.0]]},
        {"moves": [["osd.2", "host", "node1"]]},
        {"removed": ["osd.1"]},
    ]
    expected = [preview._placements(OF_HOST, encoded, changes) for changes in cases]
    assert all(before != after for _, before, after in expected)
    monkeypatch.setenv("PATH", OLD["PATH"])
    assert [
        preview._placements(OF_HOST, for_older_tools(encoded), changes) for changes in cases
    ] == expected


def test_the_search_finds_every_kind_of_storage(world):
    def found():
        return {hit["resource"] for hit in world.api.get("search?text=made").json()["hits"]}

    world.new_rbd_image()
    world.new_bucket()
    world.site.wait_for(lambda: found() >= {"rbd_image", "subvolume", "bucket", "s3_user"}, 120, 2)


def test_each_operation_works(world):
    sweep = Sweep(world, "storage", list(calls_of(world.api.get("schema").json())))
    sweep.run()
    assert not sweep.faults, "\n".join(sweep.faults)

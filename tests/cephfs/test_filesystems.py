"""File systems on a real cluster: created, mounted, browsed, and not deleted by mistake."""

from __future__ import annotations

import errno
import os
import signal
import time
from pathlib import Path
from typing import Any
from urllib.parse import quote

import pytest

from calamari_demo import processes
from tests.fixtures.cephfs import (
    agent_with_mds_cap,
    filesystems_in_ceph,
    mounted,
    wait_until_served,
)
from tests.fixtures.changes import carried_out, ceph_pools, create_pool
from tests.fixtures.refusals import risk_codes
from tests.fixtures.release import ceph_release
from tests.fixtures.stack import Calamari

pytestmark = [
    pytest.mark.slow,
    pytest.mark.blocking("ceph20"),
    pytest.mark.rotating("ceph18"),
    pytest.mark.timeout(400),
]


@pytest.fixture
def shared(calamari: Calamari, cephfs: str) -> str:
    wait_until_served(calamari, cephfs)
    return cephfs


def get(calamari: Calamari, path: str) -> Any:
    reply = calamari.admin.get(calamari.cluster_path(path))
    assert reply.status_code == 200, reply
    return reply.json()


def create(calamari: Calamari, name: str, **more: Any) -> Any:
    return calamari.admin.post(calamari.cluster_path("filesystem"), {"name": name, **more})


def remove(calamari: Calamari, name: str, **body: Any) -> Any:
    return calamari.admin.post(calamari.cluster_path(f"filesystem/{name}/command/remove"), body)


def refusal(reply: Any) -> tuple[int, str, str | None]:
    return reply.status_code, reply.json().get("code"), reply.json().get("field")


@pytest.mark.refuses("filesystem delete")
def test_a_file_system_is_listed_changed_and_kept_while_its_content_is_unknown(
    calamari: Calamari, shared: str
) -> None:
    path = calamari.cluster_path(f"filesystem/{shared}")
    (row,) = get(calamari, "filesystem")
    assert (row["data_pools"], row["clients"]) == (["cephfs.shared.data"], 0)
    assert [(rank["rank"], rank["state"]) for rank in row["ranks"]] == [(0, "active")]
    assert get(calamari, "fs_schedule") == []

    carried_out(calamari, calamari.admin.patch(path, {"standby_count_wanted": 1}))
    assert filesystems_in_ceph(calamari.cluster)[shared]["mdsmap"]["standby_count_wanted"] == 1
    assert calamari.admin.patch(path, {"standby_count_wanted": 1}).status_code == 304
    calamari.ceph("fs", "set", shared, "standby_count_wanted", "0")

    # The agent's key has no MDS cap.
    assert refusal(calamari.admin.delete(path)) == (409, "confirmation_required", "confirm")
    with agent_with_mds_cap(calamari.cluster, "allow r"):
        assert get(calamari, f"fs_directory/{shared}")["path"] == "/"


def test_an_empty_file_system_is_created_and_deleted_with_its_pools(
    calamari: Calamari, shared: str
) -> None:
    before = ceph_pools(calamari).keys()
    request = carried_out(calamari, create(calamari, "new.1", standby_count_wanted=0), 150)
    assert request["status"] == "Completed successfully"
    assert get(calamari, "filesystem/new.1")["state"] == "active"
    assert refusal(create(calamari, "new.1")) == (409, "conflict", "name")

    request = carried_out(calamari, create(calamari, "unserved", standby_count_wanted=0))
    assert "no MDS is available" in request["status"]
    assert get(calamari, "filesystem/unserved")["state"] == "no_mds"
    # Its size is unknown until the new PGs have reported
    calamari.wait_for(lambda: "unknown" not in str(calamari.cluster.command("pg stat")), 60, 1)
    calamari.wait_for(lambda: not get(calamari, "filesystem/unserved/deletion")["confirm"], 60, 1)
    carried_out(calamari, calamari.admin.delete(calamari.cluster_path("filesystem/unserved")))

    wait_until_served(calamari, "new.1")
    with agent_with_mds_cap(calamari.cluster, "allow r"):
        carried_out(calamari, calamari.admin.delete(calamari.cluster_path("filesystem/new.1")))
    assert [row["id"] for row in get(calamari, "filesystem")] == [shared]
    assert ceph_pools(calamari).keys() == before


def test_data_and_clients_need_a_confirmation_and_a_pool_that_was_brought_along_stays(
    calamari: Calamari, shared: str, pool_name: str, tmp_path: Path
) -> None:
    ceph, name = calamari.cluster, "full"
    create_pool(calamari, pool_name)
    calamari.wait_for(lambda: ceph.command("fs dump")["standbys"], 60, 0.5)
    carried_out(calamari, create(calamari, name, data_pool=pool_name, standby_count_wanted=0), 150)
    wait_until_served(calamari, name)
    with agent_with_mds_cap(ceph, "allow r"), mounted(ceph, name, tmp_path / "mnt") as mount:
        assert get(calamari, f"filesystem/{name}/deletion")["confirm"].endswith("and 1 client")
        with (mount / "file").open("wb") as file:
            file.write(b"x" * 2**20)
            os.fsync(file.fileno())
        sentence = "delete full with 1 MiB and 1 client"
        calamari.wait_for(
            lambda: get(calamari, f"filesystem/{name}/deletion")["confirm"] == sentence, 60, 1
        )
        found = get(calamari, f"filesystem/{name}/deletion")
        assert str(mount) in found["clients"][0]
        assert (found["deleted_pools"], found["kept_pools"]) == (["cephfs.full.meta"], [pool_name])
        for body in ({}, {"confirm": name}, {"confirm": sentence.replace("1 client", "0 clients")}):
            assert refusal(remove(calamari, name, **body))[:2] == (409, "confirmation_required")

        calamari.ceph("osd", "pool", "set", "cephfs.full.meta", "nodelete", "true")
        calamari.wait_for(lambda: get(calamari, f"filesystem/{name}/deletion")["pools_refused"])
        assert refusal(remove(calamari, name, confirm=sentence)) == (409, "conflict", "keep_pools")
        assert (mount / "file").stat().st_size == 2**20
        carried_out(calamari, remove(calamari, name, confirm=sentence, keep_pools=True))
    assert name not in filesystems_in_ceph(ceph)
    assert {pool_name, "cephfs.full.meta"} <= ceph_pools(calamari).keys()
    calamari.wait_for(
        lambda: all(
            pool["stats"]["objects"]
            for pool in ceph.command("df")["pools"]
            if pool["name"] in (pool_name, "cephfs.full.meta")
        )
    )
    assert refusal(create(calamari, name)) == (409, "conflict", "name")
    assert refusal(create(calamari, "other", data_pool=pool_name)) == (409, "conflict", "data_pool")
    calamari.ceph("osd", "pool", "set", "cephfs.full.meta", "nodelete", "false")
    meta = "cephfs.full.meta"
    ceph.command("osd pool delete", pool=meta, pool2=meta, yes_i_really_really_mean_it=True)


@pytest.mark.parametrize(
    ("body", "status", "field"),
    [
        *(({"name": name}, 400, "name") for name in ("a b", "a/b", "-a", "ä", "$a", "1")),
        ({"name": "a", "data_pool": "none"}, 400, "data_pool"),
        ({"name": "a", "data_pool": "rbd"}, 409, "data_pool"),
        ({"name": "a", "metadata_pool": "cephfs.shared.meta"}, 409, "metadata_pool"),
        ({"name": "a", "max_mds": 0}, 400, "max_mds"),
    ],
)
def test_a_bad_name_or_pool_is_refused(
    calamari: Calamari, shared: str, body: dict[str, Any], status: int, field: str
) -> None:
    assert refusal(create(calamari, **body))[::2] == (status, field)


def test_directories_show_sizes_and_a_quota_stops_a_client(
    calamari: Calamari, shared: str, tmp_path: Path
) -> None:
    ceph, odd = calamari.cluster, "-a 'b' $ä %2F"
    identifier = quote(f"{shared}/home/{odd}", safe="")
    path = calamari.cluster_path(f"fs_directory/{identifier}")
    lacking = calamari.admin.get(path)
    assert lacking.status_code == (409 if ceph_release() < 18 else 503)
    assert 'caps mds = "allow r"' in lacking.json()["detail"]
    with mounted(ceph, shared, tmp_path / "mnt") as mount:
        (mount / "home" / odd).mkdir(parents=True)
        (mount / "home" / odd / "file").write_bytes(b"x" * 5000)
        (mount / "home" / "plain").touch()
        with agent_with_mds_cap(ceph, "allow r"):
            calamari.wait_for(lambda: calamari.admin.get(path).json()["used_bytes"] == 5000, 60, 2)
            (child,) = get(calamari, f"fs_directory?parent={shared}/home")
            assert (child["path"], child["files"]) == (f"/home/{odd}", 1)
            for wrong in ("none", "home/plain", "home%2F..%2Fhome"):
                missing = calamari.admin.get(
                    calamari.cluster_path(f"fs_directory/{shared}/{wrong}")
                )
                assert missing.status_code == 404, missing
            assert risk_codes(calamari.admin.patch(path, {"quota_bytes": 4096})) == {"io_blocked"}
            request = calamari.admin.patch(path, {"quota_files": 3}).json()["request_id"]
            assert "allow rwp" in calamari.wait_for_request(request)["error_message"]
        with agent_with_mds_cap(ceph):
            assert refusal(calamari.admin.patch(path, {"quota_bytes": 1}))[2] == "quota_bytes"
            carried_out(calamari, calamari.admin.patch(path, {"quota_bytes": 2**20}))
            assert calamari.admin.get(path).json()["quota_bytes"] == 2**20
            with pytest.raises(OSError, match="quota") as raised:
                (mount / "home" / odd / "big").write_bytes(b"x" * 2**23)
            assert raised.value.errno == errno.EDQUOT
            assert calamari.admin.patch(path, {"quota_bytes": 2**20}).status_code == 304
            carried_out(calamari, calamari.admin.patch(path, {"quota_bytes": None}))
            (mount / "home" / odd / "big").write_bytes(b"x" * 2**21)


def test_a_huge_directory_is_cut_off(calamari: Calamari, shared: str, tmp_path: Path) -> None:
    ceph = calamari.cluster
    with agent_with_mds_cap(ceph, "allow r"), mounted(ceph, shared, tmp_path / "mnt") as mount:
        for number in range(1010):
            (mount / "many" / str(number)).mkdir(parents=True)
        assert 0 < len(get(calamari, f"fs_directory?parent={shared}/many")) <= 1000
        assert get(calamari, f"fs_directory/{shared}/many")["subdirectories"] == 1010


def test_a_client_is_shown_with_its_subvolume_and_evicted(
    calamari: Calamari, shared: str, tmp_path: Path
) -> None:
    ceph = calamari.cluster
    ceph.ceph("fs", "subvolume", "create", shared, "one")  # the manager mounts it for that
    root = ceph.ceph("fs", "subvolume", "getpath", shared, "one").strip()
    with mounted(ceph, shared, tmp_path / "mnt", root) as mount:
        (mount / "file").write_text("before")
        (client,) = calamari.wait_for(
            lambda: (
                [row["root"] for row in get(calamari, "fs_client")] == [root]
                and get(calamari, "fs_client")
            ),
            interval=1,
        )
        assert (client["subvolume"], client["user"]) == (f"{shared}/_nogroup/one", "client.admin")
        assert (client["type"], client["mount_point"]) == ("fuse", str(mount))
        assert client["caps"] > 0
        evict = calamari.cluster_path(f"fs_client/{client['id']}/command/evict")
        carried_out(calamari, calamari.admin.post(evict), 120)
        assert get(calamari, "fs_client") == []
        with pytest.raises(OSError, match=r"shutdown|denied|not connected|Input/output"):
            (mount / "other").write_text("after")
        assert calamari.admin.post(evict).status_code == 404
    ceph.command("osd blocklist", blocklistop="rm", addr=client["address"])


def test_a_second_rank_and_standby_replay_use_the_standby(calamari: Calamari, shared: str) -> None:
    path = calamari.cluster_path(f"filesystem/{shared}")

    def becomes(*wanted: tuple[str, bool]) -> None:
        def ranks() -> tuple[Any, ...]:
            found = calamari.admin.get(path).json()["ranks"]
            return tuple((rank["state"], bool(rank["standby_replay"])) for rank in found)

        calamari.wait_for(lambda: ranks() == wanted, 120, 1)

    request = carried_out(calamari, calamari.admin.patch(path, {"max_mds": 3}))
    assert "of 3 MDS daemons exist" in request["status"]
    becomes(("active", False), ("active", False))
    carried_out(calamari, calamari.admin.patch(path, {"max_mds": 1, "standby_replay": True}))
    becomes(("active", True))
    carried_out(calamari, calamari.admin.patch(path, {"standby_replay": False}))
    becomes(("active", False))


@pytest.mark.refuses("filesystem create", "filesystem update")
def test_a_standby_that_is_wanted_is_not_taken_away(calamari: Calamari, shared: str) -> None:
    ceph, path = calamari.cluster, calamari.cluster_path(f"filesystem/{shared}")
    calamari.wait_for(lambda: len(ceph.command("fs dump")["standbys"]) == 1, 60, 0.5)
    calamari.ceph("fs", "set", shared, "standby_count_wanted", "1")
    try:
        for reply in (create(calamari, "second"), calamari.admin.patch(path, {"max_mds": 2})):
            assert risk_codes(reply) == {"no_mds"}
        held = filesystems_in_ceph(ceph)
        assert (list(held), held[shared]["mdsmap"]["max_mds"]) == ([shared], 1)
        call = {"method": "PATCH", "path": path, "body": {"standby_replay": True}}
        assert calamari.admin.post("preview/commands", {"changes": [call]}).status_code == 200
    finally:
        calamari.ceph("fs", "set", shared, "standby_count_wanted", "0")


def test_the_command_line_does_the_same(calamari: Calamari, shared: str) -> None:
    def ctl(*words: str, status: int = 0) -> str:
        done = calamari.server.ctl("fs", *words, "--cluster", calamari.fsid, check=False)
        assert done.returncode == status, done.stderr
        return done.stderr if status else done.stdout

    assert ctl("list").splitlines()[1].split()[:2] == [shared, "active"]
    assert "confirm with: delete shared with" in ctl("remove", shared, status=1)
    assert "--max-mds" in ctl("update", shared, "--max-mds", "0", status=1)
    assert "Nothing to change" in ctl("update", shared, "--standby-replay", "off")
    ctl("client", "list")
    with agent_with_mds_cap(calamari.cluster):
        ctl("dir", "quota", shared, "--size", "1G")
        assert "quota_bytes: 1G" in ctl("dir", "show", shared)
        ctl("dir", "quota", shared, "--size", "none")
        assert ctl("dir", "list", shared).startswith("PATH")


def test_an_mds_that_hangs_or_is_down_holds_up_no_page(calamari: Calamari, shared: str) -> None:
    ceph = calamari.cluster
    pid = ceph.pids()[f"mds.{get(calamari, f'filesystem/{shared}')['ranks'][0]['daemon']}"]
    assert pid

    def check() -> None:
        began = time.monotonic()
        calamari.wait_for(lambda: get(calamari, f"filesystem/{shared}")["clients"] is None)
        clients = calamari.admin.get(calamari.cluster_path("fs_client"))
        assert (clients.json(), clients.headers["X-Calamari-Stale"]) == ([], "true")
        browsed = calamari.admin.get(calamari.cluster_path(f"fs_directory/{shared}/unread"))
        assert browsed.status_code == 503, browsed
        found = get(calamari, f"filesystem/{shared}/deletion")
        assert (found["entries"], found["clients"]) == (None, None)
        assert found["confirm"].endswith("unknown clients")
        assert time.monotonic() - began < 100

    ceph.command("config set", who="mon", name="mds_beacon_grace", value="300")  # no failover
    with agent_with_mds_cap(ceph, "allow r"):
        try:
            processes.send(pid, signal.SIGSTOP)
            check()
            ceph.command("fs fail", fs_name=shared, yes_i_really_mean_it=True)
            calamari.wait_for(lambda: get(calamari, f"filesystem/{shared}")["state"] == "down")
            check()
        finally:
            processes.send(pid, signal.SIGCONT)
            ceph.command("config rm", who="mon", name="mds_beacon_grace")
            ceph.command("fs set", fs_name=shared, var="joinable", val="true")
    wait_until_served(calamari, shared)

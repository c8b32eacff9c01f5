"""CephFS subvolumes on a real cluster: created, mounted, filled, cloned and deleted."""

from __future__ import annotations

import errno
import os
import time
from collections.abc import Iterator
from concurrent.futures import ThreadPoolExecutor
from functools import partial
from pathlib import Path
from typing import Any
from urllib.parse import quote
from uuid import uuid4

import pytest

from tests.fixtures.cephfs import agent_with_mds_cap
from tests.fixtures.cephx import agent_managing_users, user_in_ceph
from tests.fixtures.changes import accepted
from tests.fixtures.refusals import refused_until_accepted, risk_codes
from tests.fixtures.secret_search import SecretSearch
from tests.fixtures.stack import Calamari
from tests.fixtures.subvolumes import MIB, Subvolumes, refusal

pytestmark = [
    pytest.mark.slow,
    pytest.mark.blocking("ceph20"),
    pytest.mark.rotating("ceph18"),
    pytest.mark.timeout(400),
]


@pytest.fixture
def it(calamari: Calamari, cephfs: str) -> Iterator[Subvolumes]:
    with Subvolumes.of(calamari, cephfs) as made:
        yield made


@pytest.fixture
def reading_caps(calamari: Calamari) -> Iterator[None]:
    with agent_managing_users(calamari.cluster):
        yield


def failure(it: Subvolumes, reply: Any) -> str:
    row = it.calamari.wait_for_request(accepted(reply))
    assert row["error"], row
    return str(row["error_message"])


@pytest.mark.smoke
def test_a_subvolume_is_created_resized_shared_and_deleted(it: Subvolumes) -> None:
    it.done(it.create(quota_bytes=8 * MIB, mode="750", uid=1000))
    assert refusal(it.create(quota_bytes=MIB)) == (409, "conflict", "name")
    info = it.ceph("info")
    assert (info["bytes_quota"], info["mode"] & 0o777, info["uid"]) == (8 * MIB, 0o750, 1000)
    it.done(it.api.patch(it.url(it.id), {"quota_bytes": 10**7}))
    [row] = it.api.get(f"{it.url()}?search={it.name}").json()
    assert (row["quota_bytes"], row["path"], row["used_bytes"]) == (10**7, info["path"], 0)
    it.done(it.command("authorize", user=it.user))
    caps = (user_in_ceph(it.calamari.cluster, it.user) or {})["caps"]
    assert caps["mds"] == f"allow rw path={info['path']}"
    assert caps["osd"].endswith(f"namespace={info['pool_namespace']}")
    it.done(it.api.delete(it.url(it.id)))
    assert (it.name in it.names(), user_in_ceph(it.calamari.cluster, it.user)) == (False, None)


@pytest.mark.usefixtures("reading_caps")
@pytest.mark.refuses("subvolume update", "subvolume remove")
def test_a_client_mounts_it_and_hits_the_quota_and_its_data_needs_a_confirmation(
    it: Subvolumes, secret_search: SecretSearch, tmp_path: Path
) -> None:
    wait_for, ceph = it.calamari.wait_for, it.calamari.cluster
    it.done(it.create(quota_bytes=8 * MIB))
    it.done(it.command("authorize", user=it.user))
    secret_search.add_key((user_in_ceph(ceph, it.user) or {})["key"], it.user)
    assert it.get(it.id, "deletion")["confirm"] is None
    time.sleep(1)  # Ceph's times have no fractions

    def fill(path: Path) -> None:
        with path.open("wb", buffering=0) as file:
            for _ in range(40):
                file.write(b"x" * MIB)
                os.fsync(file.fileno())

    with it.mounted(tmp_path) as top:
        assert it.get(it.id, "deletion")["confirm"] == f"delete {it.id} with 0 bytes and 1 client"
        (top / "empty").touch()
    wait_for(lambda: it.get(it.id, "deletion")["clients"] == [], interval=1)
    assert refusal(it.api.delete(it.url(it.id))) == (409, "confirmation_required", "confirm")
    with it.mounted(tmp_path) as top:
        (top / "kept").write_text("kept")
        with pytest.raises(OSError, match=os.strerror(errno.EDQUOT)):
            fill(top / "big")
    wait_for(lambda: it.get(it.id)["used_bytes"] >= 6 * MIB, 60, 1)
    small = {"quota_bytes": MIB}
    assert risk_codes(it.api.patch(it.url(it.id), small)) == {"io_blocked"}
    assert it.ceph("info")["bytes_quota"] == 8 * MIB
    it.done(it.api.patch(it.url(it.id), small | {"allow_below_used": True}))
    it.done(it.api.patch(it.url(it.id), {"quota_bytes": None}))
    assert it.ceph("info")["bytes_quota"] == "infinite"
    assert it.api.patch(it.url(it.id), {"quota_bytes": 0}).status_code == 304

    before = it.get(it.id, "deletion")["confirm"]
    it.done(it.snapshot("s"))
    assert refusal(it.command("remove", confirm=before))[1] == "confirmation_required"
    copy = f"{it.id}-copy"
    it.done(it.create(name=f"{it.name}-copy", clone_of=f"{it.id}/s"))
    wait_for(lambda: it.get(copy)["state"] == "complete", 90, 1)
    it.done(it.command("authorize", copy, user=f"{it.user}-r", access="r"))
    with it.mounted(tmp_path, copy, f"{it.user}-r") as top:
        assert (top / "kept").read_text() == "kept"
        with pytest.raises(OSError, match=os.strerror(errno.EROFS)):
            (top / "new").touch()
    confirm = it.get(it.id, "deletion")["confirm"]
    assert f"{it.id} and 1 snapshot with " in confirm
    it.done(it.command("remove", confirm=confirm))
    assert it.name not in it.names()


@pytest.mark.usefixtures("reading_caps")
def test_a_mounted_client_is_cut_off_or_left_only_on_purpose(
    it: Subvolumes, tmp_path: Path
) -> None:
    it.done(it.create())
    it.done(it.command("authorize", user=it.user))
    with it.mounted(tmp_path) as top:
        (top / "first").touch()
        assert risk_codes(it.command("authorize", user=it.user, access="r")) == {"in_use"}
        refused = it.command("deauthorize", user=it.user)
        assert refusal(refused) == (409, "conflict", "evict")
        assert str(top) in refused.json()["detail"]
        assert it.get(it.id, "access") == [{"user": it.user, "access": "rw"}]
        it.calamari.server.ctl("subvolume", "deauthorize", it.id, it.user, "--no-evict")
        assert user_in_ceph(it.calamari.cluster, it.user) is None
        (top / "second").touch()


@pytest.mark.refuses(
    "subvolume cancel_clone",
    "subvolume_snapshot create",
    "subvolume_snapshot delete",
    "subvolume_snapshot remove",
    "fs_directory update",
    "filesystem remove",
)
def test_no_call_changes_a_volume_of_kubernetes_unasked(it: Subvolumes) -> None:
    ceph, uuid = it.calamari.cluster, str(uuid4())
    it.name, copy = f"csi-vol-{uuid}", f"csi-vol-{uuid4()}"
    it.id, taken = f"{it.filesystem}/_nogroup/{it.name}", f"csi-snap-{uuid}"
    it.ceph("create", size=8 * MIB)
    it.ceph("snapshot create", snap_name=taken)
    before, snapshot = it.ceph("info"), it.url(it.id, taken, resource="subvolume_snapshot")
    directory = it.url(f"{it.filesystem}{before['path']}", resource="fs_directory")
    system, quota = it.url(it.filesystem, resource="filesystem"), {"quota_bytes": 16 * MIB}
    with agent_with_mds_cap(ceph):
        for reply in (
            it.api.patch(it.url(it.id), quota),
            it.api.patch(directory, quota),
            it.snapshot("mine"),
            it.api.delete(snapshot),
            it.api.post(f"{snapshot}/command/remove", {}),
            it.command("remove", confirm=it.get(it.id, "deletion")["confirm"]),
        ):
            assert risk_codes(reply) == {"owned"}
        confirm = it.api.get(f"{system}/deletion").json()["confirm"]
        reply = it.api.post(f"{system}/command/remove", {"confirm": confirm, "keep_pools": True})
        assert risk_codes(reply) == {"owned"}
    assert (it.ceph("info"), it.ceph("snapshot ls")) == (before, [{"name": taken}])

    delay = {"who": "mgr", "name": "mgr/volumes/snapshot_clone_delay"}
    ceph.command("config set", **delay, value="15")
    try:
        it.calamari.wait_for(lambda: "snapshot_clone_delay" in it.calamari.ceph("config", "dump"))
        it.ceph("snapshot clone", snap_name=taken, target_sub_name=copy)
        copy = f"{it.filesystem}/_nogroup/{copy}"
        assert risk_codes(it.command("cancel_clone", copy)) == {"owned"}
    finally:
        ceph.command("config rm", **delay)
    it.calamari.wait_for(lambda: it.get(copy)["state"] == "complete", 90, 1)


@pytest.mark.usefixtures("reading_caps")
def test_its_user_gets_a_key_that_kernels_can_read(it: Subvolumes) -> None:
    ceph = it.calamari.cluster
    if "auth_allowed_ciphers" not in ceph.command("mon dump"):
        pytest.skip("This Ceph has only one type of key")
    it.done(it.create())
    ceph.command("mon set", name="auth_preferred_cipher", value="aes256k")
    try:
        it.done(it.command("authorize", user=it.user))
    finally:
        ceph.command("mon set", name="auth_preferred_cipher", value="aes")
    assert it.api.get(it.url(it.user, resource="cephx_user")).json()["key_type"] == "aes"


def test_a_pending_clone_keeps_its_snapshot_until_it_is_canceled(it: Subvolumes) -> None:
    ceph, copy = it.calamari.cluster, f"{it.id}-copy"
    snapshot = it.url(it.id, "s", resource="subvolume_snapshot")
    delay = {"who": "mgr", "name": "mgr/volumes/snapshot_clone_delay"}
    it.done(it.create())
    it.done(it.snapshot("other"))
    it.done(it.snapshot("s"))
    assert refusal(it.snapshot("s")) == (409, "conflict", "name")
    ceph.command("config set", **delay, value="25")
    try:
        it.calamari.wait_for(lambda: "snapshot_clone_delay" in it.calamari.ceph("config", "dump"))
        it.done(it.create(name=f"{it.name}-copy", clone_of=f"{it.id}/s"))
        row = it.get(copy)
        assert (row["state"], row["clone_of"]) == ("pending", f"{it.id}/s")
        assert it.api.get(snapshot).json()["pending_clones"] == [copy]
        assert it.api.delete(snapshot).status_code == 409
        assert it.api.delete(it.url(copy)).status_code == 409
        confirm = it.get(it.id, "deletion")["confirm"]
        assert "is being cloned" in failure(it, it.command("remove", confirm=confirm))
        assert len(it.ceph("snapshot ls")) == 2
        it.done(it.command("cancel_clone", copy))
    finally:
        ceph.command("config rm", **delay)
    it.calamari.wait_for(lambda: it.get(copy)["state"] == "canceled", 60, 1)
    it.calamari.wait_for(lambda: not it.api.get(snapshot).json()["has_pending_clones"], 60, 1)
    it.done(it.command("remove", copy, confirm=it.get(copy, "deletion")["confirm"]))
    it.done(it.api.delete(snapshot))
    it.ceph("rm", retain_snapshots=True)
    it.calamari.wait_for(lambda: it.get(it.id)["state"] == "snapshot-retained", interval=1)
    it.done(it.command("remove", confirm=it.get(it.id, "deletion")["confirm"]))
    it.calamari.wait_for(lambda: not {it.name, f"{it.name}-copy"} & set(it.names()), 60, 1)


@pytest.mark.parametrize("may_read_caps", [False, True])
@pytest.mark.refuses("subvolume authorize")
def test_only_its_own_users_are_changed(
    it: Subvolumes, request: pytest.FixtureRequest, may_read_caps: bool
) -> None:
    if may_read_caps:
        request.getfixturevalue("reading_caps")
    ceph, other = it.calamari.cluster, f"{it.id}-2"
    it.ceph("create")
    it.ceph("create", f"{it.name}-2")
    ceph.command("auth add", entity=f"{it.user}-rbd", caps=["mon", "profile rbd"])
    it.ceph("authorize", auth_id=f"{it.name}-cli")
    it.done(it.command("authorize", user=it.user, access="r"))
    before = ceph.command("auth export")

    for user in ("client.admin", "client.calamari", "client.bootstrap-osd"):
        assert refusal(it.command("authorize", user=user)) == (403, "protected", "user")
    assert refusal(it.command("authorize", user="client.../x")) == (400, "invalid", "user")
    for identifier, user in ((it.id, f"{it.user}-rbd"), (other, it.user)):
        reply = it.command("authorize", identifier, user=user)
        if may_read_caps:
            assert refusal(reply) == (409, "foreign_user", "user")
        else:
            assert "was not created by Calamari" in failure(it, reply)
    reply = it.command("deauthorize", user=f"{it.user}-cli")
    assert "was not created by Calamari" in failure(it, reply)
    assert it.command("authorize", user=it.user, access="r").status_code == 304
    assert ceph.command("auth export") == before

    key = (user_in_ceph(ceph, it.user) or {})["key"]
    authorize = partial(it.command, "authorize", user=it.user)
    it.done(refused_until_accepted(authorize, lambda: user_in_ceph(ceph, it.user), "wider_access"))
    assert {"user": it.user, "access": "rw"} in it.get(it.id, "access")
    assert (user_in_ceph(ceph, it.user) or {})["key"] == key
    it.done(it.command("deauthorize", user=it.user))
    assert user_in_ceph(ceph, it.user) is None
    assert it.command("deauthorize", user=it.user).status_code == 304
    it.done(it.api.delete(it.url(it.id)))
    assert user_in_ceph(ceph, f"{it.user}-cli") is not None


def test_of_simultaneous_creations_one_sets_the_quota(it: Subvolumes) -> None:
    with ThreadPoolExecutor(4) as pool:
        replies = list(pool.map(lambda size: it.create(quota_bytes=size * MIB), range(1, 5)))
    winners = [
        size
        for size, reply in enumerate(replies, 1)
        if reply.status_code != 409 and not it.calamari.wait_for_request(accepted(reply))["error"]
    ]
    assert [size * MIB for size in winners] == [it.ceph("info")["bytes_quota"]]


def test_groups_hold_subvolumes_and_the_list_tells_their_owners(it: Subvolumes) -> None:
    groups, group = it.url(resource="subvolume_group"), f"{it.filesystem}/{it.name}"
    uuid = "0b5e3f5c-7a51-4c0e-9d1b-3a2f8c6d4e10"
    it.done(it.api.post(groups, {"filesystem": it.filesystem, "name": it.name}))
    assert it.api.post(groups, {"filesystem": it.filesystem, "name": it.name}).status_code == 409
    for name in (uuid, f"csi-vol-{uuid}"):
        it.ceph("create", name, group_name=it.name)
    for key, value in (("name", "db"), ("namespace", "shop")):
        words = {"key_name": f"csi.storage.k8s.io/pvc/{key}", "value": value}
        it.ceph("metadata set", f"csi-vol-{uuid}", group_name=it.name, **words)
    assert it.api.delete(f"{groups}/{group}").status_code == 409

    def owners() -> list[Any]:
        rows = it.api.get(f"{it.url()}?group={it.name}&sort=name&limit=10").json()["results"]
        return [row["owner"] for row in rows if row["measured_at"]]

    it.calamari.wait_for(lambda: len(owners()) == 2, 90, 1)
    assert [(row["kind"], row["type"], row["name"], row["namespace"]) for row in owners()] == [
        ("manila", "share", uuid, None),
        ("kubernetes", "claim", "db", "shop"),
    ]
    assert len(it.api.get(f"{it.url()}?search=SHOP/db&measure=true").json()) == 1
    assert it.api.get(f"{groups}/{group}").json()["subvolumes"] == 2
    for name in (uuid, f"csi-vol-{uuid}"):
        assert risk_codes(it.api.delete(it.url(group, name))) == {"owned"}
        it.done(it.api.request("DELETE", it.url(group, name), {"accept_risks": ["owned"]}))
    it.done(it.api.delete(f"{groups}/{group}"))
    assert it.api.get(f"{groups}/{group}").status_code == 404


def test_odd_names_work_or_are_refused(it: Subvolumes) -> None:
    for name in ("a b", "a/b", "..", "-a", "_a", "ä", "$a", "a'", "a" * 101):
        assert refusal(it.create(name=name)) == (400, "invalid", "name")
    bad = {"filesystem": "none", "group": "..", "mode": "9", "data_pool": "rbd", "clone_of": "a"}
    for field, value in bad.items():
        assert refusal(it.create(**{field: value})) == (400, "invalid", field)
    for identifier in ("_nogroup/..", "../volumes", "_nogroup/.snap", "_nogroup", "none/none"):
        path = it.url(quote(f"{it.filesystem}/{identifier}", safe=""))
        assert (it.api.get(path).status_code, it.api.delete(path).status_code) == (404, 404)

    name = f"-{it.name} ä'$x, allow r"  # librados does not check what `ceph` does
    it.ceph("create", name)
    odd = quote(f"{it.filesystem}/_nogroup/{name}", safe="")
    it.done(it.api.patch(it.url(odd), {"quota_bytes": 4 * MIB}))
    assert it.get(odd)["quota_bytes"] == 4 * MIB
    assert "into a cap" in failure(it, it.command("authorize", odd, user=it.user))
    it.done(it.api.delete(it.url(odd)))


def test_the_command_line_does_the_same(it: Subvolumes) -> None:
    def ctl(*words: str, status: int = 0) -> str:
        done = it.calamari.server.ctl(
            "subvolume", *words, "--cluster", it.calamari.fsid, check=False
        )
        assert done.returncode == status, done.stderr
        return str(done.stderr if status else done.stdout)

    ctl("create", it.id, "--quota=8M")
    ctl("resize", it.id, "--quota=1G")
    row = ctl("list", "--search", it.name, "--measure").splitlines()[1]
    assert row.split()[:4] == [it.id, "complete", "0B", "1GiB"]
    ctl("authorize", it.id, it.user, "--access=r")
    assert f"ceph-fuse --name={it.user} " in ctl("mount", it.id)
    ctl("snap", "create", f"{it.id}/s")
    assert ctl("snap", "list", it.id).splitlines()[1].startswith("s ")
    confirm = ctl("remove", it.id, status=1).partition("confirm with: ")[2].strip()
    ctl("remove", it.id, "--confirm", confirm)


def test_a_file_system_that_is_down_gives_a_stale_list_and_clear_errors(it: Subvolumes) -> None:
    ceph = it.calamari.cluster
    it.done(it.create())
    assert it.id in [row["id"] for row in it.get()]
    ceph.command("fs fail", fs_name=it.filesystem)
    try:
        it.calamari.wait_for(lambda: it.api.get(it.url()).headers["X-Calamari-Stale"] == "true", 60)
        assert it.id in [row["id"] for row in it.get()]
        for reply in (it.create(name="other"), it.api.delete(it.url(it.id)), it.snapshot("s")):
            assert (reply.status_code, "metadata server" in reply.text) == (503, True), reply
    finally:
        ceph.command("fs set", fs_name=it.filesystem, var="joinable", val="true")
    it.calamari.wait_for(
        lambda: it.api.get(it.url()).headers["X-Calamari-Stale"] == "false", 120, 1
    )

"""Each profile of the manual does what it says, and no fix for a missing cap undoes another."""

from __future__ import annotations

import json
import re
import zlib
from collections.abc import Iterator
from pathlib import Path
from uuid import uuid4

import pytest

from calamari_demo import processes
from calamari_demo.ceph_cluster import CephCluster
from tests.fixtures.agent import REPOSITORY, LoadAgent
from tests.fixtures.cephx import user_in_ceph
from tests.fixtures.pasting import paste

pytestmark = [pytest.mark.slow, pytest.mark.rotating("ceph20"), pytest.mark.timeout(600)]

USER = "client.profiled"
READING = ["report", "maps", "pgs", "log", "preview"]
MANAGING = ["flag", "subvolume_group"]
STORAGE = ["list_images", "create_image", "cephx", "browse", "quota", "s3", "nfs"]
PROFILES = {
    "read-only": READING,
    "manage": READING + MANAGING,
    "manage with storage": READING + MANAGING + STORAGE,
}


class Operations:
    """Each returns the agent's error message, which is empty if it has worked."""

    def __init__(self, ceph: CephCluster, agent) -> None:
        self.ceph, self.agent = ceph, agent
        pools = ceph.command("osd lspools")
        self.pool = next(it["poolnum"] for it in pools if it["poolname"] == "rbd")

    def run(self, prefix, **arguments):
        commands = [[prefix, arguments]]
        return self.agent.rados_commands(self.ceph.fsid, "ceph", commands)["error_status"]

    def report(self):
        server, clusters = self.agent.get_heartbeats()
        return "" if clusters and not server["problems"] else str(server["problems"])

    def maps(self):
        kinds = ["osd_map", "mon_map", "mds_map", "health", "pg_summary", "config"]
        found = self.agent.get_cluster_objects("ceph", kinds)
        return "" if all(f"'{kind}'" in repr(found) for kind in kinds) else repr(found)

    def pgs(self):
        return self.run("pg ls", pool=self.pool)

    def log(self):
        return self.run("log last")

    def preview(self):
        found = self.agent.preview(self.ceph.fsid, "ceph", {"weights": [[0, 0.5]]})
        return "" if found.get("pgs") else repr(found)

    def flag(self):
        return self.run("osd set", key="noscrub") or self.run("osd unset", key="noscrub")

    def subvolume_group(self):
        group = {"vol_name": "shared", "group_name": "g", "__target__": ["mgr"]}
        return self.run("fs subvolumegroup create", **group)

    def list_images(self):
        reply = self.agent.rbd_images(self.ceph.fsid, "ceph", [[self.pool, "rbd"]], None, True)
        assert isinstance(json.loads(zlib.decompress(reply["changed"])), list)
        found = reply["namespaces"][0]["problem"]
        if not reply["unread"]:
            return ""
        assert found["code"] == "no_list_caps", found
        assert "not active" not in found["message"]
        return f"{found['message']} (fix: {found['fix']})"

    def create_image(self):
        name = f"caps-{uuid4().hex[:8]}"
        target = {"pool": "rbd", "pool_id": self.pool, "namespace": "", "name": name}
        make = {"args": ["create", "--pool=rbd", "--size=1M"], "token": name, "metadata": {}}
        error = self.run("calamari rbd make", target=target, **make)
        if not error:
            processes.run(["rbd", "-c", str(self.ceph.conf), "rm", f"rbd/{name}"])
        return error

    def cephx(self):
        return self.run("calamari cephx ls")

    def browse(self):
        return self.run("calamari cephfs browse", filesystem="shared", path="/")

    def quota(self):
        quotas = {"quota_files": 10**9}
        return self.run("calamari cephfs quota", filesystem="shared", path="/", quotas=quotas)

    def s3(self):
        # Its S3 key, which it has kept, would work without any cap
        for kept in Path(self.agent.__opts__["cachedir"]).glob("calamari/s3-*.json"):
            kept.unlink()
        return self.run("calamari s3 user ls")

    def nfs(self):
        return self.run("calamari nfs ls")


@pytest.fixture(scope="module")
def storage(ceph: CephCluster, cephfs, radosgw) -> Iterator[None]:
    ceph.command("osd pool create", pool=".nfs", pg_num=1, yes_i_really_mean_it=True)
    ceph.command("osd pool application enable", pool=".nfs", app="nfs")
    ceph.wait_for_health()
    yield
    ceph.command("osd pool delete", pool=".nfs", pool2=".nfs", yes_i_really_really_mean_it=True)


@pytest.fixture
def with_profile(ceph: CephCluster, storage, load_agent: LoadAgent, tmp_path: Path):
    """The user is created by the manual's command, and its keyring by the agent's fix."""

    def operations(profile: str) -> Operations:
        manual = (REPOSITORY / "docs/connections.md").read_text()
        row = {
            "read-only": "`read_only`",
            "manage": "`manage`",
            "manage with storage": "`storage` for [^|]*",
        }[profile]
        (caps,) = re.findall(rf"^\| {row} \| `(.*?)`", manual, re.MULTILINE)
        paste(ceph, f"ceph auth get-or-create {USER} {caps}")
        agent = load_agent(client_name=USER, keyring=str(tmp_path / "keyring"))
        (missing,) = agent.get_heartbeats()[0]["problems"]
        paste(ceph, missing["fix"])
        assert (tmp_path / "keyring").stat().st_mode & 0o777 == 0o600
        return Operations(ceph, agent)

    yield operations
    ceph.command("auth rm", entity=USER)


@pytest.mark.parametrize("profile", ["read-only", "manage with storage"])
def test_a_profile_allows_what_the_manual_says(with_profile, profile: str) -> None:
    operations = with_profile(profile)
    errors = {name: getattr(operations, name)() for name in PROFILES["manage with storage"]}
    assert [name for name in errors if not errors[name]] == PROFILES[profile], errors
    assert [check for check in operations.agent.diagnose() if not check["ok"]] == []


def test_after_following_each_message_in_turn_everything_works(
    ceph: CephCluster, with_profile
) -> None:
    operations = with_profile("manage")
    assert [getattr(operations, name)() for name in PROFILES["manage"]] == [""] * 7
    own = 'allow command "osd tree"'
    ceph.command("auth caps", entity=USER, caps=["mon", f"allow r, {own}", "mgr", "allow r"])
    key = user_in_ceph(ceph, USER)["key"]
    # The cap for the images would also serve those after it
    for name in ["flag", "list_images", "nfs", "s3", "cephx", "browse", "quota", "create_image"]:
        paste(ceph, error := getattr(operations, name)())
        assert error, f"{name} has worked without its cap"
    errors = {name: getattr(operations, name)() for name in PROFILES["manage with storage"]}
    assert not any(errors.values()), errors
    after = user_in_ceph(ceph, USER)
    assert (after["key"], own in after["caps"]["mon"]) == (key, True)


def test_a_change_of_an_image_needs_only_one_fix(ceph: CephCluster, with_profile) -> None:
    operations = with_profile("manage")
    paste(ceph, operations.create_image())
    assert user_in_ceph(ceph, USER)["caps"]["osd"] == "profile rbd"
    assert (operations.create_image(), operations.list_images()) == ("", "")

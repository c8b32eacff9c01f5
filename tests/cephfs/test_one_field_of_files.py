"""Pools and CephFS objects that Ceph's own tools made: a change of one field leaves all others.

Specs have no directories and no schedules, and only `calamari api` changes a pool's settings.
"""

from __future__ import annotations

import os

import pytest

from calamari_api.catalogue import declarations
from calamari_api.fields import fields_of
from tests.client.test_remote_command_line import remote as remote
from tests.fixtures.cephfs import agent_with_mds_cap, mounted, schedule_module, wait_until_served
from tests.fixtures.changes import carried_out, pool_named
from tests.fixtures.erasure import erasure as erasure
from tests.fixtures.one_field import changes_only
from tests.fixtures.release import ceph_release

pytestmark = [pytest.mark.slow, pytest.mark.rotating("ceph18", "ceph20"), pytest.mark.timeout(400)]

GIB = 2**30
POOL = {
    **{"pg_autoscale_mode": "warn", "pg_num_min": 1, "pg_num_max": 64, "pg_autoscale_bias": 2},
    **{"target_size_ratio": 0.123456789, "recovery_priority": 3, "recovery_op_priority": 2},
    **{"compression_mode": "passive", "compression_algorithm": "zstd", "csum_type": "xxhash32"},
    **{"compression_required_ratio": 0.7, "compression_min_blob_size": 8192, "scrub_priority": 4},
    **{"compression_max_blob_size": 65536, "csum_min_block": 4096, "csum_max_block": 8192},
    **{"scrub_min_interval": 7200, "scrub_max_interval": 9000, "deep_scrub_interval": 99000},
    **dict.fromkeys(("bulk", "noscrub", "nodeep-scrub", "write_fadvise_dontneed"), "true"),
    "nopgchange": "true",
}
OF_TYPE = {
    "replicated": {"min_size": 1},
    "erasure": {"min_size": 3, "allow_ec_overwrites": "true", "fast_read": "true"},
}
DIRECTORY = {
    **{"ceph.quota.max_bytes": GIB, "ceph.quota.max_files": 500, "ceph.dir.pin": 0},
    **{"ceph.dir.layout.stripe_count": 2, "ceph.dir.layout.pool_namespace": "own", "user.a": "b"},
}


@pytest.fixture(scope="module")
def mount(calamari, cephfs, tmp_path_factory):
    wait_until_served(calamari, cephfs)
    ceph, place = calamari.cluster, tmp_path_factory.mktemp("fs") / "mnt"
    with agent_with_mds_cap(ceph), mounted(ceph, cephfs, place):
        yield place


def patch(calamari, path, **body):
    carried_out(calamari, calamari.admin.patch(calamari.cluster_path(path), body))


def send_back(calamari, path):
    """All writable fields, as GET shows them, are valid and change nothing."""
    update = declarations()[path.partition("/")[0]].update
    url, writable = calamari.cluster_path(path), {it.name for it in fields_of(update.input)}
    body = {name: it for name, it in calamari.admin.get(url).json().items() if name in writable}
    assert body
    reply = calamari.admin.patch(url, body)
    assert reply.status_code == 304, reply.text


def furnish(directory):
    for name, value in DIRECTORY.items():
        os.setxattr(directory, name, str(value).encode())


def attributes(directory):
    owner = {name: getattr(directory.stat(), f"st_{name}") for name in ("mode", "uid", "gid")}
    return owner | {name: os.getxattr(directory, name) for name in DIRECTORY}


@pytest.mark.parametrize("kind", OF_TYPE)
def test_a_pool(calamari, erasure, pool_name, kind, remote, declared):
    with calamari.cluster.commands() as command:
        command(
            "osd pool create", pool=pool_name, pg_num=1, **(erasure if kind == "erasure" else {})
        )
        command("osd pool application enable", pool=pool_name, app="own")
        command("osd pool application set", pool=pool_name, app="own", key="a", value="b")
        for name, value in (POOL | OF_TYPE[kind]).items():
            command("osd pool set", pool=pool_name, var=name, val=str(value))
        command("osd pool mksnap", pool=pool_name, snap="kept")
        for field in ("max_bytes", "max_objects"):
            command("osd pool set-quota", pool=pool_name, field=field, val="1000000007")
    calamari.wait_for(lambda: (pool_named(calamari, pool_name) or {}).get("quota_max_objects"), 60)
    path = f"pool/{pool_named(calamari, pool_name)['id']}"

    def only(field):
        def dump():
            pools = calamari.cluster.command("osd dump")["pools"]
            return next(it for it in pools if it["pool_name"] == pool_name)

        return changes_only(dump, field, ignore=["last_change", "read_balance"])

    send_back(calamari, path)
    with only("options.compression_mode"):
        patch(calamari, path, compression_mode="force")
    with only("application_metadata.more"):
        patch(calamari, path, applications=["own", "more"])
    with only("quota_max_objects"):
        remote(f"""api patch {calamari.cluster_path(path)} -d '{{"quota_max_objects": 9}}'""")
    with only("quota_max_bytes"):
        declared.apply({"pools": [{"name": pool_name, "application": "own", "quota": "2G"}]})
    if kind == "replicated":
        with only("size"):
            declared.apply({"pools": [{"name": pool_name, "size": 2}]})
        with only("size"):  # Ceph itself would reset min_size
            patch(calamari, path, size=3)


def test_a_file_system(calamari, mount, declared):
    def set_(name, value):
        calamari.cluster.command("fs set", fs_name="shared", var=name, val=str(value))

    def only(*fields, ignore=()):
        def dump():
            return calamari.cluster.command("fs get", fs_name="shared")["mdsmap"]

        return changes_only(dump, *fields, ignore=["epoch", "modified", "info", *ignore])

    settings = {"max_file_size": 2**41, "session_timeout": 90, "session_autoclose": 400}
    for name, value in (settings | {"allow_new_snaps": "true", "standby_count_wanted": 3}).items():
        set_(name, value)
    calamari.ceph("fs", "required_client_features", "shared", "add", "reply_encoding")
    with only("standby_count_wanted"):
        patch(calamari, "filesystem/shared", standby_count_wanted=1)
    send_back(calamari, "filesystem/shared")
    with only("standby_count_wanted"):
        calamari.server.ctl("fs", "update", "shared", "--standby-count-wanted", "0")
    same_flag = "flags_state.allow_standby_replay"
    with only("flags", ignore=[same_flag, "ever_allowed_features", "explicitly_allowed_features"]):
        declared.apply({"filesystems": [{"name": "shared", "standby_replay": True}]})
    set_("allow_standby_replay", "false")


def test_a_subvolume_and_its_group(calamari, mount, declared):
    ceph, owner = calamari.cluster, {"uid": 7, "gid": 8, "pool_layout": "cephfs.shared.data"}
    group = {"vol_name": "shared", "group_name": "team"}
    which, identifier = group | {"sub_name": "a"}, "shared/team/a"
    ceph.command("fs subvolumegroup create", **group, **owner, mode="751")
    more = {"earmark": "nfs"} if ceph_release() >= 20 else {}
    ceph.command("fs subvolume create", **which, **owner, **more, mode="2750")
    ceph.command("fs subvolume metadata set", **which, key_name="a", value="b")
    ceph.command("fs subvolume snapshot create", **which, snap_name="kept")
    top, own = (
        mount / "volumes/team",
        mount / ceph.command("fs subvolume info", **which)["path"][1:],
    )
    furnish(top)
    furnish(own)
    calamari.ceph("fs", "subvolume", "authorize", "shared", "a", "guest", "--group_name=team")

    def dump():
        verbs = "info", "metadata ls", "snapshot ls", "authorized_list"
        found = {verb: ceph.command(f"fs subvolume {verb}", **which) for verb in verbs}
        return found | {"group": attributes(top), "own": attributes(own)}

    def only_the_quota():
        ignore = "info.ctime", "own.ceph.quota.max_bytes"
        return changes_only(dump, "info.bytes_quota", ignore=ignore)

    try:
        send_back(calamari, f"subvolume/{identifier}")
        with only_the_quota():
            patch(calamari, f"subvolume/{identifier}", quota_bytes=GIB // 2)
        with only_the_quota():
            calamari.server.ctl("subvolume", "resize", identifier, "--quota", "256M")
        entry = {"filesystem": "shared", "group": "team"}
        with only_the_quota():  # Ceph would reset the group if it were created again for `b`
            both = [entry | {"name": "a", "quota": "128M"}, entry | {"name": "b"}]
            declared.apply({"subvolumes": both})
    finally:
        ceph.command("auth rm", entity="client.guest")


def test_a_directory(calamari, mount):
    directory, path = mount / "home", "fs_directory/shared/home"
    directory.mkdir(0o750)
    furnish(directory)
    if ceph_release() == 16:  # later releases take only multiples of 4096
        os.setxattr(directory, "ceph.quota.max_bytes", b"1000000007")
    send_back(calamari, path)
    with changes_only(lambda: attributes(directory), "ceph.quota.max_files"):
        patch(calamari, path, quota_files=600)
    with changes_only(lambda: attributes(directory), "ceph.quota.max_bytes"):
        calamari.server.ctl("fs", "dir", "quota", "shared/home", "--size", "2G")
    row = calamari.admin.get(calamari.cluster_path(path)).json()
    assert row["inode"] == directory.stat().st_ino


@pytest.fixture(scope="module")
def schedule(calamari, mount):
    with schedule_module(calamari) as command:
        yield command


@pytest.mark.parametrize("name", ["directory", "subvolume"])
def test_a_schedule_with_one_paused_interval(calamari, mount, schedule, name):
    where, identifier = {"path": "/directory"}, "shared/directory"
    if name == "directory":
        (mount / name).mkdir()
    elif ceph_release() == 16:
        pytest.skip("The schedules of Ceph 16 know no subvolumes")
    else:
        calamari.cluster.command("fs subvolume create", vol_name="shared", sub_name=name)
        where, identifier = {"path": "/", "subvol": name}, f"shared/volumes/_nogroup/{name}"
    for interval in ("1h", "52w"):
        schedule("add", **where, snap_schedule=interval, start="2020-01-01T02:30:00")
    schedule("retention add", **where, retention_spec_or_period="2n3m4h7d5w6M1y")
    schedule("deactivate", **where, repeat="1h")
    path = f"fs_schedule/{identifier}"

    def only(field, ignore=()):
        def dump():
            return {it["schedule"]: it for it in schedule("status", **where)}

        return changes_only(dump, f"1h.{field}", f"52w.{field}", ignore=ignore)

    row = calamari.admin.get(calamari.cluster_path(path)).json()
    assert {it["unit"]: it["active"] for it in row["intervals"]} == {"hours": False, "weeks": True}
    send_back(calamari, path)
    with only("retention.d"):
        patch(calamari, path, keep_daily=14)
    with only("retention.w"):
        calamari.server.ctl("fs", "schedule", "update", identifier, "--keep-weekly", "8")
    with only("start", ignore=["1h.created", "52w.created"]):
        patch(calamari, path, start="2020-01-01T03:45Z")

"""Snapshot schedules mean the same on each release, and delete no snapshot unasked."""

from __future__ import annotations

import os
from collections.abc import Iterator
from datetime import UTC, datetime, timedelta
from pathlib import Path
from typing import Any
from urllib.parse import quote

import pytest

from tests.fixtures.cephfs import (
    agent_with_mds_cap,
    mounted,
    schedule_module_restored,
    wait_until_served,
)
from tests.fixtures.changes import carried_out
from tests.fixtures.refusals import risk_codes
from tests.fixtures.release import ceph_release
from tests.fixtures.stack import Calamari

pytestmark = [pytest.mark.slow, pytest.mark.rotating("ceph18", "ceph20"), pytest.mark.timeout(500)]
DAILY = {"every": 1, "unit": "days"}


@pytest.fixture(scope="module")
def mount(calamari: Calamari, cephfs: str, tmp_path_factory: Any) -> Iterator[Path]:
    ceph = calamari.cluster
    wait_until_served(calamari, cephfs)
    with (
        schedule_module_restored(calamari),
        agent_with_mds_cap(ceph, "allow r"),
        mounted(ceph, cephfs, tmp_path_factory.mktemp("fs") / "mnt") as place,
    ):
        yield place


def create(calamari: Calamari, **body: Any) -> Any:
    where = {} if "subvolume" in body else {"filesystem": "shared"}
    return calamari.admin.post(calamari.cluster_path("fs_schedule"), where | DAILY | body)


def url(calamari: Calamari, path: str, name: str = "shared") -> str:
    return calamari.cluster_path(f"fs_schedule/{quote(name + path, safe='')}")


def in_ceph(calamari: Calamari, path: str) -> Any:
    return calamari.cluster.command("fs snap-schedule status", path=path, fs="shared")


def refusal(reply: Any) -> tuple[int, str | None]:
    return reply.status_code, reply.json().get("field")


def test_the_first_schedule_enables_the_module_and_months_are_months(
    calamari: Calamari, mount: Path
) -> None:
    path = "/a 'b' $ä_"
    (mount / path[1:]).mkdir()
    assert calamari.admin.get(calamari.cluster_path("fs_schedule")).json() == []
    reply = create(calamari, path=f"{path}/", unit="months", keep_monthly=12, keep_daily=7)
    assert "enabling the manager module" in carried_out(calamari, reply, 200)["headline"]

    (held,) = in_ceph(calamari, path)
    months = {"M": 12} if ceph_release() >= 18 else {"M": 12, "m": 12}
    assert (held["schedule"], held["retention"], held["active"]) == (
        "30d",
        {"d": 7, **months},
        True,
    )
    (row,) = calamari.admin.get(calamari.cluster_path("fs_schedule")).json()
    assert [(each["every"], each["unit"]) for each in row["intervals"]] == [(1, "months")]
    assert (row["path"], row["keep_monthly"], row["keep_minutely"]) == (path, 12, 0)
    assert refusal(create(calamari, path=path)) == (409, "path")
    same = {"every": 30, "unit": "days", "keep_monthly": 12}
    assert calamari.admin.patch(url(calamari, path), same).status_code == 304
    carried_out(calamari, calamari.admin.delete(url(calamari, path)))
    assert in_ceph(calamari, path) == []
    assert calamari.admin.delete(url(calamari, path)).status_code == 404


@pytest.mark.refuses("fs_schedule update")
def test_keeping_less_needs_to_be_allowed(calamari: Calamari, mount: Path) -> None:
    (mount / "kept").mkdir()
    carried_out(calamari, create(calamari, path="/kept", keep_daily=7), 200)
    admin, path = calamari.admin, url(calamari, "/kept")
    # Without a snapshot, there is nothing to lose
    carried_out(calamari, admin.patch(path, {"keep_daily": 5}))
    carried_out(calamari, admin.patch(path, {"keep_daily": 7}))
    (mount / "kept/.snap/scheduled-2020-01-01-00_00_00_UTC").mkdir()
    for change in ({"keep_daily": 6}, {"keep_daily": 0}, {"every": 6, "unit": "hours"}):
        assert risk_codes(admin.patch(path, change)) == {"data_lost"}
    assert in_ceph(calamari, "/kept")[0]["retention"] == {"d": 7}
    assert refusal(admin.patch(path, {"keep_weekly": 93})) == (400, "keep_weekly")
    carried_out(calamari, admin.patch(path, {"keep_daily": 8, "keep_weekly": 4, "every": 2}))
    carried_out(calamari, admin.patch(path, {"active": False}))
    carried_out(calamari, admin.patch(path, {"keep_daily": 0, "allow_deletion": True}))
    (held,) = in_ceph(calamari, "/kept")
    assert (held["schedule"], held["retention"], held["active"]) == ("2d", {"w": 4}, False)


@pytest.mark.refuses("fs_schedule create")
def test_snapshots_are_made_and_only_scheduled_ones_are_deleted(
    calamari: Calamari, mount: Path
) -> None:
    snapshots, old = mount / "run" / ".snap", "scheduled-2020-01-01-00_00_00_UTC"
    snapshots.parent.mkdir()
    for name in (old, "mine"):
        (snapshots / name).mkdir()
    assert refusal(create(calamari, path="/run", keep_last=1)) == (409, "path")
    assert risk_codes(create(calamari, path="/run")) == {"data_lost"}
    carried_out(calamari, create(calamari, path="/run", accept_risks=["data_lost"]), 200)
    path = url(calamari, "/run")
    assert risk_codes(calamari.admin.patch(path, {"keep_last": 1})) == {"data_lost"}
    soon = (datetime.now(UTC) + timedelta(seconds=30)).isoformat()
    change = {"keep_last": 1, "start": soon, "allow_deletion": True}
    carried_out(calamari, calamari.admin.patch(path, change))
    calamari.wait_for(lambda: calamari.admin.get(path).json()["deleted"] == 1, 90, 2)
    mine, made = sorted(os.listdir(snapshots))
    assert (mine, made > old) == ("mine", True)
    carried_out(calamari, calamari.admin.delete(path))
    assert sorted(os.listdir(snapshots)) == [mine, made]


def test_the_snapshots_of_a_subvolume_are_those_that_ceph_lists_for_it(
    calamari: Calamari, mount: Path
) -> None:
    ceph, subvolume = calamari.cluster, "shared/_nogroup/one"
    ceph.ceph("fs", "subvolume", "create", "shared", "one")
    inner = ceph.ceph("fs", "subvolume", "getpath", "shared", "one").strip()
    assert refusal(create(calamari, path=inner)) == (400, "path")
    soon = (datetime.now(UTC) + timedelta(seconds=30)).isoformat()
    carried_out(calamari, create(calamari, subvolume=subvolume, start=soon), 200)
    assert (
        calamari.admin.get(url(calamari, "/volumes/_nogroup/one")).json()["subvolume"] == subvolume
    )
    listing = "fs", "subvolume", "snapshot", "ls", "shared", "one"
    calamari.wait_for(lambda: "scheduled-" in ceph.ceph(*listing), 90, 3)


def test_a_schedule_that_was_added_in_a_shell_is_shown_and_changed(
    calamari: Calamari, mount: Path
) -> None:
    (mount / "shell").mkdir()
    carried_out(calamari, create(calamari, path="/"), 200)
    for interval in ("1h", "1w"):
        calamari.cluster.ceph("fs", "snap-schedule", "add", "/shell/", interval, "--fs=shared")
    months = "6M" if ceph_release() >= 18 else "6m"
    calamari.cluster.ceph(
        "fs", "snap-schedule", "retention", "add", "/shell/", months, "--fs=shared"
    )
    row = calamari.admin.get(url(calamari, "/shell")).json()
    assert ({each["unit"] for each in row["intervals"]}, row["keep_monthly"]) == (
        {"hours", "weeks"},
        6,
    )

    def ctl(*words: str) -> str:
        return calamari.server.ctl("fs", "schedule", *words, "--cluster", calamari.fsid).stdout

    ctl("update", "shared/shell", "--every", "week")
    assert [each["schedule"] for each in in_ceph(calamari, "/shell/")] == ["1w"]
    assert "6 monthly" in ctl("list")
    ctl("remove", "shared")
    ctl("create", "--directory", "shared", "--every", "6 hours", "--keep-last", "3")
    assert in_ceph(calamari, "/")[0]["retention"] == {"n": 3}


@pytest.mark.parametrize(
    ("body", "field"),
    [
        *(({"path": path}, "path") for path in ("/none", "a", "/a/../b", "/a\nb", "/.snap")),
        ({"path": "/", "filesystem": "none"}, "filesystem"),
        *(({"subvolume": it}, "subvolume") for it in ("shared/_nogroup/none", "shared/x", "a/b/c")),
        ({"path": "/", "unit": "M"}, "unit"),
        ({"path": "/", "every": 0}, "every"),
        ({"path": "/", "start": "2030-01-01T00:00"}, "start"),
    ],
)
def test_bad_input_is_refused(calamari: Calamari, mount: Path, body: Any, field: str) -> None:
    assert refusal(create(calamari, **body)) == (400, field)


def test_a_successor_of_a_file_system_inherits_no_schedule(calamari: Calamari, mount: Path) -> None:
    if ceph_release() == 18:
        pytest.xfail("its manager keeps the database of a deleted file system open")
    admin, systems = calamari.admin, calamari.cluster_path("filesystem")
    for with_schedule in (False, True, False):
        calamari.wait_for(lambda: calamari.cluster.command("fs dump")["standbys"], 60, 0.5)
        carried_out(
            calamari, admin.post(systems, {"name": "again", "standby_count_wanted": 0}), 150
        )
        assert admin.get(url(calamari, "", "again")).status_code == 404
        if with_schedule:
            calamari.cluster.ceph("fs", "subvolume", "create", "again", "one")
            carried_out(calamari, create(calamari, filesystem="again", path="/", keep_last=2), 200)
        wait_until_served(calamari, "again")

        def removal() -> Any:
            confirm = admin.get(f"{systems}/again/deletion").json()["confirm"]
            reply = admin.post(
                f"{systems}/again/command/remove", {"confirm": confirm} if confirm else {}
            )
            return reply.status_code != 409 and [reply]  # its size may still be rising

        carried_out(calamari, calamari.wait_for(removal, 60)[0], 120)

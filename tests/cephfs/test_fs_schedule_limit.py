"""A schedule that Ceph's limit of snapshots stops, or will stop, does not look as if it worked."""

from __future__ import annotations

import os
import time
from datetime import UTC, datetime, timedelta

import pytest

from tests.fixtures.cephfs import agent_with_mds_cap, mounted, schedule_module, wait_until_served
from tests.fixtures.changes import carried_out

pytestmark = [pytest.mark.slow, pytest.mark.rotating("ceph18", "ceph20"), pytest.mark.timeout(400)]

LIMIT = {"who": "mds", "name": "mds_max_snaps_per_dir"}


@pytest.fixture(scope="module")
def mount(calamari, cephfs, tmp_path_factory):
    wait_until_served(calamari, cephfs)
    ceph, place = calamari.cluster, tmp_path_factory.mktemp("fs") / "mnt"
    ceph.command("config set", **LIMIT, value="5")
    with agent_with_mds_cap(ceph, "allow r"), mounted(ceph, cephfs, place):
        yield place
    ceph.command("config rm", **LIMIT)


@pytest.fixture(scope="module")
def schedule(calamari, mount):
    with schedule_module(calamari) as command:
        yield command


def url(calamari, path):
    return calamari.cluster_path(f"fs_schedule/shared{path}")


def state(calamari, path):
    row = calamari.admin.get(url(calamari, path)).json()
    return row["state"], (row["problem"] or {}).get("code")


def test_one_snapshot_of_a_directory_above_stops_it_and_an_event_says_so(calamari, mount, schedule):
    snapshots = mount / "top/full/.snap"
    snapshots.parent.mkdir(parents=True)
    (mount / "top/.snap/manual").mkdir()
    for day in "1234":
        (snapshots / f"scheduled-2020-01-0{day}-00_00_00_UTC").mkdir()
    before, due = set(os.listdir(snapshots)), datetime.now(UTC) + timedelta(seconds=10)
    start = f"{due - timedelta(days=1):%Y-%m-%dT%H:%M:%S}"
    schedule("add", path="/top/full", snap_schedule="1d", start=start)
    calamari.restart("cthulhu")  # it looks at once, and then only every few minutes
    events, words = calamari.cluster_path("event"), "of /top/full in shared have stopped"
    calamari.wait_for(lambda: words in calamari.admin.get(events).text, 150, 1)

    time.sleep(max(0, due.timestamp() + 3 - time.time()))
    (held,) = schedule("status", path="/top/full")
    assert (held["active"], held["created_count"], set(os.listdir(snapshots))) == (True, 0, before)
    calamari.wait_for(lambda: state(calamari, "/top/full") == ("stopped", "snapshot_limit"), 30)
    assert "STOPPED: /top/full has 5" in calamari.server.ctl("fs", "schedule", "list").stdout
    fewer = {"keep_last": 3, "allow_deletion": True}
    carried_out(calamari, calamari.admin.patch(url(calamari, "/top/full"), fewer))
    calamari.wait_for(lambda: state(calamari, "/top/full") == ("active", None), 30)


def test_a_schedule_that_will_stop_one_below_it_is_warned_of(calamari, mount, schedule):
    (mount / "outer/inner").mkdir(parents=True)

    def create(path):
        body = {"filesystem": "shared", "path": path, "every": 1, "unit": "weeks", "keep_last": 3}
        reply = calamari.admin.post(calamari.cluster_path("fs_schedule"), body)
        return carried_out(calamari, reply)["headline"]

    assert "warning" not in create("/outer/inner")
    assert "snapshots stop at Ceph's limit of 5" in create("/outer")
    calamari.wait_for(lambda: state(calamari, "/outer/inner") == ("active", "limit_ahead"), 30)
    assert state(calamari, "/outer") == ("active", None)

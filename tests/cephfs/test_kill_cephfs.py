"""cthulhu or the agent is killed while a file system is created or deleted: the request finishes,
and a repetition harms nothing that is newer than its plan."""

from __future__ import annotations

import time
from pathlib import Path
from typing import Any

import pytest

from tests.fixtures.agent import LoadAgent
from tests.fixtures.cephfs import (
    agent_with_mds_cap,
    filesystems_in_ceph,
    mounted,
    schedule_module_restored,
    wait_until_served,
)
from tests.fixtures.changes import accepted, carried_out, ceph_pools
from tests.fixtures.freezing import SALT_IN_TIME, host_of, kill_minion
from tests.fixtures.seeds import seeded
from tests.fixtures.stack import Calamari

pytestmark = [pytest.mark.slow, pytest.mark.blocking("ceph20"), pytest.mark.timeout(900)]
NEW = {"name": "brief", "standby_count_wanted": 0}


def wait_for_a_standby(calamari: Calamari) -> None:
    calamari.wait_for(lambda: calamari.cluster.command("fs dump")["standbys"], 60, 0.5)


@pytest.mark.parametrize("victim", ["agent", "cthulhu"])
def test_creation_a_schedule_and_deletion_finish(
    calamari: Calamari, cephfs: str, victim: str
) -> None:
    moments, admin, ceph = seeded(victim), calamari.admin, calamari.cluster
    systems, schedules = calamari.cluster_path("filesystem"), calamari.cluster_path("fs_schedule")

    def survives(reply: Any, within: float) -> None:
        request = accepted(reply)
        minion = calamari.wait_for(
            lambda: admin.get(f"request/{request}").json()["server"], interval=0.01
        )
        time.sleep(moments.uniform(0.2, within))
        if victim == "cthulhu":
            calamari.kill("cthulhu")
            calamari.start("cthulhu")
        else:
            kill_minion(calamari, minion)
            calamari.salt.start_minion(host_of(calamari, minion))
        row = calamari.wait_for_request(request, 2 * SALT_IN_TIME)
        assert (row["phase"], row["error"]) == ("complete", False), row
        wait_until_served(calamari, cephfs)

    wait_until_served(calamari, cephfs)
    wait_for_a_standby(calamari)
    pools = ceph_pools(calamari).keys()
    with agent_with_mds_cap(ceph, "allow r"), schedule_module_restored(calamari):
        survives(admin.post(systems, NEW), 3)
        wait_until_served(calamari, "brief")
        body = {"filesystem": "brief", "path": "/", "every": 1, "unit": "days", "keep_daily": 7}
        survives(admin.post(schedules, body), 3)
        row = admin.get(f"{schedules}/brief").json()
        assert (len(row["intervals"]), row["keep_daily"], row["active"]) == (1, 7, True)
        survives(admin.delete(f"{systems}/brief"), 2)
    assert list(filesystems_in_ceph(ceph)) == [cephfs]
    assert ceph_pools(calamari).keys() == pools


def test_a_late_deletion_spares_new_data_and_a_successor(
    calamari: Calamari, cephfs: str, load_agent: LoadAgent, tmp_path: Path
) -> None:
    admin, ceph, systems = calamari.admin, calamari.cluster, calamari.cluster_path("filesystem")

    def create() -> Any:
        wait_for_a_standby(calamari)
        carried_out(calamari, admin.post(systems, NEW), 150)
        return filesystems_in_ceph(ceph)["brief"]

    def delete(system: Any, if_empty: bool) -> Any:
        """What a request sends, at any later time."""
        which = {"filesystem": "brief", "fscid": system["id"], "if_empty": if_empty}
        pools = system["mdsmap"]["metadata_pool"], *system["mdsmap"]["data_pools"]
        commands = [["calamari cephfs fail", which], ["calamari cephfs rm", which]]
        commands += [["calamari cephfs rm pool", {**which, "pool_id": pool}] for pool in pools]
        return execute(commands)

    def execute(commands: Any) -> Any:
        return load_agent().rados_commands(ceph.fsid, "ceph", commands)

    first = create()
    again = {"fs_name": "brief", "metadata": "cephfs.brief.meta", "data": "cephfs.brief.data"}
    assert not execute([["fs new", again]])["error"]
    with agent_with_mds_cap(ceph, "allow r"):
        with mounted(ceph, "brief", tmp_path / "mnt") as mount:
            (mount / "new").touch()
            assert "no longer empty" in delete(first, if_empty=True)["error_status"]
            assert (mount / "new").exists()
        assert not delete(first, if_empty=False)["error"]
        calamari.wait_for(
            lambda: "cephfs.brief.data" not in admin.get(calamari.cluster_path("pool")).text
        )
        second = create()
        assert not delete(first, if_empty=False)["error"]
        assert filesystems_in_ceph(ceph)["brief"]["mdsmap"]["up"] == second["mdsmap"]["up"]
        assert not delete(second, if_empty=True)["error"]
    assert "cephfs.brief.data" not in ceph_pools(calamari)

"""A slow manager gets no queue of dumps, and does not delay the states of PGs afterwards."""

from __future__ import annotations

import signal
import time

import pytest

from calamari_demo import processes
from tests.fixtures.ceph import MGR
from tests.fixtures.freezing import audit_lines, frozen
from tests.fixtures.stack import Calamari

pytestmark = [pytest.mark.slow, pytest.mark.rotating("ceph20")]


def test_new_pgs_are_shown_soon_after_the_manager_has_paused(calamari: Calamari, pool_name: str):
    def active_pgs() -> int:
        summary = calamari.admin.get(calamari.cluster_path("sync_object/pg_summary")).json()
        return summary["all"].get("active+clean", 0)

    ceph = calamari.cluster
    ceph.wait_for_health()
    before = sum(pool["pg_num"] for pool in ceph.command("osd dump")["pools"])
    calamari.wait_for(lambda: active_pgs() == before)
    manager = processes.pid_of(ceph.directory, MGR)
    processes.send(manager, signal.SIGSTOP)
    try:
        # A new OSD map makes the agents ask for the PGs. Their time-out is 8 s.
        ceph.command("osd set", key="noscrub")
        time.sleep(5)
    finally:
        processes.send(manager, signal.SIGCONT)
        ceph.command("osd unset", key="noscrub")
    ceph.command("osd pool create", pool=pool_name, pg_num=4)
    ceph.wait_for_health()
    calamari.wait_for(lambda: active_pgs() == before + 4, 20, why="the new PGs are shown")


def test_a_manager_that_hangs_gets_one_dump_from_each_host_and_the_state_has_its_age(calamari):
    def dumps() -> set[str]:
        return {it for it in audit_lines(calamari) if "pgs_brief" in it and " mon." in it[:45]}

    ceph = calamari.cluster
    ceph.wait_for_health()
    calamari.wait_for(
        lambda: not calamari.admin.get(f"cluster/{calamari.fsid}").json()["pg_summary_stale"]
    )
    ceph.command("config set", who="mon", name="mon_mgr_beacon_grace", value="600")
    time.sleep(3)
    before = dumps()
    try:
        with frozen(calamari, lambda process: process.name == MGR):
            for verb in ("set", "unset") * 4:
                ceph.command(f"osd {verb}", key="noscrub")
                time.sleep(6)
            row = calamari.admin.get(f"cluster/{calamari.fsid}").json()
            sent = dumps() - before
    finally:
        ceph.command("config rm", who="mon", name="mon_mgr_beacon_grace")
    # One more of each host may have been answered just before
    assert 0 < len(sent) <= 2 * ceph.spec.mons
    assert (row["pg_summary_stale"], row["pg_summary_age"] > 40) == (True, True)
    calamari.wait_for(
        lambda: not calamari.admin.get(f"cluster/{calamari.fsid}").json()["pg_summary_stale"]
    )

"""MDS daemons are upgraded by Ceph's procedure, and each file system gets its settings back."""

from __future__ import annotations

import pytest

from cthulhu.orchestrator.pending_changes import pending_changes

from .upgrading import Upgrading

pytestmark = pytest.mark.thorough

SKIP_SANITY = ("mon", "mon_mds_skip_sanity")


@pytest.fixture
def model() -> Upgrading:
    return Upgrading().begin()


def of_cephfs(headlines: list[str]) -> list[str]:
    return [line.split(" on ")[0] for line in headlines if "home" in line]


def test_one_rank_is_left_then_the_standbys_restart_then_the_active_one(model: Upgrading) -> None:
    plan = [row.headline for row in pending_changes(model.snapshot())]
    done = of_cephfs(model.settle())
    assert done == [
        "Setting allow_standby_replay of file system home to false in ceph",
        "Setting max_mds of file system home to 1 in ceph",
        "Restarting mds.home.n2",
        "Restarting mds.home.n3",
        "Restarting mds.home.n4",
        "Restarting mds.home.n1",
        "Restoring max_mds of file system home to 2 in ceph",
        "Restoring allow_standby_replay of file system home to true in ceph",
    ]
    assert [line.split()[1][:4] for line in of_cephfs(plan)] == [it.split()[1][:4] for it in done]
    assert (model.max_mds, model.standby_replay, model.cluster.upgrade) == (2, True, None)
    assert model.holds == {}


def test_none_restarts_while_a_rank_is_still_stopping(model: Upgrading) -> None:
    model.stops_ranks = False
    assert model.settle()[-1] == "Setting max_mds of file system home to 1 in ceph"
    assert "mds.home.n2 is up:stopping" in model.why()
    del model.ranks["home.n2"]
    assert "Restoring max_mds of file system home to 2 in ceph" in model.settle()


def test_the_settings_come_back_though_the_end_of_a_step_was_not_recorded(model: Upgrading) -> None:
    """As when cthulhu is killed just when Ceph has taken a setting."""
    model.settle_until("Setting allow_standby_replay")
    model._by_monitors("fs set", {"var": "allow_standby_replay", "val": "false"})
    model.settle()
    assert (model.max_mds, model.standby_replay) == (2, True)


def test_they_come_back_when_the_upgrade_is_stopped(model: Upgrading) -> None:
    model.settle_until("Restarting mds")
    model.cluster.upgrade["paused"] = "by somebody"
    assert model.settle() == []
    model.cluster.upgrade = None
    assert len(model.settle()) == 2
    assert (model.max_mds, model.standby_replay) == (2, True)


def test_but_not_while_two_versions_would_share_the_file_system(model: Upgrading) -> None:
    model.settle_until("Restarting mds.home.n1")
    upgrade, model.cluster.upgrade = model.cluster.upgrade, None
    assert model.settle() == []
    assert "max_mds of home is restored to 2 when the MDS daemons run one" in model.why()
    model.cluster.upgrade = upgrade
    model.settle()
    assert (model.max_mds, model.standby_replay) == (2, True)


def test_a_value_that_an_operator_has_set_since_stays(model: Upgrading) -> None:
    model.settle_until("Restarting mds.home.n1")
    model.cluster.upgrade = None
    model.settle()
    model.max_mds = 3
    model.change("mds.home.n1", version="18.2.7")
    assert model.settle() == ["Restoring allow_standby_replay of file system home to true in ceph"]
    assert model.holds == {}


def test_a_file_system_that_is_down_stays_down(model: Upgrading) -> None:
    model.max_mds, model.standby_replay, model.ranks = 0, False, {}
    model.settle_until("Restarting mds")
    assert not [step for step in model.steps if "system home" in step.plan.headline]


@pytest.mark.parametrize(("version", "skips"), [("16.2.5", True), ("16.2.6", False)])
def test_new_monitors_accept_the_map_of_an_early_pacific(version: str, skips: bool) -> None:
    model = Upgrading()
    model.run(version)
    model.begin().settle_until("Restarting mon.a")
    assert (SKIP_SANITY in model.config) == skips
    model.settle_until("Restarting mds.home.n1")
    assert (SKIP_SANITY in model.config) == skips
    model.settle()
    assert SKIP_SANITY not in model.config

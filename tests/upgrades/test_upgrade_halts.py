"""An upgrade goes no further than a daemon that has not come back from its restart."""

from __future__ import annotations

import pytest

from cthulhu.orchestrator.reconciler import decide

from .upgrading import Upgrading

pytestmark = pytest.mark.thorough


def just_restarted(name: str) -> Upgrading:
    model = Upgrading().begin()
    model.settle_until(f"Restarting {name}")
    (step,) = decide(model.snapshot())[0]
    model.do(step)
    return model


@pytest.mark.parametrize("name", ["mgr.n1", "osd.0", "mds.home.n2", "rgw.web"])
@pytest.mark.parametrize(("state", "words"), [("stopped", "does not run"), ("error", "has failed")])
def test_at_one_that_crashes_however_its_host_reports_that(
    name: str, state: str, words: str
) -> None:
    model = just_restarted(name)
    name = model.steps[-1].plan.commands[0][1]["name"]
    model.change(name, state=state, version=None)
    assert not [line for line in model.settle() if "18.2.7" in line]
    assert name in model.why()
    assert words in model.why()
    model.change(name, state="running", version="18.2.7")
    model.settle()
    assert model.cluster.upgrade is None


def test_at_one_whose_restart_has_failed_and_left_it_stopped() -> None:
    model = Upgrading().begin()
    model.settle_until("Restarting mgr.n1")
    model.change("mgr.n1", state="stopped", version=None)
    assert model.settle() == []
    assert "mgr.n1 on n1 does not run after its restart" in model.why()
    assert "see its log, and start it" in model.why()


def test_at_an_osd_that_runs_and_is_not_up() -> None:
    model = just_restarted("osd.0")
    model.osds[0]["up"] = False
    assert model.settle() == []
    assert "osd.0 on n1 is not up yet" in model.why()
    assert "if that lasts for minutes, see its log" in model.why()
    assert "and start it" not in model.why()


def test_at_a_monitor_that_runs_outside_of_the_quorum() -> None:
    model = just_restarted("mon.c")
    model.silent_mons.add("c")
    assert model.settle() == []
    assert "mon.c on n3 is not in the quorum" in model.why()


def test_at_a_host_that_has_gone_offline_since() -> None:
    model = just_restarted("osd.0")
    model.hosts["n1"].online = False
    assert not [line for line in model.settle() if "18.2.7" in line]
    assert "on n1 is on an offline host" in model.why()


def test_one_that_was_stopped_before_gets_the_packages_and_stays_stopped() -> None:
    model = Upgrading().begin()
    model.change("mds.home.n4", state="stopped", version=None)
    assert not [line for line in model.settle() if "mds.home.n4" in line]
    assert (model.hosts["n4"].version, model.cluster.upgrade) == ("18.2.7", None)

"""A declared cluster on the model of hosts: bootstrap, monitor failover and upgrade."""

from __future__ import annotations

import random

import pytest

from calamari_api.risks import NO_GATEWAY, NO_MDS, Risk
from cthulhu.errors import Invalid
from cthulhu.orchestrator import acceptances
from cthulhu.orchestrator.pending_changes import pending_changes, progress
from cthulhu.orchestrator.reconciler import decide
from cthulhu.orchestrator.steps.upgrade import UPGRADE
from tests.fixtures.deployed import tutorial
from tests.fixtures.orchestrator.declared import declared_model, shape
from tests.fixtures.orchestrator.model import Model

pytestmark = pytest.mark.thorough

TEXT = tutorial()[0]


@pytest.fixture
def model() -> Model:
    made = declared_model(TEXT)
    made.settle()
    return made


@pytest.mark.rotating
@pytest.mark.parametrize(
    "seeds", [range(20), pytest.param(range(20, 100), marks=pytest.mark.slow)], ids=str
)
def test_bootstraps_with_crashes_converge_on_the_same_cluster(model: Model, seeds: range) -> None:
    for seed in seeds:
        chance, shaken = random.Random(seed), declared_model(TEXT)
        while steps := decide(shaken.snapshot())[0]:
            step, noted, death = chance.choice(steps), shaken.cluster.annotations, chance.random()
            shaken.fails = lambda _, death=death: "before the host began" if death < 0.2 else None
            shaken.do(step)
            if death < 0.4:  # all that cthulhu had not stored yet
                shaken.cluster.annotations, shaken.done, shaken.failures = noted, set(), {}
            assert len(shaken.mons()) <= 3, seed
        assert shape(shaken) == shape(model), seed
        assert pending_changes(shaken.snapshot()) == [], seed


def test_a_lost_monitor_leaves_the_map_between_the_preflight_check_and_its_successor(
    model: Model,
) -> None:
    model.hosts["n3"].online, model.away_for = False, 599
    assert model.settle() == []
    model.away_for = 601
    assert [line for line in model.settle() if "mon." in line] == [
        "Checking whether n4 can replace mon.c",
        "Removing mon.c from the monitor map of ceph",
        "Deploying mon.d on n4",
    ]
    model.hosts["n3"].online = True
    assert "Removing what mon.c left on n3" in model.settle()
    assert [mon.host for mon in model.mons()] == ["n1", "n2", "n4"]


def test_it_stays_in_the_map_when_no_host_passes_the_preflight_check(model: Model) -> None:
    model.hosts["n3"].online, model.away_for = False, 601
    model.fails = lambda _: "/var is full"
    model.settle()
    assert len(model.mons()) == 3
    assert any("n4: /var is full" in wait.why for wait in model.waits)


def test_a_host_in_maintenance_keeps_its_monitor(model: Model) -> None:
    model.hosts["n3"].online, model.away_for = False, 601
    model.hosts["n3"].desired.maintenance = True
    assert model.settle() == []


def test_two_of_five_monitors_are_replaced_one_after_the_other() -> None:
    model = Model(hosts=7)
    declared_model({"hosts": list(model.hosts), "mon": {"count": 5}}, model).settle()
    model.hosts["n2"].online = model.hosts["n3"].online = False
    model.away_for = 601
    assert [line.split()[0] for line in model.settle() if "mon." in line] == [
        "Checking",
        "Removing",
        "Deploying",
    ] * 2


def test_an_upgrade_goes_as_planned_and_only_as_far_as_ceph_lets_it(model: Model) -> None:
    plan = pending_changes(declared_model(f"{TEXT}ceph_version: 18.2.7", model).snapshot())
    # The tutorial's gateways have no standby, which the call that stores the spec has to accept
    acceptances.keep(
        model.cluster, UPGRADE, [Risk.of(code, "", []) for code in (NO_MDS, NO_GATEWAY)]
    )
    model.safe = False
    done = model.settle()
    assert done == ["Installing Ceph 18.2.7 on n1"]
    model.safe = True
    *done, _ = done + model.settle()
    assert [line.split()[1] for line in done] == [step.headline.split()[1] for step in plan]
    assert (model.release, model.cluster.upgrade) == ("reef", None)


@pytest.mark.parametrize(
    ("version", "words"), [("16.2.9", "cannot go back"), ("19.2.1", "18 first")]
)
def test_a_version_that_cannot_follow_is_refused(model: Model, version: str, words: str) -> None:
    with pytest.raises(Invalid, match=words):
        declared_model(f"{TEXT}ceph_version: {version}", model)


def test_all_monitors_are_there_before_any_other_daemon_starts() -> None:
    made = [
        line for line in declared_model(TEXT).settle() if line.startswith(("Deploying", "Creating"))
    ]
    assert made[:2] == ["Deploying mon.b on n2", "Deploying mon.c on n3"]


def test_what_waits_for_an_offline_host_is_not_marked_done() -> None:
    model = declared_model(TEXT)
    plan = pending_changes(model.snapshot())
    model.hosts["n4"].online = False
    model.settle()
    told = progress(model.snapshot(), plan, pending_changes(model.snapshot()))
    assert [step.done for step in told if step.host == "n4"] == [False, False]
    assert all(step.done for step in told if step.host != "n4")


@pytest.mark.parametrize(("state", "words"), [("starting", "is starting"), ("error", "has failed")])
def test_an_upgrade_waits_for_a_failed_daemon(model: Model, state: str, words: str) -> None:
    declared_model(f"{TEXT}ceph_version: 18.2.7", model)
    model._stop(model.hosts["n1"], {"name": "mgr.n1"}, state)
    assert not [line for line in model.settle() if "18.2.7" in line]
    assert any(f"mgr.n1 on n1 {words}" in wait.why for wait in model.waits)

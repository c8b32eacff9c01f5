"""With a plan's id, exactly that plan is applied or nothing."""

from __future__ import annotations

from contextlib import contextmanager

import gevent
import pytest

from calamari_api.resources.cluster_spec import Application
from calamari_api.risks import Risk
from cthulhu.declared.plan import PlanChanged
from cthulhu.declared.storage.kinds import Pools
from cthulhu.errors import Conflict, NoReply
from cthulhu.resource import Caller
from tests.fixtures.service.lab import (
    ALL_DISKS,
    HEAD,
    LAB,
    declare,
    insert_disk,
    plan,
    post,
    put,
    versions,
)

pytestmark = pytest.mark.thorough

NEW = {"hosts": ["n1", "n2", "n3"]}


def test_another_spec_or_disk_has_another_id(there):
    insert_disk(there, "/dev/sdc", "serial-1")
    first = plan(there, ALL_DISKS)["plan_id"]
    assert plan(there, ALL_DISKS)["plan_id"] == first
    with pytest.raises(PlanChanged):
        put(there, ALL_DISKS | {"drift": "report"}, plan_id=first)
    for path in ("/dev/sdc", "/dev/sdd"):  # a swapped one, and one more
        planned = plan(there, ALL_DISKS)["plan_id"]
        insert_disk(there, path, "serial-2")
        with pytest.raises(PlanChanged) as caught:
            put(there, ALL_DISKS, plan_id=planned)
    problem = caught.value.problem()
    assert (problem.status, problem.code, problem.field) == (409, "plan_changed", "plan_id")
    assert versions(there) == {}
    assert not there.manager.orchestrator.services(LAB["fsid"])
    assert put(there, ALL_DISKS, plan_id=plan(there, ALL_DISKS)["plan_id"]) == 201


def test_a_disk_that_appears_while_the_call_is_validated_is_noticed(there):
    registry = there.manager.declared
    draft = registry.draft("lab", ALL_DISKS, Caller("admin"))
    insert_disk(there, "/dev/sdd")
    with pytest.raises(PlanChanged):
        registry.declare(draft, Application(plan_id=draft.plan.id))


def test_of_two_calls_at_once_one_is_applied(there):
    ids = [(spec, plan(there, spec)["plan_id"]) for spec in (LAB, HEAD)]

    def apply(spec, plan_id):
        try:
            return put(there, spec, plan_id=plan_id)
        except PlanChanged:
            return 409

    calls = [gevent.spawn(apply, *each) for each in ids]
    assert [call.get() for call in calls] == [201, 409]
    assert versions(there) == {"lab": 1}


def test_a_new_cluster_keeps_its_id_until_another_is_declared_on_its_hosts(there):
    one, two = (plan(there, NEW, name)["plan_id"] for name in ("one", "two"))
    assert put(there, NEW, "one", plan_id=one) == 201
    try:
        with pytest.raises(PlanChanged):
            put(there, NEW, "two", plan_id=two)
    finally:
        there.manager.orchestrator.forget_cluster(there.manager.declared.fsids()["one"])


@pytest.mark.refuses("cluster_spec revert")
def test_a_reversion_with_a_risk_is_refused_without_the_id_of_its_plan(there):
    declare(there, HEAD)
    declare(there, HEAD | {"mgr": {"count": 2}})
    draft = post(there, "plan_revert", version=1)
    assert [step["risks"] for step in draft["plan"]] == [["redundancy_lost"]]
    with pytest.raises(Conflict, match="add to accept_risks: redundancy_lost"):
        post(there, "revert", version=1)
    assert versions(there) == {"lab": 2}
    with pytest.raises(PlanChanged):
        post(there, "revert", version=2, plan_id=draft["plan_id"])
    assert post(there, "revert", version=1, plan_id=draft["plan_id"])["version"] == 3


@pytest.fixture
def late(there, monkeypatch):
    """Return a context in which the cluster does not answer one part of a plan in time."""
    guard = there.manager.orchestrator.guard

    def fail(*_):
        raise NoReply("No reply")

    def too_large(change):  # the scripted cluster has no CRUSH rule that could be short of hosts
        if any(str(it["val"]) == "9" for it in change.arguments_of("osd pool set")):
            yield Risk.of("never_clean", "There are three hosts", ["pool vms"])

    guard.rules.append(too_large)
    there.service.cluster_says("n1.demo", LAB["fsid"], config={"osd_pool_default_size": "3"})

    @contextmanager
    def during(part):
        with monkeypatch.context() as patch:
            if part == "reading":
                patch.setattr(Pools, "read", fail)
            elif part == "rule":
                patch.setattr(guard, "rules", [*guard.rules, fail])
            else:
                patch.setattr("cthulhu.declared.storage.plan.PLAN_TIMEOUT", 0.0)
            yield

    return during


def with_pool(size):
    return LAB | {"storage": {"pools": [{"name": "vms", "size": size, "application": "rbd"}]}}


@pytest.mark.parametrize("part", ["reading", "judging", "rule"])
def test_a_late_answer_does_not_make_a_reviewed_plan_invalid(there, late, part):
    declare(there)
    there.manager.orchestrator.reconciler(LAB["fsid"]).stop()
    reviewed = plan(there, with_pool(9))
    assert "never_clean" in reviewed["plan"][0]["risks"]
    with late(part):
        assert put(there, with_pool(9), plan_id=reviewed["plan_id"]) == 200
        reviewed = plan(there, with_pool(3))
    assert put(there, with_pool(3), plan_id=reviewed["plan_id"]) == 200


@pytest.mark.parametrize("part", ["reading", "judging"])
def test_a_plan_names_the_steps_that_it_has_not_judged_and_accepts_nothing_for_them(
    there, late, part
):
    declare(there)
    with late(part):
        reviewed = plan(there, with_pool(9))
    (note,) = reviewed["notes"]
    assert "pool vms" in note
    with pytest.raises(PlanChanged):
        put(there, with_pool(9), plan_id=reviewed["plan_id"])


def test_a_reviewed_option_that_cannot_be_checked_again_is_refused_for_that_reason(there, late):
    declare(there)
    spec = LAB | {"config": {"osd": {"osd_max_scrubs": 2}}}
    reviewed = plan(there, spec)["plan_id"]
    with late("rule"):
        with pytest.raises(Conflict, match=r"add to accept_risks: cannot_check$"):
            put(there, spec, plan_id=reviewed)
        assert put(there, spec, plan_id=reviewed, accept_risks=["cannot_check"]) == 200


def test_a_plan_says_so_if_the_cluster_does_not_tell_who_has_a_standby(there, monkeypatch):
    def fail(*_):
        raise NoReply("No reply")

    there.offers = {name: ["16.2.16"] for name in there.offers}
    spec = HEAD | {"ceph_version": "16.2.16"}
    reviewed = plan(there, spec)
    assert {risk["code"] for risk in reviewed["risks"]} == {"no_quorum", "no_manager"}
    monkeypatch.setattr("cthulhu.orchestrator.safety_checks.live_state.read", fail)
    (note,) = plan(there, spec)["notes"]
    assert note.startswith("Not checked yet, and may wait for a risk later: upgrade")
    assert put(there, spec, plan_id=reviewed["plan_id"]) == 201

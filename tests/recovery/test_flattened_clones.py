"""A clone's copy is damaged from its flattening on. The clusters are a model; `test_damaged_copies.py` has real ones."""

from __future__ import annotations

import time

import pytest

from cthulhu.errors import Conflict
from cthulhu.storage.rbd import mirror_copies
from cthulhu.storage.rbd.mirror_sites import Neighbours
from cthulhu.storage.rbd.mirror_verdicts import flattened_clones
from tests.fixtures.orchestrator.model import FSID
from tests.work.conftest import model_config, seed, site  # noqa: F401
from tests.work.model_mirror import SECOND

from .test_surviving_site import Plan

pytestmark = pytest.mark.thorough

CLONE, SPEC = "disk-a", "data/disk-a"


@pytest.fixture
def plan(site):  # noqa: F811
    made = Plan(site)
    views = [site.monitor.view, site.second_site.view]
    views[0].state(Neighbours).all = lambda: views  # the model has no MirrorWatch
    for fsid in (FSID, SECOND):
        made.mirror.facts[fsid, CLONE] = {"is_clone": True}
    made.row()
    return made


def flatten(plan, *fsids):
    for fsid in fsids:
        plan.mirror.facts[fsid, CLONE] = {}
    plan.site.wait(8)
    plan.row()


def risks(plan, kind):
    return [risk["code"] for risk in plan.command("preview", kind=kind)["risks"]]


def findings(plan):
    return flattened_clones(plan.site.monitor.view, {1: "data"})


def test_the_damage_stays_until_the_copy_is_replaced(plan):
    assert plan.copies()["state"] == "warning"
    flatten(plan, FSID, SECOND)
    assert plan.copies()["state"] == plan.row()["takeover_verdict"]["state"] == "error"
    assert "Resync the copy in second" in plan.copies()["reason"]
    assert [*findings(plan)] == [SPEC]
    plan.mirror.facts[SECOND, CLONE] = {"id": "new", "created": int(time.time())}
    assert (plan.copies()["state"], findings(plan)) == ("ok", {})
    assert "damaged_copy" not in risks(plan, "failover")


def test_a_copy_that_was_never_read_as_a_clone_is_damaged_by_its_age(plan):
    plan.site.second_site.view.state(mirror_copies.Known).copies = {}
    flatten(plan, FSID, SECOND)
    assert "damaged_copy" in risks(plan, "failover")


def test_a_copy_that_still_has_its_parent_is_damaged_only_by_a_switch(plan):
    flatten(plan, FSID)
    assert "damaged_copy" not in risks(plan, "failover")
    assert "damaged_copy" in risks(plan, "switch")


@pytest.mark.refuses("recovery_plan switch")
def test_nobody_is_told_to_resync_the_only_side_that_has_the_data(plan):
    flatten(plan, FSID, SECOND)
    with pytest.raises(Conflict, match="damaged_copy"):
        plan.command("switch")
    assert not plan.mirror.primaries(SECOND)
    plan.run("switch", accept_risks=[f"damaged_copy:{SPEC}"])
    assert CLONE in plan.mirror.primaries(SECOND)
    assert "Only ceph has that data" in plan.copies()["reason"]

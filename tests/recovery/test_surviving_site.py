"""What a plan says after a loss, and of images that a move has left. The clusters are a model."""

from __future__ import annotations

import msgspec
import pytest

from calamari_agent.protocol.rbd_history import Role
from calamari_client.commands.recovery_output import print_plan
from cthulhu.errors import Conflict
from cthulhu.recovery.operation import Operation
from cthulhu.requests.caller import Caller
from cthulhu.work.claims import HeldByWork
from tests.fixtures.orchestrator.model import FSID
from tests.work.conftest import model_config, seed, site  # noqa: F401
from tests.work.model_mirror import NAMES, SECOND

pytestmark = pytest.mark.thorough


class Plan:
    """The plan `dr` from the cluster `ceph` to the cluster `second`."""

    def __init__(self, model):
        self.site, self.mirror, self._path = model, model.ceph.mirror, model.plan_recovery()
        model.wait(20)

    def command(self, command, **body):
        return self.site.command(self._path, command, **body)

    def run(self, command, **body):
        self.command(command, **body)
        self.site.until(lambda: not self.site.work("recovery"))

    def row(self):
        return self.command("check")

    def copies(self):
        return next(check["verdict"] for check in self.row()["checks"] if check["name"] == "copies")

    def fail_over(self):
        self.site.monitor.is_lost = True
        self.run("failover", accept_risks=["writes_lost"])


@pytest.fixture
def plan(site):  # noqa: F811
    return Plan(site)


def test_each_stage_of_a_loss_has_its_next_step(plan, capsys):
    row = plan.row()
    assert (row["takeover_by"], row["lost_cluster"], row["next_step"]) == (SECOND, None, None)
    plan.site.monitor.is_lost = True
    row = plan.row()
    assert (row["lost_cluster"], row["takeover_verdict"]["state"]) == (FSID, "ok")
    print_plan(row)
    shown = " ".join(capsys.readouterr().out.split())
    assert "contact lost: ceph, " in shown
    assert "takeover: ok: second can take over" in shown
    assert "next step: If ceph will not be back soon" in shown
    plan.fail_over()
    assert plan.row()["next_step"].startswith("Start the clients in second, and keep those of ceph")
    plan.site.monitor.is_lost = False
    row = plan.row()
    assert row["next_step"].endswith("fail back to it")
    assert (row["takeover_by"], row["takeover_verdict"]["state"]) == (FSID, "error")
    plan.site.second_site.is_lost = True
    assert "would not see their writes since the failover" in plan.row()["next_step"]


def test_the_loss_of_the_standby_asks_for_no_failover(plan):
    plan.site.second_site.is_lost = True
    row = plan.row()
    assert (row["lost_cluster"], row["takeover_by"]) == (SECOND, FSID)
    assert row["next_step"].startswith("Bring second back")


def test_no_takeover_is_ok_while_both_clusters_are_lost(plan):
    plan.site.monitor.is_lost = plan.site.second_site.is_lost = True
    row = plan.site.call("GET", "recovery_plan/dr")
    assert (row["lost_cluster"], row["takeover_verdict"]["state"]) == (FSID, "unknown")


def test_the_last_known_verdict_is_the_one_that_was_shown(plan):
    plan.mirror.is_stalled = True
    plan.command("switch")
    plan.site.wait(160)
    shown = plan.copies()
    plan.site.second_site.is_lost = True
    assert plan.copies()["reason"].endswith(f"Last known: error ({shown['reason']})")


def test_a_verdict_from_before_a_failover_is_not_shown_as_last_known(plan):
    plan.site.monitor.is_lost = True
    assert "Last known: ok" in plan.copies()["reason"]
    plan.fail_over()
    assert "Last known" not in plan.copies()["reason"]


def test_an_image_without_a_primary_is_an_error_unless_a_switch_has_just_demoted_it(plan):
    plan.mirror.is_stalled = True
    plan.command("switch")
    plan.site.wait(40)
    assert plan.mirror.primaries(FSID) == []
    assert plan.copies()["state"] == "warning"
    plan.site.wait(120)
    assert plan.copies()["state"] == "error"


def test_an_image_that_was_demoted_by_hand_is_an_error(plan):
    plan.mirror.change({"action": "demote", "images": [{"id": f"{FSID} disk-a"}]})
    plan.site.wait(40)
    assert plan.copies() == {
        "state": "error",
        "reason": "data/disk-a: It is primary in neither cluster",
    }
    assert plan.row()["next_step"].startswith("Switch data/disk-a")


def test_primaries_in_both_clusters_are_named(plan):
    plan.run("switch", images=["data/disk-b"])
    plan.site.wait(40)
    copies = plan.copies()
    assert copies["state"] == "warning"
    assert "1 image in ceph, and data/disk-b in second" in copies["reason"]


def test_a_failback_names_an_image_that_was_deleted_after_the_failover(plan):
    plan.fail_over()
    plan.site.restart()
    plan.mirror.marks[SECOND, "disk-a"].clear()  # rbd-mirror copies the outdated one again
    plan.site.wait(40)
    assert plan.mirror.role(SECOND, "disk-a") == Role.COPY
    with pytest.raises(Conflict, match="deleted in second") as refusal:
        plan.command("failback", images=["data/disk-a"])
    assert [risk.accept for risk in refusal.value.risks] == [["writes_lost:data/disk-a"]]
    plan.run("failback", images=["data/disk-a"], accept_risks=["writes_lost"])
    assert plan.command("preview", kind="failback", images=["data/disk-a"])["risks"] == []


def test_switches_leave_no_image_marked_as_outdated(plan):
    for target in (SECOND, FSID, SECOND):
        plan.run("switch", to=target)
        plan.site.wait(40)
        assert plan.command("preview", kind="switch", to=target)["risks"] == []
    assert plan.mirror.primaries(SECOND) == [*NAMES]


def test_a_switch_of_a_user_named_calamari_is_not_dropped_for_a_drill(plan):
    plan.mirror.is_stalled = True
    plan.site.caller = Caller("calamari")
    plan.command("switch")
    plan.site.caller = Caller("ada")
    with pytest.raises(HeldByWork):
        plan.command("drill")
    assert any("has begun (calamari)" in event for event in plan.site.events)


@pytest.mark.parametrize(
    ("kind", "user", "is_automatic"),
    [
        *((kind, "calamari", False) for kind in ("switch", "failover", "failback")),
        *((kind, "calamari", True) for kind in ("set_up", "drill")),
        ("drill", "ada", False),
    ],
)
def test_a_move_that_an_earlier_release_has_stored_is_never_automatic(kind, user, is_automatic):
    stored = {"id": "1", "fsid": FSID, "other": SECOND, "created_at": 0, "plan": "1"}
    stored |= {"kind": kind, "headline": "", "user": user}
    assert msgspec.convert(stored, Operation).is_automatic is is_automatic

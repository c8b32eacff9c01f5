"""A movement takes only the risks that a person has accepted. Ceph is the model of `tests/work`."""

from __future__ import annotations

import msgspec
import pytest

from cthulhu.errors import Conflict
from cthulhu.persistence import movements
from tests.work.conftest import model_config, seed, site

__all__ = ["model_config", "seed", "site"]
TO_HOSTS = {"kind": "change", "rules": [{"pool": "data", "rule": "host"}]}


def drain(site, host="n6", **more):
    return "movement/" + site.call("POST", "movement", kind="change", drain=[host], **more)["id"]


def ended(site, path):
    site.until(lambda: not site.work("movement"))
    return site.call("GET", path)["stage"]


@pytest.mark.refuses("movement create")
def test_a_smaller_failure_domain_is_refused_and_once_accepted_holds_for_all_steps(site):
    site.sent.clear()
    with pytest.raises(Conflict, match="failure domain host in place of rack") as refusal:
        site.call("POST", "movement", **TO_HOSTS)
    site.wait(20)
    assert (site.sent, site.call("GET", "movement")) == ([], [])
    accepted = [entry for risk in refusal.value.risks for entry in risk.accept]
    path = "movement/" + site.call("POST", "movement", **TO_HOSTS, accept_risks=accepted)["id"]
    site.restart()
    assert (ended(site, path), site.ceph.pool("data").rule_id) == ("complete", 1)


def test_a_host_takes_the_place_of_another_without_a_risk(site):
    site.by_hand("osd crush reweight", name="osd.4", weight=0)
    site.wait(60)
    assert ended(site, drain(site, add=["n5"])) == "complete"


@pytest.mark.refuses("movement resume")
def test_a_risk_that_arises_later_makes_it_wait_until_a_person_accepts_it(site):
    path = drain(site)
    site.until(lambda: site.call("GET", path)["stage"] == "moving")
    record = site.manager.movements.get(site.monitor.fsid, path.partition("/")[2])
    site.until(lambda: record.stage == "pinning" and record.early)
    site.by_hand("osd crush reweight", name="osd.4", weight=0)
    site.until(lambda: site.work("movement")[0].state == "needs_person")
    row = site.call("GET", path)
    assert "`calamari movement resume --accept-risk never_clean" in row["status"]
    with pytest.raises(Conflict, match="could never be clean"):
        site.command(path, "resume")
    site.wait(120)
    assert site.ceph.weights[5] > 0
    site.command(path, "resume", accept_risks=[risk["code"] for risk in row["risks"]])
    site.until(lambda: site.ceph.weights[5] == 0)
    assert site.call("GET", path)["risks"] == []


def test_a_movement_that_2_5_0_has_stored_with_force_keeps_only_what_that_accepted(site):
    path = drain(site)
    manager, (stored,) = site.manager, site.manager.movements.all(site.monitor.fsid)
    old = msgspec.to_builtins(stored, str_keys=True)
    old["given"]["force"] = True
    manager.store.run(movements.save, stored.id, stored.fsid, old, None)
    site.restart()
    (loaded,) = site.manager.movements.all(site.monitor.fsid)
    assert (loaded.given.accept_risks, ended(site, path)) == (["unpaced"], "complete")

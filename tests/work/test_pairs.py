"""Each pair of kinds of work has the outcome that the manual declares, in both orders.

Both concern the same host, OSD or setting wherever they can. A new kind needs a scenario here, and a
row in docs/reference/rules/work.md.
"""

from __future__ import annotations

import re
from functools import cache
from itertools import product
from pathlib import Path

import pytest

from calamari_api.resources.work import Kind
from cthulhu.errors import Conflict

pytestmark = pytest.mark.thorough
MANUAL = Path(__file__).parents[2] / "docs/reference/rules/work.md"
PATIENCE_SECONDS = 100


@cache
def declared():
    section = MANUAL.read_text().partition("## Work beside other work")[2].partition("\n## ")[0]
    rows = [line.strip("|").split("|") for line in section.splitlines() if line.startswith("|")]
    _, _, *rows = [[re.findall(r"`(\w+)`", cell) for cell in row] for row in rows]
    kinds = [first for (first,), _, _ in rows]
    outcomes = dict.fromkeys(product(kinds, kinds), "together")
    for (first,), waiting, refused in rows:
        outcomes |= {(first, second): "waits" for second in waiting}
        outcomes |= {(first, second): "refused" for second in refused}
    return outcomes


class Scenario:
    """As the first of a pair, it stays open until `end`. `word` is how others name it."""

    word = ""

    def __init__(self, site):
        self.site, self.ceph = site, site.ceph
        self._sent_before = len(site.sent)

    def has_sent(self, command, **arguments):
        sent = self.site.sent[self._sent_before :]
        return any(
            name.endswith(command) and arguments.items() <= given.items() for name, given in sent
        )

    def begin_and_stay(self):
        self.begin()
        self.site.until(self.has_acted)

    def end(self):
        self.site.stalled = set()
        self.ceph.is_frozen = self.ceph.is_rank_stuck = False
        self.ceph.hosts["n4"].online = True
        self.ceph.epoch += 1

    def silence_n4(self):
        self.ceph.hosts["n4"].online = False
        self.ceph.epoch += 1


class Reservation(Scenario):
    word = "eservation of n2"

    def begin(self):
        self.path = self.site.reserve("n2")

    def has_acted(self):
        return self.site.row(self.path).state == "granted"

    def end(self):
        self.site.command(self.path, "cancel")


class RollingReboot(Scenario):
    word = "eservation of n2|Rolling reboot"

    def begin(self):
        self.site.call("POST", "rolling_reboot", hosts=["n2"])

    def has_acted(self):
        return self.has_sent("update_packages")

    def begin_and_stay(self):
        self.site.failing = {"reboot"}  # so the host stays up and reserved
        super().begin_and_stay()
        self.site.wait(20)

    def end(self):
        self.ceph.reboot("n2")


class Maintenance(Scenario):
    word = "n2 is in maintenance|Maintenance of n2"

    def begin(self):
        self.site.command("host/n2", "enter_maintenance")

    def has_acted(self):
        return "n2" not in self.ceph.running().values()

    def end(self):
        self.site.command("host/n2", "exit_maintenance")


class Upgrade(Scenario):
    word = "pgrade to"

    def begin(self):
        self.site.upgrade()

    def has_acted(self):
        return self.ceph.hosts["n1"].version != "16.2.15"

    def begin_and_stay(self):
        self.ceph.is_rank_stuck = True
        self.begin()
        self.site.until(lambda: self.ceph.max_mds == 1)


class RollingRestart(Scenario):
    word = "n4 does not report"

    def begin(self):
        self.site.command("service/mds.home", "restart")

    def has_acted(self):
        return self.has_sent("restart")

    def begin_and_stay(self):
        self.silence_n4()
        super().begin_and_stay()


class OsdRemoval(Scenario):
    word = "Removal of osd.1|osd.1 is already being removed"

    def begin(self):
        self.site.call("POST", "osd_removal", osd=1)

    def has_acted(self):
        return self.has_sent("osd out")

    def begin_and_stay(self):
        self.ceph.is_frozen = True
        super().begin_and_stay()


class Deployment(Scenario):
    word = "n4"

    def begin(self, name="web", host="n2"):
        spec = {"service_type": "rgw", "service_id": name, "placement": {"hosts": [host]}}
        self.site.call("POST", "service", spec=spec)

    def has_acted(self):
        return self.has_sent("create", type="rgw")

    def begin_and_stay(self):
        self.silence_n4()
        self.begin("other", "n4")


class DeclaredStorage(Scenario):
    word = "Storage of the cluster spec"

    def begin(self):
        self.site.declare({"pg_autoscale_mode": "on"}, {"max_mds": 3})

    def has_acted(self):
        return (self.ceph.pool("data").pg_autoscale_mode, self.ceph.max_mds) == ("on", 3)

    def begin_and_stay(self):
        self.site.stalled = {"osd pool set-quota"}
        self.site.declare({"pg_autoscale_mode": "on", "quota_max_bytes": 1})


class Movement(Scenario):
    word = "Adding n2"

    def begin(self):
        self.site.by_hand("osd crush reweight", name="osd.1", weight=0.01)
        self.site.wait(20)
        self.path = (
            "movement/" + self.site.call("POST", "movement", kind="change", add=["n2"])["id"]
        )

    def has_acted(self):
        return self.ceph.weights[1] > 1000

    def begin_and_stay(self):
        super().begin_and_stay()
        self.ceph.is_frozen = True


class Recovery(Scenario):
    word = "Switching 2 images"

    def begin(self):
        self.site.command(self.site.plan_recovery(), "switch")

    def has_acted(self):
        return self.has_sent("change_many", action="demote")

    def begin_and_stay(self):
        self.ceph.mirror.is_stalled = True
        super().begin_and_stay()


class Setting(Scenario):
    word = "noout"

    def begin(self):
        self.site.call("POST", "flag", flag="noout", scope="host", target="n2", expires_in=3600)

    def has_acted(self):
        return self.has_sent("osd set-group")


class Request(Scenario):
    word = "the request"

    def begin(self):
        self.site.call(
            "PATCH", "pool/1", min_size=3, pg_autoscale_mode="on", accept_risks=["finding"]
        )

    def has_acted(self):
        return self.ceph.pool("data").min_size == 3

    def begin_and_stay(self):
        self.site.stalled = {"osd crush reweight"}
        self.site.call("PATCH", "osd/4", crush_weight=0.5)


SCENARIOS = {
    Kind.RESERVATION: Reservation,
    Kind.ROLLING_REBOOT: RollingReboot,
    Kind.MAINTENANCE: Maintenance,
    Kind.UPGRADE: Upgrade,
    Kind.ROLLING_RESTART: RollingRestart,
    Kind.OSD_REMOVAL: OsdRemoval,
    Kind.DEPLOYMENT: Deployment,
    Kind.DECLARED_STORAGE: DeclaredStorage,
    Kind.MOVEMENT: Movement,
    Kind.RECOVERY: Recovery,
    Kind.SETTING: Setting,
    Kind.REQUEST: Request,
}


def test_the_register_has_exactly_the_declared_kinds(site):
    kinds = {source.kind for source in site.manager.work.sources}
    assert kinds == set(Kind)
    assert declared().keys() == {(first, second) for first in kinds for second in kinds}


def outcome_of(site, first_kind, second_kind):
    """Return the outcome, and what the second one has said about it."""
    first = SCENARIOS[first_kind](site)
    first.begin_and_stay()
    site.wait(20)
    assert site.work(first_kind)
    second = SCENARIOS[second_kind](site)
    try:
        second.begin()
    except Conflict as refusal:
        return "refused", refusal.detail
    if site.reaches(second.has_acted, PATIENCE_SECONDS):
        assert site.work(first_kind)
        return "together", ""
    said = " ".join(work.status for work in site.work(second_kind))
    first.end()
    site.until(second.has_acted)
    return "waits", said


@pytest.mark.parametrize("second", [*map(str, Kind)])
@pytest.mark.parametrize("first", [*map(str, Kind)])
def test_the_second_goes_on_or_names_the_first(site, first, second):
    outcome, said = outcome_of(site, first, second)
    assert outcome == declared()[first, second], said
    assert outcome == "together" or any(word in said for word in SCENARIOS[first].word.split("|"))
    assert site.ceph.stopped_pgs() == set()

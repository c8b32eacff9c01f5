"""In the service: what an open incident announces, and what it records of work and of contact."""

from __future__ import annotations

import time

import gevent
import pytest

from calamari_api.resources.work import Kind
from cthulhu.cluster.monitor import ClusterMonitor
from cthulhu.incidents import investigation, judging
from cthulhu.incidents.latency import LatencyWatch
from cthulhu.work.claims import HOST, Absence, Claim, Work
from cthulhu.work.objects import Objects
from cthulhu.work.register import Source
from tests.fixtures.service.fake_hosts import wait_for
from tests.fixtures.web.two_clusters import OURS, THEIRS, get

pytestmark = [pytest.mark.usefixtures("web_in_process"), pytest.mark.thorough]

LIST = f"cluster/{OURS}/incident"


@pytest.fixture(autouse=True)
def quick_rounds(monkeypatch):
    monkeypatch.setattr(investigation, "PAUSES", (0.1,))


def events(two):
    two.manager.eventer.flush(5)
    rows = reversed(get(two.admin, f"cluster/{OURS}/event")["results"])
    return [(row["severity"], row["message"]) for row in rows if row["message"].startswith("Inci")]


def pass_rounds(two, number, count=3):
    def rounds():
        two.manager.hooks.on_tick()
        return two.manager.incidents.get(OURS, number).rounds

    last = rounds() + count
    wait_for(lambda: rounds() >= last)


def test_lasting_trouble_without_a_suspect_is_announced_once_and_so_is_its_end(two, monkeypatch):
    monkeypatch.setattr(judging, "CAUSES", ())
    number = two.open_incident(OURS)
    pass_rounds(two, number)
    assert not events(two), "it has not lasted yet"
    monkeypatch.setattr(investigation, "LASTING_TROUBLE_SECONDS", 0.1)
    pass_rounds(two, number)
    two.do("POST", f"{LIST}/{number}/close")
    (warning, text), (recovery, _) = events(two)
    assert (warning, recovery) == ("WARNING", "RECOVERY")
    assert "goes on. The evidence points to no cause." in text


def test_a_planned_incident_names_its_work_and_is_not_announced(two, monkeypatch):
    monkeypatch.setattr(investigation, "LASTING_TROUBLE_SECONDS", 0.1)
    for name in ("pool-0", "own-pool"):
        two.ours.change_pool(two.ours.pool(name), min_size=1)
    host = two.manager.cluster(OURS).view.osd_map.metadata_by_id[0].hostname
    work = Work(
        kind=Kind.RESERVATION,
        object="1",
        headline=f"Reservation of {host}",
        user="alice",
        claims=[Claim(HOST, host)],
        acts_on=Objects.of(hosts=[host]),
        absence=Absence(host),
    )
    two.manager.work.sources.append(Source(Kind.RESERVATION, lambda _: [work], lambda: [OURS]))
    number = two.open_incident(OURS)
    pass_rounds(two, number, 5)
    conclusion = get(two.admin, f"{LIST}/{number}")["conclusion"]
    assert conclusion == f"This is planned: daemons were down for {work.name}."
    two.do("POST", f"{LIST}/{number}/close")
    assert not events(two)


def test_contact_that_is_lost_for_long_is_recorded_once_with_its_times(two, monkeypatch):
    number = two.open_incident(OURS)

    def lose_contact():
        with monkeypatch.context() as patch:
            patch.setattr(ClusterMonitor, "stale", True)
            gevent.sleep(0.2)
            pass_rounds(two, number)
            during = get(two.admin, f"{LIST}/{number}")
        pass_rounds(two, number)
        return during, get(two.admin, f"{LIST}/{number}")

    assert "no contact" not in str(lose_contact()), "it was too short"
    monkeypatch.setattr(investigation, "LOST_CONTACT_SECONDS", 0.1)
    during, after = lose_contact()
    assert "UTC on, which may have been an outage" in during["conclusion"]
    assert "Calamari has lost contact with the cluster" in after["signs"]
    (lost,) = two.manager.incidents.get(OURS, number).lost_contacts
    assert lost.since < lost.until < time.time()
    assert lost.span in after["conclusion"]
    assert lost.span in after["notes"][0]


def test_slowness_is_the_signs_of_latency_that_are_present_now(two, monkeypatch):
    def trouble(fsid):
        return [text for _, text in two.manager.incidents.slowness(fsid)]

    assert trouble(OURS) == trouble("no such cluster") == []
    two.open_incident(OURS)
    assert trouble(OURS) == [], "a health check is no such sign"
    with monkeypatch.context() as patch:
        patch.setattr(
            LatencyWatch, "signs", lambda *_: iter([("slow operations", "They are slow")])
        )
        assert trouble(THEIRS) == [], "it has no open incident"
        two.manager.hooks.on_tick()
        assert trouble(OURS) == ["They are slow"]
        patch.setattr(ClusterMonitor, "stale", True)
        assert trouble(OURS) == []
    assert trouble(OURS) == []

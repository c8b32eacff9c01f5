"""An incident is planned only if the register of work explains all that was stopped."""

from __future__ import annotations

from dataclasses import replace

import msgspec
import pytest

from calamari_api.resources.work import Kind
from cthulhu.incidents.anonymous import Anonymizer, names_of_work
from cthulhu.incidents.record import Incident, LostContact
from cthulhu.work.claims import Work
from cthulhu.work.objects import NO_OBJECTS, Objects
from cthulhu.work.planned import record_work

from .cases import OPENED, case, diagnosed, logged, osd_map, slow_disk, went_down

RESERVATION = Work(
    kind=Kind.RESERVATION,
    object="1",
    headline="Reservation of bee",
    user="alice",
    acts_on=Objects.of(hosts=["bee"], daemons=["mon.bee", "mgr.bee"]),
)
OSD_4 = Objects.of(daemons=["osd.4"])
UPGRADE = Work(kind=Kind.UPGRADE, object="ceph", headline="Upgrade to Ceph 20.2.4", acts_on=OSD_4)
RESTART = Work(kind=Kind.REQUEST, object="1", headline="Restarting osd.4", acts_on=OSD_4)
PLANNED = "This is planned: daemons were down for 'Reservation of bee' by alice."
ORDERLY = "OSDs were stopped in an orderly way. No work in Calamari is recorded as the reason."


def during(*work: Work, since: float = -60) -> Incident:
    incident = Incident(OPENED, rounds=2)
    record_work(incident.work, work, osd_map(), OPENED + since)
    return incident


def stopped(*osds: int, at: float = 0) -> dict:
    lines = [logged("log", f"osd.{osd} marked itself down and dead", at=at) for osd in osds]
    return {"changes": went_down(*osds, at=at), "timeline": lines, "down": [*osds]}


def conclusion(incident: Incident, **evidence) -> str:
    diagnosed(replace(case(**evidence), work=incident.work), incident=incident)
    return msgspec.json.decode(msgspec.json.encode(incident), type=Incident).row(1).conclusion


def test_a_reserved_host_s_osds_are_planned_however_they_go_down():
    assert conclusion(during(RESERVATION), **stopped(3, 4, 5)) == PLANNED
    assert conclusion(during(RESERVATION), changes=went_down(3, 4, 5), down=[3, 4, 5]) == PLANNED


def test_a_reserved_host_s_monitor_and_manager_are_no_suspects_and_others_are():
    def evidence(host):
        return {
            "checks": {"MON_DOWN": ["1/3 mons down", f"mon.{host} (rank 1) addr [] is down"]},
            "timeline": [logged("log", f"Manager daemon {host} is unresponsive, replacing it")],
        }

    assert conclusion(during(RESERVATION), **evidence("bee")) == PLANNED
    conclusion(incident := during(RESERVATION), **evidence("cat"))
    assert {suspect.name for suspect in incident.suspects} == {"mon.cat", "mgr.cat"}


@pytest.mark.parametrize(
    ("incident", "osds"),
    [
        (during(), (3, 4, 5)),
        (during(RESERVATION), (3, 4, 5, 9)),
        (during(RESERVATION, since=100), (3, 4, 5)),
        (during(replace(RESERVATION, acts_on=NO_OBJECTS)), (3, 4, 5)),
        (during(UPGRADE), (5,)),
        (during(RESTART), (5,)),
    ],
)
def test_an_orderly_stop_that_no_work_explains_is_not_called_planned(incident, osds):
    assert conclusion(incident, **stopped(*osds)) == ORDERLY


@pytest.mark.parametrize("work", [UPGRADE, RESTART])
def test_work_that_stops_single_osds_explains_a_stop_and_not_a_failure(work):
    assert work.name in conclusion(during(work), **stopped(4))
    assert "suspect is osd.4" in conclusion(during(work), changes=went_down(4), down=[4])


def test_it_stays_planned_after_the_work_unless_an_osd_is_not_back():
    incident = during(RESERVATION)
    record_work(incident.work, [], osd_map(), OPENED + 100)
    assert conclusion(incident, **stopped(3, 4, 5), at=150) == PLANNED
    assert conclusion(incident, **stopped(3, 4, 5) | {"down": []}, at=400) == PLANNED
    assert conclusion(incident, **stopped(3, 4, 5) | {"down": [4]}, at=400) == ORDERLY


def test_a_stop_after_the_work_has_ended_is_not_planned():
    incident = during(RESERVATION)
    assert conclusion(incident, **stopped(4)) == PLANNED
    record_work(incident.work, [], osd_map(), OPENED + 100)
    assert conclusion(incident, **stopped(4, at=150), at=160) == ORDERLY


@pytest.mark.parametrize(
    "trouble",
    [
        {"blocked": {"inactive": ["invoices"]}},
        {"checks": {"SLOW_OPS": ["3 slow ops"]}},
        {"changes": went_down(3, 4, 5, 9), "down": [3, 4, 5, 9]},
        slow_disk(7),
    ],
)
def test_other_trouble_during_the_work_ends_its_being_planned_for_good(trouble):
    incident = during(RESERVATION)
    assert "planned" not in conclusion(incident, **stopped(3, 4, 5) | trouble)
    assert "planned" not in conclusion(incident, **stopped(3, 4, 5), at=200)
    assert "Daemons were down for 'Reservation of bee' by alice." in incident.row(1).notes


@pytest.mark.parametrize("work", [[RESERVATION], []])
def test_lost_contact_is_in_the_conclusion_which_then_calls_nothing_planned_or_orderly(work):
    incident = during(*work)
    incident.lost_contacts.append(LostContact(OPENED + 60, OPENED + 360))
    assert conclusion(incident, **stopped(3, 4, 5)) == (
        "Calamari had no contact with the cluster from 2027-01-15 08:01:00 to 2027-01-15 08:06:00 "
        "UTC, which may have been an outage. The evidence from the rest of the time points to no "
        "cause."
    )


def test_the_work_is_hidden_from_a_role_without_its_scope_and_from_an_anonymous_report():
    conclusion(incident := during(RESERVATION), **stopped(3, 4, 5))
    for scope in ("task", "reservation"):
        assert "alice" not in str(incident.row(1, [scope]))
    assert Anonymizer(names_of_work(incident))(PLANNED).endswith("down for work-1.")


def test_an_orderly_stop_that_an_earlier_release_has_stored_is_not_called_planned():
    stored = {"opened_at": OPENED, "notes": {"stopped": "osd.0: stopped in an orderly way."}}
    assert msgspec.convert(stored, Incident).row(1).conclusion == ORDERLY

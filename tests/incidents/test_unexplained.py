"""An abnormal measurement is stated if no suspect explains it."""

from __future__ import annotations

from cthulhu.incidents.evidence import HostEvidence, Probe, Round

from .cases import ADDRESS, HOSTS, OPENED, case, demand, diagnosed, probed, slow, went_down

RACK = {"ant", "bee"}


def pinged(is_bad, lost=0, seconds=0.0) -> dict:
    def probe(*ends):
        if is_bad({*ends}):
            return Probe(20, lost, 4, 0, 9000, seconds)
        return Probe(20, 0, 4, 0, 9000)

    hosts = {
        host: HostEvidence({ADDRESS[to]: probe(host, to) for to in HOSTS if to != host})
        for host in HOSTS
    }
    return {"hosts": hosts, "before": Round(OPENED, hosts=hosts), "oldest": 3.0}


def crosses(ends):
    return len(ends & RACK) == 1


def test_loss_between_two_racks_is_stated_and_stays_when_it_has_passed():
    incident = diagnosed(case(**pinged(crosses, lost=7)))
    statement = (
        "No suspect explains this: 56 of 160 pings between ant and bee on one side and cat and dog "
        "on the other are lost, and none of 80 others."
    )
    diagnosed(case(**pinged(crosses, lost=1)), incident=incident)
    row = diagnosed(case(**pinged(crosses)), incident=incident).row(1)
    assert row.conclusion == f"The evidence points to no cause. {statement}"
    assert row.notes == [statement]
    assert "ant" not in str(incident.row(1, ["osd"]))


def test_delay_between_two_racks_is_stated():
    row = diagnosed(case(**pinged(crosses, seconds=0.2))).row(1)
    assert row.conclusion.endswith("on one side and cat and dog on the other take 200 ms.")


def test_loss_that_divides_no_groups_is_stated_with_its_hosts():
    row = diagnosed(case(**pinged(lambda ends: ends in (RACK, {"cat", "dog"}), lost=5))).row(1)
    assert "20 of 80 pings on some paths between ant, bee, cat and dog" in row.conclusion


def test_loss_in_a_single_round_is_not_stated():
    incident = diagnosed(case(**pinged(crosses, lost=7)), rounds=1)
    assert not incident.row(1).notes
    assert not diagnosed(case(), incident=incident).unexplained


def test_pings_that_a_firewall_drops_are_not_stated():
    assert not diagnosed(case(**pinged(crosses, lost=20))).unexplained


def test_loss_is_no_longer_stated_once_a_link_explains_it():
    hosts = probed("cat", lost=4)
    incident = diagnosed(case(hosts=hosts, oldest=1))
    assert incident.row(1).notes
    diagnosed(case(hosts=hosts, before=Round(OPENED, hosts=hosts), oldest=1), incident=incident)
    assert [suspect.id for suspect in incident.suspects] == ["link:cat"]
    assert not incident.row(1).notes


def test_loss_between_racks_is_stated_beside_a_suspect_that_does_not_explain_it():
    row = diagnosed(case(**pinged(crosses, lost=7), latency=slow(4))).row(1)
    assert "the disk sdb" in row.conclusion
    assert "56 of 160 pings" in row.conclusion


def test_slow_or_failed_osds_on_many_hosts_are_stated():
    row = diagnosed(case(latency=slow(2, 5, 8), **demand(60))).row(1)
    assert row.conclusion.endswith("Commits or reads of osd.2, osd.5 and osd.8 take up to 2.0 s.")
    row = diagnosed(case(changes=went_down(0, 4, 8, 9))).row(1)
    assert row.conclusion.endswith("osd.0, osd.4, osd.8 and osd.9 went down without being stopped.")

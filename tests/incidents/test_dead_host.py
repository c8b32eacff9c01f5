"""A host that loses its power leads the suspects, whatever has happened earlier in the incident."""

from __future__ import annotations

from dataclasses import replace

import msgspec
import pytest

from calamari_api.resources.work import Kind
from cthulhu.incidents.evidence import Round
from cthulhu.incidents.layout import Layout
from cthulhu.incidents.record import Incident
from cthulhu.incidents.timeline import MAX_ENTRIES, Timeline
from cthulhu.work.planned import PlannedWork

from .cases import ADDRESS, OPENED, case, diagnosed, logged, osd_map, probed, went_down

POWER_CUT = 240


def monitor_down(host: str) -> dict[str, list[str]]:
    addresses = f"[v2:{ADDRESS[host]}:3300/0,v1:{ADDRESS[host]}:6789/0]"
    line = f"mon.{host} (rank 1) addr {addresses} is down (out of quorum)"
    return {"MON_DOWN": ["1/3 mons down", line]}


def layout_with(osds_of_bee: list[int]) -> Layout:
    full = osd_map()
    kept = [osd for osd in full.osds if osd.id // 3 != 1 or osd.id in osds_of_bee]
    return Layout(msgspec.structs.replace(full, osds=kept))


def suspects(incident: Incident) -> list[str]:
    return [suspect.id for suspect in incident.suspects]


@pytest.mark.parametrize("osds", [[3], [3, 4, 5]])
def test_a_dead_host_leads_minutes_after_other_osds_were_down(osds: list[int]) -> None:
    incident = Incident(OPENED)
    layout = layout_with(osds)
    restarts = went_down(6, 9)

    def look(rounds: int, **evidence) -> None:
        diagnosed(replace(case(**evidence), layout=layout), incident=incident, rounds=rounds)

    look(6, changes=restarts, down=[6, 9])
    look(2, changes=restarts, at=200)
    assert suspects(incident) == ["osd:6", "osd:9"]

    # The monitors notice their own loss first
    lost_manager = logged("log", "Manager daemon bee.xyz is unresponsive", at=POWER_CUT)
    dead = {"checks": monitor_down("bee"), "timeline": [lost_manager]}
    look(2, changes=restarts, at=POWER_CUT + 10, **dead)
    changes = [*restarts, *went_down(*osds, at=POWER_CUT + 25)]
    look(2, changes=changes, down=osds, at=POWER_CUT + 30, **dead)
    assert suspects(incident) == ["host:bee", "osd:6", "osd:9"]

    look(2, changes=changes, at=POWER_CUT + 300)
    assert suspects(incident)[0] == "host:bee"


@pytest.mark.parametrize(
    "evidence",
    [
        {"checks": monitor_down("cat")},
        {"checks": monitor_down("bee"), "earlier_checks": monitor_down("bee")},
        {"checks": monitor_down("bee"), "hosts": probed("none")},
    ],
    ids=["another host's monitor", "an old failure", "its agent answers"],
)
def test_a_single_osd_does_not_stand_for_a_host_that_may_be_running(evidence: dict) -> None:
    failed = case(changes=went_down(3), down=[3], **evidence)
    found = suspects(diagnosed(replace(failed, layout=layout_with([3]))))
    assert "osd:3" in found
    assert "host:bee" not in found


@pytest.mark.parametrize(("seconds", "expected"), [(5, []), (60, ["osd:6"])])
def test_a_running_osd_is_no_suspect_while_pgs_peer_after_a_restart(seconds, expected) -> None:
    peering = {"pgs": {1: {"peering": 8}}, "blocking": {6: 8}}
    stop = {"changes": went_down(3), "timeline": [logged("log", "osd.3 marked itself down")]}
    found = case(Round(OPENED, **peering), at=seconds, **stop, **peering)
    assert suspects(diagnosed(found)) == expected


def test_the_suspects_of_the_first_round_go_when_work_turns_out_to_explain_them() -> None:
    down = case(changes=went_down(3, 4, 5), down=[3, 4, 5], checks=monitor_down("cat"))
    incident = diagnosed(down, rounds=1)
    assert sorted(suspects(incident)) == ["daemon:mon.cat", "host:bee"]
    daemons = ["mon.cat", "osd.3", "osd.4", "osd.5"]
    work = PlannedWork("1", Kind.MAINTENANCE, "", "", daemons, since=OPENED + 1)
    assert suspects(diagnosed(replace(down, work=[work]), incident=incident, rounds=1)) == []


def test_an_orderly_stop_stays_in_the_timeline_however_much_cephadm_logs() -> None:
    flood = [logged("log", "Delaying rotation", at=second) for second in range(4 * MAX_ENTRIES)]
    stop = logged("log", "osd.3 marked itself down and dead", at=2 * MAX_ENTRIES)
    timeline = Timeline(OPENED)
    timeline._add(*flood, stop)
    assert stop in timeline.entries

"""The evidence of the lab's faults, judged again by the present rules."""

from __future__ import annotations

import re

import pytest
from msgspec.structs import replace

from calamari_api.resources.difference import DifferenceRow
from cthulhu.cluster.osd_map import Pool
from cthulhu.incidents.anonymous import Anonymizer, names_of_suspects
from cthulhu.incidents.report import Report
from cthulhu.incidents.timeline import of_changes

from .lab import OSDS, host_of
from .recording import Recording, names
from .replay import replay, score, shown

pytestmark = pytest.mark.thorough

FAULTS = [it for it in names() if not it.startswith("healthy/")]
MISSED = {
    "seeded/02_lossy_link",
    "reported/client_keeps_caps",
    "blind/faulty_transceiver",
    "blind/frozen_host_stays_up",
    "blind/lost_db_device",
}
LOST_AFTER_THE_REPAIR = {"reported/intermittent_nic"}
"""The known errors, which the manual lists."""


def add_innocent_changes(recording: Recording) -> None:
    """Options for all OSDs and for those at fault, a new pool, and a scrub that touches every OSD."""
    osd = next(iter(recording.osds), 5)
    options = (
        f"osd~host:{host_of(osd)}:osd_memory_cache_min",
        f"osd.{osd}:osd_memory_base",
        "global:osd_pool_default_pg_num",
    )
    rows = [DifferenceRow("", "config_option", it, "added", None, None, "64") for it in options]
    rows.append(DifferenceRow("", "pool", "innocent", "added", None, None, None))
    for it in recording.moments:
        it.timeline += of_changes((recording.injected_at - 5, row) for row in rows)
        it.osd_map.pools.append(Pool(999, "innocent", size=3, min_size=2, crush_rule=0, pg_num=8))
        it.round.pgs[999] = {"active+clean+scrubbing+deep": 4}
        it.round.work["scrub"] = it.round.working = [*OSDS]


@pytest.mark.parametrize("name", FAULTS)
def test_the_fault_is_first_and_alone_on_strong_evidence_except_for_the_known_errors(name):
    recording = Recording.load(name)
    found = score(recording, shown(recording))
    assert found.is_right == (name not in MISSED)
    assert not found.wrongly_strong
    assert not found.harmful_steps


@pytest.mark.parametrize("name", FAULTS)
@pytest.mark.slow
@pytest.mark.blocking
def test_innocent_changes_leave_the_first_suspect_as_it_is(name):
    plain, changed = Recording.load(name), Recording.load(name)
    add_innocent_changes(changed)
    found = score(changed, shown(changed))
    assert found.first == score(plain, shown(plain)).first
    assert not found.wrongly_strong


@pytest.mark.parametrize("name", sorted({*FAULTS} - MISSED - LOST_AFTER_THE_REPAIR))
@pytest.mark.slow
@pytest.mark.blocking
def test_the_conclusion_outlasts_the_repair(name):
    recording = Recording.load(name)
    found = score(recording, shown(recording, after_repair=True))
    assert found.is_right or (not recording.suspects and found.first == "work:backfill")
    assert not found.harmful_steps


def as_with_a_read_only_key(recording: Recording) -> Recording:
    """The incident opens as it did: its signs need no agent."""
    for it in (moment.round for moment in recording.moments):
        it.osds, it.hosts, it.processes, it.silent = {}, {}, {}, []
        for image in it.images.values():
            image.id, image.qos = "", None
    return recording


@pytest.mark.parametrize("name", FAULTS)
@pytest.mark.slow
@pytest.mark.blocking
def test_without_what_agents_collect_it_says_less_and_nothing_wrong_on_strong_evidence(name):
    recording = as_with_a_read_only_key(Recording.load(name))
    assert not score(recording, shown(recording)).wrongly_strong


def test_the_min_size_of_a_pool_with_one_replica_is_not_blamed_for_an_outage():
    recording = Recording.load("reported/no_replica_to_spare")
    for moment in recording.moments:
        moment.osd_map.pools[:] = [
            replace(pool, size=1, min_size=1) for pool in moment.osd_map.pools
        ]
    suspects = shown(recording)[-1]
    assert suspects[0]["osds"]
    assert not [suspect for suspect in suspects if suspect["kind"] == "pool"]


def test_healthy_load_accuses_no_hardware():
    looks = shown(Recording.load("healthy/30_minutes"))
    assert looks
    assert not {it["id"] for look in looks for it in look if it["osds"]}


def test_an_anonymous_report_hides_the_image_its_object_and_its_client_s_address():
    recording = Recording.load("hard/hot_object")
    *_, (_, incident) = replay(recording)
    parts = incident.row(1), [], [it.round for it in recording.moments], []
    hidden = re.compile(r"vms|\bhot\b|rbd_data|10\.88")
    assert len({*hidden.findall(Report("", None).markdown(*parts))}) == 4
    assert not hidden.findall(Report("", Anonymizer(names_of_suspects(incident))).markdown(*parts))


def test_a_role_without_the_scope_sees_neither_the_image_nor_the_pool():
    *_, (_, incident) = replay(Recording.load("hard/hot_object"))
    assert "vms" not in str(incident.row(1, ["rbd", "pool"]))
    *_, (_, incident) = replay(Recording.load("hard/snapshot_trimming"))
    assert "archive" in str(incident.row(1))
    assert "archive" not in str(incident.row(1, ["pool"]))

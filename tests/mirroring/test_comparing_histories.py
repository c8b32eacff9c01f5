"""What follows from the histories of an image in two clusters. `test_both_sites_connected.py` has real ones."""

from __future__ import annotations

import pytest

from calamari_agent.protocol.rbd_history import Mark, Role
from cthulhu.storage.rbd.mirror_copies import Copy
from cthulhu.storage.rbd.mirror_pairs import Pair, Side
from cthulhu.storage.rbd.mirror_verdicts import judge

PRIMARY = Mark(Role.PRIMARY, 10, 1000)
DEMOTED = Mark(Role.DEMOTED, 11, 1100)
COPY = Mark(Role.COPY, 20, 1005, source=10)
DEMOTED_COPY = Mark(Role.DEMOTED_COPY, 21, 1105, source=11)
FORCED = Mark(Role.ORPHAN, 22, 1200), Mark(Role.PRIMARY, 23, 1200)
SWITCHED_AND_DEMOTED = DEMOTED_COPY, Mark(Role.PRIMARY, 23, 1200), Mark(Role.DEMOTED, 24, 1300)


def copy(marks, **more):
    place = {"pool": 1, "namespace": "", "id": "a", "name": "disk", "global_id": "g"}
    is_primary = marks[-1].role == Role.PRIMARY
    return Copy(**place, mode="snapshot", primary=is_primary, marks=tuple(marks), **more)


def pair(own, other, answers=True):
    return Pair("vms/disk", "munich", copy(own), Side("berlin", copy(other), answers))


def codes(risks):
    return [risk.code for risk in risks]


@pytest.mark.parametrize(
    ("own", "other", "expected"),
    [
        ([COPY, DEMOTED_COPY], [PRIMARY, DEMOTED], []),
        (SWITCHED_AND_DEMOTED, [PRIMARY, DEMOTED], []),
        ([COPY], [PRIMARY], ["writes_lost", "two_primaries"]),
        ([COPY], [PRIMARY, DEMOTED], ["writes_lost"]),
        ([COPY, DEMOTED_COPY._replace(is_complete=False)], [PRIMARY, DEMOTED], ["writes_lost"]),
        (
            [DEMOTED_COPY],
            [DEMOTED, PRIMARY._replace(id=12), DEMOTED._replace(id=13)],
            ["writes_lost"],
        ),
        ([PRIMARY, DEMOTED], SWITCHED_AND_DEMOTED, ["writes_lost"]),
        ([PRIMARY, DEMOTED], [COPY, FORCED[0]], ["writes_lost"]),
    ],
)
def test_only_a_side_with_the_last_demotion_is_promoted_without_a_risk(own, other, expected):
    assert codes(pair(own, other).risks_of_promotion()) == expected


def test_after_ceph_has_removed_old_tags_nobody_is_told_to_promote_the_older_side():
    (risk,) = pair(SWITCHED_AND_DEMOTED[1:], [PRIMARY, DEMOTED]).risks_of_promotion()
    assert "in munich is not proved to have the last demotion in berlin" in risk.detail
    assert "promote it in berlin" not in risk.detail


def test_a_stored_state_of_the_other_cluster_is_no_proof():
    lost = pair([COPY, DEMOTED_COPY], [PRIMARY, DEMOTED], answers=False)
    assert codes(lost.risks_of_promotion()) == ["writes_lost"]


def test_the_loss_counts_from_the_last_complete_snapshot_by_the_clock_of_the_primary():
    half = Mark(Role.COPY, 21, 1065, source=12, is_complete=False)
    assert pair([COPY, half], [PRIMARY, Mark(Role.PRIMARY, 12, 1060)]).complete_until == 1000


def test_a_resync_is_a_risk_for_the_side_that_was_promoted_last():
    winner = [COPY, *FORCED, Mark(Role.DEMOTED, 24, 1300)]
    assert codes(pair(winner, [PRIMARY]).risks_of_resync(keep=True)) == ["discards_newest"]
    loser = pair([PRIMARY, DEMOTED._replace(time=1400)], [COPY, *FORCED])
    assert loser.last_promotion.startswith("berlin was promoted last")
    assert codes(loser.risks_of_resync(keep=True)) == []
    assert codes(loser.risks_of_resync(keep=False)) == ["writes_lost"]


def test_a_resync_is_advised_at_once_only_if_the_outdated_side_is_known():
    def advice(own, other):
        return judge(pair(own, other), None, None).verdict.reason

    assert "First find out" not in advice([COPY, *FORCED], [PRIMARY])
    without_time = [PRIMARY._replace(time=0)]
    assert "First find out which side has the current data" in advice(without_time, without_time)


def test_readings_from_before_and_after_a_switch_are_not_two_primaries():
    promoted = copy(FORCED, role_seen_at=200, read_at=200)
    for read_at, expected in ((100, False), (201, True)):
        former = Side("berlin", copy([PRIMARY], role_seen_at=50, read_at=read_at), True)
        assert Pair("vms/disk", "munich", promoted, former).has_two_primaries is expected

"""Quorum: who is in it, when monitors say different things."""

from __future__ import annotations

import msgspec
import pytest

from cthulhu.cluster.maps import MonStatus
from cthulhu.cluster.quorum import Quorum, quorum_of
from tests.fixtures.service.world import as_mon_map, mon_map, mon_status

MONS = ["a", "b", "c"]
MAP = as_mon_map(mon_map(MONS, quorum=[]))
ALL = frozenset(MONS)
NOBODY = Quorum(frozenset())


def _says(name: str, epoch: int, quorum: list[int], state: str | None = None) -> MonStatus:
    raw = mon_status(name, MONS.index(name), epoch, quorum, MONS, state)
    return msgspec.convert(raw, MonStatus)


def test_the_clusters_mon_status_counts_when_there_is_no_other() -> None:
    quorum = quorum_of(MAP, _says("a", 4, [0, 2]), {})
    assert quorum == Quorum(frozenset({"a", "c"}), "a")


def test_all_agree() -> None:
    own = {name: _says(name, 4, [0, 1, 2]) for name in MONS}
    assert quorum_of(MAP, _says("a", 4, [0, 1, 2]), own) == Quorum(ALL, "a")


def test_a_mon_that_does_not_run_is_out_before_the_others_have_noticed() -> None:
    own = {"a": _says("a", 4, [0, 1, 2]), "b": _says("b", 4, [0, 1, 2]), "c": None}
    assert quorum_of(MAP, _says("a", 4, [0, 1, 2]), own).members == {"a", "b"}


def test_a_mon_that_has_taken_part_in_no_election_is_out() -> None:
    own = {"c": _says("c", 0, [])}
    assert quorum_of(MAP, _says("a", 4, [0, 1, 2]), own).members == {"a", "b"}


def test_a_newer_election_supersedes_the_clusters_mon_status() -> None:
    own = {"a": _says("a", 6, [0, 1])}
    assert quorum_of(MAP, _says("c", 4, [0, 1, 2]), own).members == {"a", "b"}


def test_an_older_mon_status_is_ignored() -> None:
    own = {"a": _says("a", 4, [0, 1]), "c": _says("c", 3, [])}
    assert quorum_of(MAP, _says("b", 6, [0, 1, 2]), own).members == ALL


def test_after_conflicting_reports_only_each_mons_own_counts() -> None:
    own = {"a": _says("a", 4, [0, 1]), "b": _says("b", 4, [0, 1])}
    assert quorum_of(MAP, _says("c", 4, [0, 1, 2]), own).members == {"a", "b"}


def test_a_mon_that_was_cut_off_and_tries_to_elect_is_out_alone() -> None:
    own = {
        "a": _says("a", 4, [0, 1]),
        "b": _says("b", 4, [0, 1]),
        "c": _says("c", 9, [], "electing"),
    }
    assert quorum_of(MAP, _says("a", 4, [0, 1]), own) == Quorum(frozenset({"a", "b"}), "a")


def test_fewer_than_a_majority_are_no_quorum() -> None:
    own = {"a": _says("a", 5, [], "probing"), "b": None, "c": None}
    assert quorum_of(MAP, _says("a", 4, [0, 1, 2]), own) == NOBODY
    assert quorum_of(MAP, _says("a", 4, [0]), {}) == NOBODY


def test_half_of_the_mons_are_no_quorum() -> None:
    two = as_mon_map(mon_map(["a", "b"]))
    assert quorum_of(two, None, {"b": None}) == NOBODY


def test_without_any_status_the_monmap_gives_the_quorum() -> None:
    assert quorum_of(as_mon_map(mon_map(MONS, quorum=[1, 2])), None, {}) == Quorum(
        frozenset({"b", "c"}), "b"
    )


def test_a_mon_that_reports_itself_as_leader_is_the_leader() -> None:
    own = {"b": _says("b", 4, [0, 1, 2], "leader")}
    assert quorum_of(MAP, _says("a", 4, [0, 1, 2]), own, "c").leader == "b"


def test_else_the_last_known_leader_leads_if_it_is_in_quorum() -> None:
    assert quorum_of(MAP, _says("a", 4, [0, 1, 2]), {}, "c").leader == "c"
    assert quorum_of(MAP, _says("a", 4, [0, 1]), {}, "c").leader == "a"


def test_a_leader_of_an_older_election_leads_no_more() -> None:
    own = {"a": _says("a", 4, [0, 1, 2], "leader"), "b": _says("b", 6, [0, 1, 2], "leader")}
    assert quorum_of(MAP, None, own) == Quorum(ALL, "b")


@pytest.mark.parametrize("cluster", [None, _says("a", 0, [])])
def test_a_cluster_without_mons_in_its_map_has_no_quorum(cluster: MonStatus | None) -> None:
    assert quorum_of(as_mon_map(mon_map([])), cluster, {}) == NOBODY

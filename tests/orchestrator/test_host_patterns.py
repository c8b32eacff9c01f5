"""`host_pattern`: shell patterns and regular expressions."""

from __future__ import annotations

from typing import Any

import pytest

from cthulhu.errors import Invalid
from cthulhu.orchestrator.specs import PlacementSpec
from tests.fixtures.orchestrator.model import Model

from .placing import OSDS, Placing


@pytest.mark.parametrize(
    "placement",
    [
        "regex:n[12]",
        "regex:n1|n2",
        "5 regex:n{1,2}[12]$",
        {"host_pattern": "regex:n[12]"},
        {"host_pattern": {"pattern": "n[12]", "pattern_type": "regex"}},
        {"host_pattern": {"pattern": "n[12]"}},
    ],
)
def test_each_way_to_write_one_selects_the_same_hosts(placement: Any) -> None:
    model = Placing()
    model.place("crash", placement)
    assert model.hosts_of("crash") == "n1 n2"


def test_a_regular_expression_is_written_as_ceph_writes_it() -> None:
    placement = PlacementSpec.from_string("2 regex:a|b")
    pattern = {"pattern": "a|b", "pattern_type": "regex"}
    assert placement.to_json() == {"count": 2, "host_pattern": pattern}
    assert PlacementSpec.from_json(placement.to_json()) == placement
    assert PlacementSpec.from_string(placement.pretty_str()) == placement


@pytest.mark.parametrize(
    ("pattern", "words"),
    [
        ("n*.demo", "leave the domain out"),
        ("regex:n1.demo", "leave the domain out"),
        ("regex:n[", "not a regular expression"),
        ("regex:", "has the fields"),
        ("regex:(.*)*x", "too long to match"),
        ("regex:" + ".*" * 9 + "x", "too long to match"),
        ("regex:" + "(.|..)" * 30, "too long to match"),
        ("regex:((){99999}){99999}", "too long to match"),
        ({"pattern": "n", "pattern_type": "glob"}, "one of fnmatch, regex"),
        ({"regex": "n"}, "has the fields"),
    ],
)
def test_one_that_cannot_work_is_refused(pattern: Any, words: str) -> None:
    with pytest.raises(Invalid, match=words) as refusal:
        Placing().plan("crash", {"host_pattern": pattern})
    assert refusal.value.field.startswith("placement")


@pytest.mark.parametrize(
    "pattern", [r"^ceph-\w+-\w+-(osd|mon)\d{1,3}$", r"a.*|b.*|c.*|d.*|e.*", r"(?!mon).*-r\d+(-b)?"]
)
def test_ordinary_expressions_are_not_taken_for_slow_ones(pattern: str) -> None:
    assert PlacementSpec.from_string(f"regex:{pattern}").host_pattern == pattern


@pytest.mark.parametrize("pattern", ["regex:n.*", "n*.demo"])
def test_a_stored_one_that_matched_nothing_formats_no_disk_after_an_upgrade(pattern: str) -> None:
    model = Model().bootstrapped()
    model.apply({**OSDS, "host_pattern": pattern})
    model.settle()
    assert not model.osds

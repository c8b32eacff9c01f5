"""Placements: every way to write one, and what Ceph makes of the same text."""

from __future__ import annotations

import pytest

from cthulhu.orchestrator.specs import HostPlacementSpec, HostSpec, PlacementSpec, SpecInvalid
from tests.fixtures.orchestrator.ceph_16 import service_spec
from tests.fixtures.release import only_with_ceph_16

TEXTS = [
    "3",
    "host1 host2",
    "host1;host2",
    "host1,host2",
    "2 host1 host2",
    "label:mon",
    "3 label:mon",
    "label:mon count:3",
    "data[1-3]",
    "*",
    "2 data*",
    "count-per-host:2 label:rgw",
    "host1:10.0.0.1=a host2:10.0.0.0/24=b",
    "host1=a",
    "host1:[v2:10.0.0.1:3300,v1:10.0.0.1:6789]=a host2",
    "host1:[v2:[fe80::1]:3300/0]",
    "host1:fe80::1",
    "",
    None,
]


@pytest.mark.parametrize("text", TEXTS)
def test_a_text_means_what_it_means_to_ceph(text: str | None) -> None:
    only_with_ceph_16()
    ours, theirs = PlacementSpec.from_string(text), service_spec.PlacementSpec.from_string(text)
    assert ours.to_json() == theirs.to_json()
    assert ours.pretty_str() == theirs.pretty_str()
    assert repr(ours) == repr(theirs)


@pytest.mark.parametrize("text", TEXTS)
def test_both_ways_back_lead_to_the_same_placement(text: str | None) -> None:
    placement = PlacementSpec.from_string(text)
    assert PlacementSpec.from_string(placement.pretty_str()) == placement
    assert PlacementSpec.from_json(placement.to_json()) == placement


def test_the_examples_of_cephs_documentation_hold() -> None:
    host1, host2 = HostPlacementSpec("host1", "", ""), HostPlacementSpec("host2", "", "")
    assert PlacementSpec.from_string("3") == PlacementSpec(count=3)
    assert PlacementSpec.from_string("host1 host2") == PlacementSpec(hosts=[host1, host2])
    assert PlacementSpec.from_string("2 host1 host2") == PlacementSpec(
        count=2, hosts=[host1, host2]
    )
    assert PlacementSpec.from_string("label:mon") == PlacementSpec(label="mon")
    assert PlacementSpec.from_string("3 label:mon") == PlacementSpec(count=3, label="mon")
    assert PlacementSpec.from_string("data[1-3]") == PlacementSpec(host_pattern="data[1-3]")
    assert PlacementSpec.from_string(None) == PlacementSpec()
    assert repr(PlacementSpec()) == "PlacementSpec()"


def test_spaces_and_case_do_not_matter() -> None:
    assert PlacementSpec.from_string("  Label:mon   COUNT:3 ") == PlacementSpec(
        count=3, label="mon"
    )


@pytest.mark.parametrize(
    ("text", "field", "words"),
    [
        ("0", "count", ">= 1"),
        ("count:many label:mon", "count", "a whole number"),
        ("label:a label:b", "label", "more than one label"),
        ("a* b*", "host_pattern", "more than one host_pattern"),
        ("host1 label:mon", "hosts", "exclude each other"),
        ("host_1", "hostname", "not a valid host name"),
        ("host1:10.0.0.999", "hosts", "neither an address nor a network"),
        ("count-per-host:2", "count_per_host", "needs a choice of hosts"),
        ("3 count-per-host:2 label:a", "count_per_host", "exclude each other"),
        ("count-per-host:2 host1=a", "count_per_host", "cannot have a network"),
    ],
)
def test_what_cannot_be_meant_is_refused_with_its_field(text: str, field: str, words: str) -> None:
    with pytest.raises(SpecInvalid, match=words) as refusal:
        PlacementSpec.from_string(text)
    assert refusal.value.field == field


@pytest.mark.parametrize(
    ("text", "names"),
    [
        ("", ["n1", "n2", "data3"]),
        ("label:mon", ["n1", "data3"]),
        ("n*", ["n1", "n2"]),
        ("n2 n1 n9", ["n2", "n1"]),
        ("label:mon n*", ["n1"]),
    ],
)
def test_a_placement_finds_its_hosts(text: str, names: list[str]) -> None:
    hosts = [HostSpec("n1", labels=["mon"]), HostSpec("n2"), HostSpec("data3", labels=["mon"])]
    placement = PlacementSpec.from_string(text)
    assert placement.filter_matching_hostspecs(hosts) == names
    assert placement.get_target_count(hosts) == len(names)
    assert PlacementSpec.from_string(f"1 {text}").get_target_count(hosts) == 1


def test_daemons_per_host_are_multiplied() -> None:
    placement = PlacementSpec(host_pattern="*", count_per_host=2)
    assert placement.get_target_count([HostSpec("n1"), HostSpec("n2")]) == 4

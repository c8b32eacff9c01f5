"""Steps of CRUSH rules keep their shape on the way in and out."""

from __future__ import annotations

from typing import Any

import msgspec
import pytest
from hypothesis import given
from hypothesis import strategies as st

from calamari_api.inputs import MAX_INT32
from cthulhu.cluster import crush_steps
from cthulhu.cluster.crush import Crush
from cthulhu.cluster.crush_steps import shown, stored
from cthulhu.errors import Invalid
from cthulhu.requests.factory import input_of
from tests.fixtures.service.crush_world import TYPES, crush

pytestmark = pytest.mark.thorough

CRUSH = msgspec.convert(crush(), Crush)
PRINTED_BY_NAME = {0, 1, 2, 3, 4, 6, 7, 8, 9, 16}
"""Operations that Ceph prints by name; of the others it prints the numbers."""

numbers = st.integers(-MAX_INT32, MAX_INT32)
chooses = st.builds(
    lambda op, num, kind: {"op": op, "num": num, "type": kind},
    st.sampled_from(sorted(crush_steps.CHOOSES)),
    numbers,
    st.sampled_from(TYPES),
)
settings = st.builds(
    lambda op, num: {"op": op, "num": num},
    st.sampled_from(sorted(crush_steps.SETS)),
    st.integers(0, MAX_INT32),
)
takes = st.sampled_from(
    [{"op": "take", "item": b.id, "item_name": b.name} for b in CRUSH.buckets]
    + [{"op": "take", "item": 2, "item_name": "osd.2"}]
)
to_osds = st.builds(
    lambda op, num, kind: {"op": op, "num": num, "type": kind if "leaf" in op else TYPES[0]},
    st.sampled_from(sorted(crush_steps.CHOOSES)),
    numbers,
    st.sampled_from(TYPES),
)
rounds = st.builds(
    lambda take, inner, last: [take, *inner, last, {"op": "emit"}],
    takes,
    st.lists(chooses | settings | st.just({"op": "noop"}), max_size=4),
    to_osds,
)
rules = st.builds(
    lambda first, rest: first + [step for one in rest for step in one],
    st.lists(settings, max_size=3),
    st.lists(rounds, min_size=1, max_size=3),
)


def parse(steps: list[dict[str, Any]], crush: Crush) -> list[list[int]]:
    return crush_steps.parse(input_of("crush_rule", "PATCH", "", {"steps": steps}).steps, crush)


def printed(step: list[int]) -> dict[str, Any]:
    """A stored step as `osd crush dump` prints it."""
    opcode, first, second = step
    if opcode not in PRINTED_BY_NAME:
        return {"opcode": opcode, "arg1": first, "arg2": second}
    name = crush_steps.NAMES[opcode]
    if name == "take":
        names = {number: text for text, number in CRUSH.id_by_name.items()}
        return {"op": name, "item": first, "item_name": names[first]}
    if name in crush_steps.CHOOSES:
        return {"op": name, "num": first, "type": TYPES[second]}
    return {"op": name, "num": first} if name in crush_steps.SETS else {"op": name}


@given(rules)
def test_every_shape_comes_back_as_it_went_in(steps: list[dict[str, Any]]) -> None:
    triples = parse(steps, CRUSH)
    dumped = [printed(triple) for triple in triples]
    assert [msgspec.to_builtins(shown(step)) for step in dumped] == steps
    assert [stored(step, CRUSH) for step in dumped] == triples


def test_an_operation_that_is_not_known_is_shown_by_its_number() -> None:
    step = shown({"opcode": 99, "arg1": 3, "arg2": 4})
    assert msgspec.to_builtins(step) == {"op": "opcode_99", "num": 3}
    assert stored({"opcode": 99, "arg1": 3, "arg2": 4}, CRUSH) == [99, 3, 4]


def test_what_an_operation_does_not_have_may_be_empty() -> None:
    steps = [
        {"op": "take", "item": -1, "item_name": "", "num": 0, "type": ""},
        {"op": "chooseleaf_firstn", "num": 0, "type": "host", "item": 0},
        {"op": "emit", "num": 0, "type": ""},
    ]
    assert parse(steps, CRUSH) == [[1, -1, 0], [6, 0, 1], [4, 0, 0]]


def test_a_single_osd_may_be_emitted_as_it_was_taken() -> None:
    assert parse([{"op": "take", "item": 2}, EMIT], CRUSH) == [[1, 2, 0], [4, 0, 0]]


TAKE = {"op": "take", "item": -1}
LEAF = {"op": "chooseleaf_firstn", "num": 0, "type": "host"}
HOSTS = {"op": "choose_firstn", "num": 0, "type": "host"}
EMIT = {"op": "emit"}


@pytest.mark.parametrize(
    ("steps", "path"),
    [
        ([], ""),
        ([TAKE], "0.op"),
        ([EMIT], "0.op"),
        ([{"op": "choose_firstn", "num": 0, "type": "host"}, TAKE, EMIT], "0.op"),
        ([TAKE, LEAF, EMIT, EMIT], "3.op"),
        ([TAKE, EMIT], "1.op"),
        ([TAKE, HOSTS, EMIT], "2.op"),
        ([TAKE, LEAF, EMIT, TAKE, EMIT], "4.op"),
        ([{"op": "walk"}, EMIT], "0.op"),
        ([{"op": "take"}, EMIT], "0.item"),
        ([{"op": "take", "item": -99}, EMIT], "0.item"),
        ([{"op": "take", "item": 99}, EMIT], "0.item"),
        ([{"op": "take", "item": True}, EMIT], "0.item"),
        ([{"op": "take", "item_name": "nosuch"}, EMIT], "0.item_name"),
        ([{"op": "take", "item": -2, "item_name": "default"}, EMIT], "0.item"),
        ([TAKE, {"op": "choose_indep", "num": 0}, EMIT], "1.type"),
        ([TAKE, {"op": "choose_indep", "num": 0, "type": "galaxy"}, EMIT], "1.type"),
        ([TAKE, {"op": "choose_indep", "type": "host"}, EMIT], "1.num"),
        ([TAKE, {"op": "choose_indep", "num": 1.5, "type": "host"}, EMIT], "1.num"),
        ([{"op": "set_choose_tries", "num": -1}, TAKE, EMIT], "0.num"),
        ([TAKE, {"op": "emit", "num": 3}], "1.num"),
    ],
)
def test_what_is_wrong_is_named(steps: list[dict[str, Any]], path: str) -> None:
    with pytest.raises(Invalid) as caught:
        parse(steps, CRUSH)
    assert list(caught.value.errors) == [f"steps.{path}".rstrip(".")]

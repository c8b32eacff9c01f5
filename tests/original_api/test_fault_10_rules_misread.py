"""Fault 10: the text of a rule lost its type and steps of other shapes, and a new rule's set was
the number of rules, which need not be free."""

from __future__ import annotations

from collections.abc import Iterator

import pytest

from tests.fixtures.crush import carried_out, ceph_rules, put_back
from tests.fixtures.release import ceph_release
from tests.fixtures.stack import Calamari

pytestmark = [pytest.mark.slow, pytest.mark.blocking("ceph20")]

STEPS = [
    {"op": "set_choose_tries", "num": 100},
    {"op": "set_chooseleaf_tries", "num": 5},
    {"op": "set_choose_local_tries", "num": 0},
    {"op": "set_choose_local_fallback_tries", "num": 0},
    {"op": "set_chooseleaf_vary_r", "num": 1},
    {"op": "set_chooseleaf_stable", "num": 1},
    {"op": "take", "item": -1, "item_name": "default"},
    {"op": "choose_firstn", "num": -1, "type": "root"},
    {"op": "chooseleaf_firstn", "num": 2, "type": "host"},
    {"op": "emit"},
    {"op": "take", "item": 0, "item_name": "osd.0"},
    {"op": "emit"},
    {"op": "take", "item": -1, "item_name": "default"},
    {"op": "choose_indep", "num": 0, "type": "host"},
    {"op": "chooseleaf_indep", "num": 1, "type": "osd"},
    {"op": "emit"},
]
TEXT = """\
	type erasure
	min_size 3
	max_size 6
	step set_choose_tries 100
	step set_chooseleaf_tries 5
	step set_choose_local_tries 0
	step set_choose_local_fallback_tries 0
	step set_chooseleaf_vary_r 1
	step set_chooseleaf_stable 1
	step take default
	step choose firstn -1 type root
	step chooseleaf firstn 2 type host
	step emit
	step take osd.0
	step emit
	step take default
	step choose indep 0 type host
	step chooseleaf indep 1 type osd
	step emit
"""


@pytest.fixture(autouse=True)
def _as_it_was(calamari: Calamari) -> Iterator[None]:
    with put_back(calamari):
        yield


def test_a_rule_with_steps_of_every_shape_is_what_was_asked_for(calamari: Calamari) -> None:
    path = calamari.cluster_path("crush_rule")
    body = {"type": "erasure", "min_size": 3, "max_size": 6, "steps": STEPS}
    # The cluster is shared, so other tests may have left rules
    taken = {rule["rule_id"] for rule in ceph_rules(calamari).values()}
    first, gap, third = sorted(set(range(len(taken) + 3)) - taken)[:3]
    rules = {"first": {"ruleset": first}, "third": {"ruleset": third}, "every": {}}
    for name, given in rules.items():
        carried_out(calamari, calamari.admin.post(path, body | given | {"name": name}))
    # The new rule fills the gap, whose id is less than the number of rules.
    assert ceph_rules(calamari)["every"]["rule_id"] == gap
    text = calamari.admin.get(calamari.cluster_path("crush_map")).json()
    rule = TEXT if ceph_release() == 16 else TEXT.replace("\tmin_size 3\n\tmax_size 6\n", "")
    assert f"rule every {{\n\tid {gap}\n{rule}}}\n" in text
    row = calamari.admin.get(f"{path}/{gap}").json()
    assert (row["type"], row["ruleset"], row["steps"]) == ("erasure", gap, STEPS)

"""CRUSH rules are made, changed and removed through the REST API on a real cluster."""

from __future__ import annotations

import random
from collections.abc import Iterator
from typing import Any

import pytest

from tests.fixtures.changes import accepted
from tests.fixtures.crush import PATIENCE, carried_out, ceph_rules, put_back, weights
from tests.fixtures.release import ceph_release
from tests.fixtures.stack import Calamari

pytestmark = [pytest.mark.slow, pytest.mark.rotating("ceph20")]

OPCODES = {
    "set_choose_local_tries": 10,
    "set_choose_local_fallback_tries": 11,
    "set_chooseleaf_vary_r": 12,
    "set_chooseleaf_stable": 13,
}
"""Operations that `ceph` prints as a number."""
SETTINGS = ("set_choose_tries", "set_chooseleaf_tries", *OPCODES)
TAKE = {"op": "take", "item_name": "default"}
LEAF = {"op": "chooseleaf_firstn", "num": 0, "type": "host"}
EMIT = {"op": "emit"}


@pytest.fixture(autouse=True)
def _as_it_was(calamari: Calamari) -> Iterator[None]:
    with put_back(calamari):
        yield


def as_ceph_prints(step: dict[str, Any]) -> dict[str, Any]:
    if step["op"] in OPCODES:
        return {"opcode": OPCODES[step["op"]], "arg1": step["num"], "arg2": 0}
    return step


def a_rule(chance: random.Random) -> list[dict[str, Any]]:
    """Settings, then one to three rounds of take, choose and emit, such as a monitor tries out in
    less than the 5 s that it gives a rule."""
    steps = [{"op": op, "num": chance.randint(0, 9)} for op in SETTINGS if chance.random() < 0.4]
    for _ in range(chance.randint(1, 3)):
        if chance.random() < 0.2:
            steps += [{"op": "take", "item": 0, "item_name": "osd.0"}, EMIT]
            continue
        steps.append({"op": "take", "item": -1, "item_name": "default"})
        ops = [chance.choice(["choose_firstn", "choose_indep"])]
        ops.append(chance.choice(["chooseleaf_firstn", "chooseleaf_indep", *ops]))
        for op, kind in list(zip(ops, ["host", "osd"], strict=True))[chance.randint(0, 1) :]:
            steps.append({"op": op, "num": chance.randint(-2, 3), "type": kind})
        steps.append(EMIT)
    return steps


def test_any_steps_come_back_as_they_went_in(calamari: Calamari) -> None:
    """All at once: each is edited into the map that the others have left."""
    chance = random.Random(2026)
    before = weights(calamari)
    wanted = {f"any-{number}": a_rule(chance) for number in range(6)}
    path = calamari.cluster_path("crush_rule")
    kinds = {name: chance.choice(["replicated", "erasure"]) for name in wanted}
    requests = [
        accepted(
            calamari.admin.post(
                path,
                {"name": n, "type": kinds[n], "min_size": 2, "max_size": 7, "steps": wanted[n]},
            )
        )
        for n in wanted
    ]
    for request in requests:
        ended = calamari.wait_for_request(request, PATIENCE)
        assert ended["error"] is False, ended["error_message"]
    shown = {row["name"]: row for row in calamari.admin.get(path).json()}
    told = ceph_rules(calamari)
    for name, steps in wanted.items():
        assert shown[name]["steps"] == steps
        assert shown[name]["type"] == kinds[name]
        assert told[name]["steps"] == [as_ceph_prints(step) for step in steps]
        if ceph_release() == 16:  # later releases have no sizes in rules
            assert (told[name]["min_size"], told[name]["max_size"]) == (2, 7)
        assert told[name]["type"] == {"replicated": 1, "erasure": 3}[kinds[name]]
        assert told[name]["rule_id"] == shown[name]["id"] == shown[name]["ruleset"]
        assert ceph_release() > 16 or told[name]["ruleset"] == shown[name]["id"]
    assert weights(calamari) == before


def test_a_rule_lives_and_dies(calamari: Calamari) -> None:
    path = calamari.cluster_path("crush_rule")
    body = {"name": "life", "type": "replicated", "ruleset": 9, "steps": [TAKE, LEAF, EMIT]}
    row = carried_out(calamari, calamari.admin.post(path, body))
    assert row["headline"] == "Creating CRUSH rule in ceph"
    assert calamari.admin.post(path, body).status_code == 409
    rule = calamari.admin.get(f"{path}/9").json()
    assert (rule["name"], rule["osd_count"], rule["ruleset"]) == ("life", 3, 9)
    back = {name: rule[name] for name in ("name", "ruleset", "min_size", "max_size", "steps")}
    assert calamari.admin.patch(f"{path}/9", back).status_code == 304

    steps = [{"op": "set_chooseleaf_tries", "num": 7}, *rule["steps"]]
    change = {"name": "life2", "max_size": 4, "steps": steps}
    row = carried_out(calamari, calamari.admin.patch(f"{path}/9", change))
    assert row["headline"] == "Updating CRUSH rule in ceph"
    told = ceph_rules(calamari)["life2"]
    assert (told["rule_id"], told["steps"]) == (9, steps)
    assert told.get("max_size") == (4 if ceph_release() == 16 else None), (
        "later rules have no sizes"
    )
    assert "life" not in ceph_rules(calamari)

    row = carried_out(calamari, calamari.admin.delete(f"{path}/9"))
    assert row["headline"] == "Removing CRUSH rule in ceph"
    assert "life2" not in ceph_rules(calamari)
    assert calamari.admin.get(f"{path}/9").status_code == 404


def test_a_rule_may_be_named_by_what_it_is_for(calamari: Calamari) -> None:
    path = calamari.cluster_path("crush_rule")
    carried_out(
        calamari,
        calamari.admin.post(path, {"name": "simple", "root": "default", "failure_domain": "osd"}),
    )
    assert ceph_rules(calamari)["simple"]["steps"] == [
        TAKE | {"item": -1},
        {"op": "choose_firstn", "num": 0, "type": "osd"},
        EMIT,
    ]
    carried_out(
        calamari, calamari.admin.post(path, {"name": "ec", "erasure_code_profile": "default"})
    )
    assert ceph_rules(calamari)["ec"]["type"] == 3
    bad = {"name": "x", "root": "default", "failure_domain": "osd", "device_class": "no"}
    reply = calamari.admin.post(path, bad)
    assert (reply.status_code, reply.json()["field"]) == (400, "device_class")


@pytest.mark.rotating
def test_a_rule_that_never_comes_to_an_end_fails_in_the_monitors_words(calamari: Calamari) -> None:
    """They try a rule for 5 s; that this time was over is no doubt about what they have done."""
    if ceph_release() > 16:
        pytest.xfail("newer monitors take this rule")
    endless = {"op": "set_choose_tries", "num": 2**31 - 1}
    steps = [endless, TAKE, {"op": "choose_firstn", "num": 9, "type": "osd"}, EMIT]
    body = {"name": "endless", "type": "replicated", "steps": steps}
    request = accepted(calamari.admin.post(calamari.cluster_path("crush_rule"), body))
    row = calamari.wait_for_request(request, PATIENCE)
    assert (row["phase"], row["error_code"]) == ("failed", "command_failed")
    # "timed out during smoke test", or "crush smoke test failed with -117"
    assert "smoke test" in row["error_message"]
    assert "endless" not in ceph_rules(calamari)


def test_a_rule_that_pools_use_stays(calamari: Calamari) -> None:
    reply = calamari.admin.delete(calamari.cluster_path("crush_rule/0"))
    assert reply.status_code == 409
    assert "data, rbd" in reply.json()["detail"]


def test_bad_steps_are_named_one_by_one(calamari: Calamari) -> None:
    steps = [{"op": "take", "item": -99}, {"op": "choose_indep", "num": 0, "type": "x"}, EMIT]
    body = {"name": "bad", "type": "replicated", "steps": steps}
    reply = calamari.admin.post(calamari.cluster_path("crush_rule"), body)
    assert reply.status_code == 400
    assert set(reply.json()["errors"]) == {"steps.0.item", "steps.1.type"}
    reply = calamari.admin.post(calamari.cluster_path("crush_rule"), {"name": "bad"})
    assert reply.json()["steps"] == "Required during POST"


def test_a_rule_is_there_once_though_cthulhu_died_while_it_was_made(calamari: Calamari) -> None:
    path = calamari.cluster_path("crush_rule")
    body = {"name": "crash", "type": "replicated", "steps": [TAKE, LEAF, EMIT]}
    request = accepted(calamari.admin.post(path, body))
    calamari.kill("cthulhu")
    calamari.start("cthulhu")
    row = calamari.wait_for_request(request, PATIENCE)
    assert (row["phase"], row["error"]) == ("complete", False)
    assert sorted(ceph_rules(calamari)) == ["crash", "replicated_rule"]


def test_a_rule_with_multi_step_retry_cannot_lock_older_clients_out(calamari: Calamari) -> None:
    path = calamari.cluster_path("crush_rule")
    steps = [TAKE | {"item": -1}, {"op": "choosemsr", "num": 3, "type": "osd"}, EMIT]
    body = {"name": "msr", "type": "erasure", "steps": steps}
    if ceph_release() < 19:
        assert calamari.admin.post(path, body).json()["field"] == "steps.1.op"
        return
    ended = calamari.wait_for_request(accepted(calamari.admin.post(path, body)), PATIENCE)
    assert "require_min_compat_client" in ended["error_message"]
    assert "msr" not in ceph_rules(calamari)

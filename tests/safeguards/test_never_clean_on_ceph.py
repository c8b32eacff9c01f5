"""What is refused really stays unclean, and what is not refused becomes clean."""

from __future__ import annotations

import time
from functools import partial

import pytest

from tests.fixtures.changes import carried_out, wait_until_it_knows_enough

from .test_confirmations_send_if_match import Terminal, program, script, token  # noqa: F401

pytestmark = [pytest.mark.slow, pytest.mark.rotating("ceph20"), pytest.mark.timeout(900)]

SETTLING = 10
"""Seconds. These pools are empty, so their PGs need less to become clean."""


def are_clean(calamari):
    groups = calamari.cluster.command("pg dump", dumpcontents=["pgs_brief"])["pg_stats"]
    return all(group["state"] == "active+clean" for group in groups)


def becomes_clean(calamari):
    time.sleep(SETTLING / 2)  # the reported states may still be those before the change
    calamari.wait_for(partial(are_clean, calamari), 180, 1)


def stays_unclean(calamari):
    calamari.wait_for(lambda: not are_clean(calamari), 60, 1)
    time.sleep(SETTLING)
    assert not are_clean(calamari)


@pytest.fixture(scope="module")
def neighbour(calamari):
    """A second OSD on the host of osd.0."""
    number = calamari.cluster.add_osd()
    try:
        path = calamari.cluster_path(f"osd/{number}")
        calamari.wait_for(lambda: calamari.admin.get(path).json().get("up"), 90)
        calamari.ceph("osd", "crush", "move", f"osd.{number}", "host=node1")
        yield number
    finally:
        calamari.ceph("osd", "in", "0")
        calamari.cluster.remove_osd(number)
        calamari.cluster.wait_for_health()


@pytest.fixture(autouse=True)
def _clean(calamari, neighbour):
    becomes_clean(calamari)
    wait_until_it_knows_enough(calamari)
    yield
    calamari.ceph("osd", "in", "0", "1", str(neighbour))


def send(calamari, method, path, body):
    return getattr(calamari.admin, method)(calamari.cluster_path(path), body)


def accepted(calamari, method, path, body):
    """Check that the change is refused, accept its risks, and return their details."""
    refusal = send(calamari, method, path, body)
    assert refusal.status_code == 409, refusal
    risks = refusal.json()["risks"]
    entries = [entry for risk in risks for entry in risk["accept"]]
    reply = send(calamari, method, path, body | {"accept_risks": entries})
    request = calamari.wait_for_request(reply.json()["request_id"])
    assert not request["error"], request
    return " ".join([*(risk["detail"] for risk in risks), request["status"]])


def unasked(calamari, method, path, body):
    carried_out(calamari, send(calamari, method, path, body))


def bucket(calamari, name):
    nodes = calamari.cluster.command("osd tree")["nodes"]
    return next(f"crush_node/{node['id']}" for node in nodes if node["name"] == name)


def test_only_the_last_osd_of_a_host_is_refused(calamari, neighbour):
    unasked(calamari, "patch", f"osd/{neighbour}", {"in": False})
    becomes_clean(calamari)
    call = {"method": "PATCH", "path": "osd/0", "body": {"in": False}}
    preview = send(calamari, "post", "preview", {"changes": [call]}).json()
    assert (preview["verdict"]["state"], preview["pgs_remapped"]) == ("warning", 0)
    assert "on node1 are marked out" in preview["verdict"]["reason"]
    assert "on node1 are marked out" in accepted(calamari, "patch", "osd/0", {"in": False})
    stays_unclean(calamari)

    def findings(check):
        return calamari.admin.get(calamari.cluster_path(f"finding?check={check}")).json()

    finding, *_ = calamari.wait_for(lambda: findings("rule_finds_too_few_osds"), 90, 2)
    assert "on node1 are marked out" in finding["evidence"]
    assert not [each for each in findings("cannot_heal") if "has only 2" in each["evidence"]]
    calamari.ceph("osd", "in", "0", str(neighbour))
    becomes_clean(calamari)


def test_a_bulk_update_is_judged_as_a_whole(calamari, neighbour):
    def results(changes):
        return send(calamari, "patch", "osd", changes).json()["results"]

    def all_carried_out(found):
        for each in found:
            assert not calamari.wait_for_request(each["request_id"])["error"]

    both = [{"id": osd, "in": False} for osd in (0, neighbour)]
    assert [each["status"] for each in results(both)] == [409, 409]
    unasked(calamari, "patch", f"osd/{neighbour}", {"in": False})
    all_carried_out(results([both[0], {"id": neighbour, "in": True}]))
    becomes_clean(calamari)
    (result,) = results([both[1] | {"accept_risks": ["never_clean"]}])
    all_carried_out([result])


def test_the_refusal_of_a_paced_movement_names_the_host(calamari):
    goal = {"kind": "change", "drain": ["node2"]}
    refusal = send(calamari, "post", "movement_plan", goal).json()["refusal"]
    assert "osd.1 on node2" in refusal


def test_a_host_without_weight_or_in_another_root_is_refused(calamari):
    host, weight = bucket(calamari, "node2"), calamari.cluster.command("osd df")["nodes"][0]
    move, reweight = f"{host}/command/move", f"{host}/command/reweight"
    calamari.ceph("osd", "crush", "add-bucket", "aside", "root")
    try:
        assert "CRUSH weight 0" in accepted(calamari, "post", reweight, {"weight": 0})
        stays_unclean(calamari)
        unasked(calamari, "post", reweight, {"weight": weight["crush_weight"]})
        becomes_clean(calamari)
        aside = {"to": {"type": "root", "name": "aside"}}
        assert "node2 is outside of default" in accepted(calamari, "post", move, aside)
        stays_unclean(calamari)
        unasked(calamari, "post", move, {"to": {"type": "root", "name": "default"}})
    finally:
        calamari.ceph("osd", "crush", "move", "node2", "root=default")
        calamari.ceph("osd", "crush", "reweight", "osd.1", str(weight["crush_weight"]))
        calamari.ceph("osd", "crush", "rm", "aside")


def test_a_class_a_size_and_the_steps_of_a_rule_are_refused(calamari, pool_name):
    command = calamari.cluster.command
    usual = calamari.admin.get(calamari.cluster_path("osd/1")).json()["device_class"]
    rule = {"name": pool_name, "root": "default", "failure_domain": "host", "device_class": usual}
    unasked(calamari, "post", "crush_rule", rule)
    try:
        new = {"name": pool_name, "pg_num": 8, "crush_rule": pool_name}
        unasked(calamari, "post", "pool", new | {"pg_autoscale_mode": "off"})
        becomes_clean(calamari)
        pool = f"pool/{command('osd pool get', pool=pool_name, var='size')['pool_id']}"
        said = accepted(calamari, "patch", "osd/1", {"device_class": "other"})
        assert "node2 has no OSD of that class" in said
        stays_unclean(calamari)
        unasked(calamari, "patch", pool, {"size": 2})
        becomes_clean(calamari)
        assert "needs 3 hosts" in accepted(calamari, "patch", pool, {"size": 3})
        stays_unclean(calamari)
        unasked(calamari, "patch", "osd/1", {"device_class": usual})
        becomes_clean(calamari)
        by_rack = {"op": "chooseleaf_firstn", "num": 0, "type": "rack"}
        steps = [{"op": "take", "item_name": "default"}, by_rack, {"op": "emit"}]
        path = f"crush_rule/{command('osd crush rule dump', name=pool_name)['rule_id']}"
        assert "I/O could stop" in accepted(calamari, "patch", path, {"steps": steps})
        assert command("osd map", pool=pool_name, object="a")["up"] == []
    finally:
        calamari.ceph("osd", "crush", "rm-device-class", "1")
        calamari.ceph("osd", "crush", "set-device-class", usual, "1")
        remove_pool_and_rule(calamari, pool_name)


def remove_pool_and_rule(calamari, name):
    calamari.ceph("osd", "pool", "rm", name, name, "--yes-i-really-really-mean-it")
    calamari.ceph("osd", "crush", "rule", "rm", name)


def test_the_creation_of_a_pool_that_cannot_become_active_ends_and_says_why(
    calamari, pool_name, command_line
):
    profile = {"name": pool_name, "k": 4, "m": 2}
    unasked(calamari, "post", "erasure_profile", profile)
    try:
        new = {"name": pool_name, "pg_num": 4, "type": "erasure", "erasure_code_profile": pool_name}
        said = accepted(calamari, "post", "pool", new)
        assert "CRUSH would place 3 of 6 shards, and min_size is 5" in said
        assert f"cannot become active, because the rule {pool_name} needs 6 hosts" in said
        stays_unclean(calamari)
    finally:
        remove_pool_and_rule(calamari, pool_name)
        calamari.ceph("osd", "erasure-code-profile", "rm", pool_name)


def test_the_preview_is_not_ok_if_crush_runs_out_of_tries(calamari):
    call = {"method": "PATCH", "path": "osd/1", "body": {"reweight": 0.01}}
    preview = send(calamari, "post", "preview", {"changes": [call]}).json()
    assert (preview["verdict"]["state"], preview["risks"]) == ("warning", [])
    assert "CRUSH gives up" in preview["why_not_clean"]
    try:
        unasked(calamari, "patch", "osd/1", call["body"])
        stays_unclean(calamari)
    finally:
        calamari.ceph("osd", "reweight", "1", "1")


def test_a_terminal_asks_about_several_osds_before_it_changes_any(calamari, neighbour, program):  # noqa: F811
    asked = Terminal(*program("osd", "out", str(neighbour), "1"))
    asked.until("Accept this risk?")
    assert asked.finish("n") != 0
    mistyped = Terminal(*program("osd", "out", str(neighbour), "55"))
    assert mistyped.finish() != 0
    assert all(osd["in"] for osd in calamari.cluster.command("osd dump")["osds"])
    agreed = Terminal(*program("osd", "out", str(neighbour), "1"))
    agreed.until("Accept this risk?")
    assert agreed.finish("y") == 0
    calamari.ceph("osd", "in", str(neighbour), "1")


def test_a_terminal_shows_the_impact_and_asks_and_a_script_is_refused(calamari, neighbour, program):  # noqa: F811
    harmless = Terminal(*program("osd", "out", str(neighbour)))
    assert harmless.finish() == 0
    assert "PGs move, with about" in harmless.text
    asked = Terminal(*program("osd", "out", "1"))
    assert "osd.1 on node2 is marked out" in asked.until("Accept this risk?")
    assert asked.finish("n") != 0
    assert "No PG moves" not in asked.text
    done = script(*program("osd", "out", "1"))
    assert (done.returncode, "add --accept-risk never_clean" in done.stderr) == (1, True)

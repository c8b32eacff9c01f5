"""A cluster that is full or cannot serve I/O gets no images, and a surviving one is judged alone."""

from __future__ import annotations

import time
from contextlib import contextmanager

import pytest

from tests.fixtures.mirrored_images import client_of, mirrored_images, once, wait_for_copies
from tests.fixtures.two_sites import POOL, peer, two_sites

from .history import epoch
from .plans import Plan

pytestmark = [pytest.mark.slow, pytest.mark.blocking("ceph20"), pytest.mark.timeout(900)]

DATA_POOL = "data"
SPECS = [f"{POOL}/disk-{number}" for number in range(3)]
WITH_DATA_POOL, DELETED = SPECS[0], SPECS[1]
PROMPT_SECONDS = 20


@pytest.fixture(scope="module")
def plan(new_path):
    with two_sites(new_path("sites")) as (berlin, munich):
        peer(berlin, munich)
        for site in (berlin, munich):
            site.ceph.ceph("osd", "pool", "create", DATA_POOL, "1")
            site.rbd("pool", "init", DATA_POOL)
        berlin.rbd("create", "--size=1M", f"--data-pool={DATA_POOL}", WITH_DATA_POOL)
        once(berlin, "write", [WITH_DATA_POOL], 0)
        once(berlin, "mirror", [WITH_DATA_POOL])
        mirrored_images(berlin, munich, SPECS[1:])
        wait_for_copies(berlin, munich, SPECS)
        made = Plan.create(berlin, munich)
        wait_for_takeover(made, "ok")
        yield made


def wait_for_takeover(plan, state, words=""):
    def has_it():
        row = plan.get()
        return (
            row["takeover_verdict"]["state"] == state
            and words in row["takeover_verdict"]["reason"]
            and row
        )

    row = plan.server.wait_for(has_it, 150, 1, why=f"takeover: {state} {words}")
    print(row["takeover_verdict"], row["next_step"])
    return row


@contextmanager
def full(site):
    """Lower the ratios, so that the OSD is full with what it has."""
    usual = {"nearfull": 0.85, "backfillfull": 0.9, "full": 0.95}
    for level, ratio in usual.items():
        site.ceph.ceph("osd", f"set-{level}-ratio", f"{ratio / 1000:.5f}")
    try:
        yield
    finally:
        for level, ratio in reversed(usual.items()):
            site.ceph.ceph("osd", f"set-{level}-ratio", str(ratio))


@contextmanager
def inactive(site, pool):
    """Demand two replicas of a cluster with one OSD."""
    for setting in ("size", "min_size"):
        site.ceph.ceph("osd", "pool", "set", pool, setting, "2")
    try:
        yield
    finally:
        site.ceph.ceph("osd", "pool", "set", pool, "min_size", "1")


@contextmanager
def at_quota(site, pool):
    site.ceph.ceph("osd", "pool", "set-quota", pool, "max_bytes", "1")
    try:
        yield
    finally:
        site.ceph.ceph("osd", "pool", "set-quota", pool, "max_bytes", "0")


@contextmanager
def paused(site):
    site.ceph.ceph("osd", "pause")
    try:
        yield
    finally:
        site.ceph.ceph("osd", "unpause")


def assert_refused(plan, kind, words, **more):
    began = time.monotonic()
    reply = plan.post(kind, accept_risks=["writes_lost", "two_primaries", "no_mirroring"], **more)
    seconds = time.monotonic() - began
    print(kind, f"{seconds:.1f} s", reply.json()["detail"])
    assert reply.status_code == 409, reply
    (risk,) = reply.json()["risks"]
    assert risk["code"] == "target_not_ready"
    assert words in risk["detail"]
    assert seconds < PROMPT_SECONDS


def assert_berlin_is_primary(plan):
    assert once(plan.berlin, "is_primary", SPECS) == dict.fromkeys(SPECS, True)


@pytest.mark.parametrize(
    ("trouble", "words", "check"),
    [
        (full, "pool vms of munich is full", "space"),
        (lambda site: inactive(site, POOL), "pool vms of munich has inactive PGs", "pools"),
        (lambda site: inactive(site, DATA_POOL), "pool data of munich has inactive PGs", "pools"),
        (lambda site: at_quota(site, DATA_POOL), "data of munich has reached its quota", "space"),
        (paused, "pause blocks I/O in munich", "pools"),
    ],
    ids=["full", "inactive", "inactive data pool", "data pool at its quota", "paused"],
)
def test_a_move_to_a_cluster_that_is_not_ready_is_refused(plan, trouble, words, check):
    with trouble(plan.munich):
        row = wait_for_takeover(plan, "error", words)
        assert (row["takeover_by"], row["lost_cluster"]) == (plan.munich.fsid, None)
        assert "Repair munich" in row["next_step"]
        assert_refused(plan, "switch", words)
        assert_refused(plan, "failover", words)
        assert_refused(plan, "failback", words, to="munich")
        verdict = plan.check()[check]
        assert (verdict["state"], words in verdict["reason"]) == ("error", True)
        assert plan.get("/operations") == []
        assert_berlin_is_primary(plan)
    wait_for_takeover(plan, "ok")


def test_a_switch_is_refused_before_the_maps_show_the_inactive_pgs(plan):
    with inactive(plan.munich, POOL):
        assert_refused(plan, "switch", "munich", to="munich")
    wait_for_takeover(plan, "ok")


def wait_for_status(plan, started, words):
    def has_it():
        return words in plan.operation(started["id"])["status"]

    plan.server.wait_for(has_it, 90, 0.5, why=words)
    print(plan.operation(started["id"])["status"])


def test_a_running_switch_demotes_nothing_once_its_target_is_full(plan):
    admin, pause = plan.server.admin, f"work_pause/{plan.berlin.fsid}"
    assert admin.patch(pause, {"paused": True}).status_code == 200
    started = plan.start("switch", accept_risks=["no_mirroring"])
    with full(plan.munich):
        wait_for_takeover(plan, "error", "is full")
        assert admin.patch(pause, {"paused": False}).status_code == 200
        wait_for_status(plan, started, "Waiting until munich can serve the images. The pool")
        time.sleep(3)
        assert_berlin_is_primary(plan)
        assert plan.post("cancel").status_code == 200
        assert plan.wait_for_end(started)["state"] == "cancelled"
    wait_for_takeover(plan, "ok")


def test_the_survivor_is_judged_alone_until_the_lost_cluster_has_its_images_back(plan):
    berlin, munich, server = plan.berlin, plan.munich, plan.server
    berlin.ceph.ceph("auth", "add", "client.vm", "mon", "profile rbd", "osd", "profile rbd")
    wait_for_takeover(plan, "warning", "client.vm")
    time.sleep(12)  # cthulhu stores what it has read every ten seconds
    berlin.lose()
    lost_at = time.time()
    server.restart("cthulhu", 9)
    server.wait_for(lambda: plan.get()["lost_cluster"] == berlin.fsid, 60, 1)
    row = wait_for_takeover(plan, "warning", "client.vm")
    assert lost_at - 30 < epoch(row["contact_lost_at"]) <= lost_at
    assert "fail over to munich" in row["next_step"]
    preview = plan.post("preview", kind="failover").json()
    assert preview["contact_lost_at"] == row["contact_lost_at"]
    munich.ceph.ceph("auth", "add", "client.vm", "mon", "profile rbd", "osd", "profile rbd")
    wait_for_takeover(plan, "ok", "munich can take over")
    checks = plan.check()
    print(checks)
    assert {checks[name]["state"] for name in ("pools", "space", "cephx_users")} == {"ok"}

    with inactive(munich, POOL):
        wait_for_takeover(plan, "error", "inactive PGs")
        assert_refused(plan, "failover", "inactive PGs")
    wait_for_takeover(plan, "ok")
    with full(munich):
        wait_for_takeover(plan, "error", "is full")
        assert plan.check()["space"]["state"] == "error"
        assert_refused(plan, "failover", "is full")
        started = plan.start("failover", accept_risks=["writes_lost", "target_not_ready"])
        wait_for_status(plan, started, "before this is repaired: The pool vms of munich is full")
    assert plan.wait_for_end(started)["state"] == "complete"
    row = wait_for_takeover(plan, "ok", "It is primary for 3 images")
    assert row["next_step"].startswith("Start the clients in munich, and keep those of berlin")

    munich.rbd("trash", "mv", DELETED)
    berlin.come_back()
    berlin.start_mirror()
    server.wait_for(lambda: "fail back to it" in (plan.get()["next_step"] or ""), 90, 1)
    munich.start_mirror()

    def is_mirrored_again():
        with client_of(munich) as client:
            return client.attempt("is_primary", [DELETED]) == {DELETED: False}

    server.wait_for(is_mirrored_again, 150, 2)
    risks = plan.post("preview", kind="failback").json()["risks"]
    assert [f"writes_lost:{DELETED}"] in [risk["accept"] for risk in risks]

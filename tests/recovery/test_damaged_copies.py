"""No copy that differs is `ok`, and no copy that is right blocks a failover.

The tests share two real sites. The last three build on each other, and end with the loss of one.
"""

from __future__ import annotations

import os
import signal
import time

import pytest

from calamari_demo import processes
from tests.fixtures.mirrored_images import client_of, once, wait_for_copies
from tests.fixtures.two_sites import POOL, peer, two_sites

from .plans import Plan

pytestmark = [pytest.mark.slow, pytest.mark.blocking("ceph20"), pytest.mark.timeout(900)]

MIB = 1 << 20
BASE, TRIMMED, SPILLED, SEPARATE = (
    f"{POOL}/{name}" for name in ("base", "trimmed", "spilled", "separate")
)
CLONES = BY_RBD, BY_CALAMARI, REWRITTEN = [
    f"{POOL}/{name}" for name in ("by-rbd", "by-calamari", "rewritten")
]
MIRRORED = [BASE, TRIMMED, SPILLED, *CLONES]
AS_ADVISED = f"{POOL}/as-advised"
DATA_POOL = "fast"
FAILOVER_SECONDS = 60


@pytest.fixture(scope="module")
def plan(new_path):
    with two_sites(new_path("sites")) as (berlin, munich):
        peer(berlin, munich)
        berlin.ceph.ceph("osd", "pool", "create", DATA_POOL, "1")
        berlin.rbd("pool", "init", DATA_POOL)
        berlin.rbd("import", "-", BASE, stdin=os.urandom(8 * MIB))
        berlin.rbd("import", "-", TRIMMED, stdin=os.urandom(16 * MIB))
        berlin.rbd("import", f"--data-pool={DATA_POOL}", "-", SPILLED, stdin=os.urandom(MIB))
        berlin.rbd("snap", "create", f"{BASE}@s")
        berlin.rbd("snap", "protect", f"{BASE}@s")
        once(berlin, "mirror", [BASE, TRIMMED, SPILLED])
        wait_for_copies(berlin, munich, [BASE, TRIMMED, SPILLED])
        for spec in CLONES:
            berlin.rbd("clone", f"{BASE}@s", spec)
        once(berlin, "overwrite", [REWRITTEN])
        once(berlin, "mirror", CLONES)
        wait_for_copies(berlin, munich, CLONES)
        yield Plan.create(berlin, munich)


def command(site, spec, name, **body):
    """Send it until the cluster answers. A 503 has changed nothing."""

    def send():
        reply = site.server.admin.post(site.path(f"rbd_image/{spec}/command/{name}"), body)
        return reply.status_code != 503 and [reply]

    return site.server.wait_for(send, 120, 2, why=name)[0]


def complete(site, spec, name, **body):
    reply = command(site, spec, name, **body)
    assert reply.status_code == 202, reply
    request = site.server.wait_for_request(reply.json()["request_id"], 240)
    assert not request["error"], request


def risks_of(reply):
    assert reply.status_code == 409, reply
    return {risk["code"]: risk for risk in reply.json()["risks"]}


def checks(plan):
    """Return the checks of a reading in which both clusters have answered."""
    return plan.server.wait_for(
        lambda: (found := plan.check())["contact"]["state"] == "ok" and found, 240, 2
    )


def verdicts(plan):
    checks(plan)
    return {row["id"]: row["verdict"] for row in plan.get("/images")}


def current_row(site, spec):
    """Return the image's row. Every verdict of a stale one is `unknown`."""

    def read():
        reply = site.server.admin.get(site.path(f"rbd_image/{spec}"))
        return (
            reply.status_code == 200
            and reply.headers.get("X-Calamari-Stale") != "true"
            and reply.json()
        )

    return site.server.wait_for(read, 120, 2)


def wait_for_mirror_snapshots(plan, specs):
    """Take mirror snapshots, and wait until rbd-mirror calls their copies complete."""

    def has_all():
        for spec, number in taken.items():
            last = plan.munich.rbd_json("snap", "ls", "--all", spec)[-1]["namespace"]
            if not last.get("complete") or last["primary_snap_id"] < number:
                return False
        return True

    taken = once(plan.berlin, "snapshot", specs)
    plan.server.wait_for(has_all, 180, 2)


def differing(plan):
    ours, theirs = (once(site, "checksum", MIRRORED) for site in (plan.berlin, plan.munich))
    return {spec for spec in MIRRORED if ours[spec] != theirs[spec]}


def damaged_in_failover(plan):
    risks = plan.post("preview", kind="failover").json()["risks"]
    entries = [entry.partition(":") for risk in risks for entry in risk["accept"]]
    return {spec for code, _, spec in entries if code in ("damaged_copy", "mirrored_clone")}


def test_the_set_up_skips_an_image_whose_data_pool_is_missing(plan):
    plan.berlin.rbd("create", "--size=1M", f"--data-pool={DATA_POOL}", SEPARATE)
    (step,) = plan.run("set_up")["images"]
    assert (step["id"], step["stage"]) == (SEPARATE, "skipped")
    assert step["status"] == "munich lacks its data pool fast: create it there"
    assert "data_pool" not in plan.munich.rbd_json("info", SPILLED)
    verdict = checks(plan)["pools"]
    assert verdict["state"] == "warning"
    assert f"munich lacks the data pool fast of {SEPARATE}, {SPILLED}" in verdict["reason"]
    plan.berlin.rbd("rm", SEPARATE)
    plan.munich.ceph.ceph("osd", "pool", "create", DATA_POOL, "1")
    plan.munich.rbd("pool", "init", DATA_POOL)
    outside = f"munich stores {SPILLED} outside the data pool fast"
    plan.server.wait_for(lambda: outside in plan.check()["pools"]["reason"], 60, 2)


@pytest.mark.refuses("rbd_image flatten", "rbd_image disable_mirroring")
def test_a_call_that_would_destroy_a_copy_is_refused(plan):
    berlin = plan.berlin
    before = berlin.rbd_json("info", BY_CALAMARI)
    assert [*risks_of(command(berlin, BY_CALAMARI, "flatten"))] == ["damaged_copy"]
    for body in ({}, {"force": True}):
        reply = command(berlin, BY_CALAMARI, "disable_mirroring", **body)
        assert [*risks_of(reply)] == ["deletes_copy"]
    assert command(berlin, BY_CALAMARI, "enable_mirroring", flatten=True).status_code == 409
    after = berlin.rbd_json("info", BY_CALAMARI)
    assert (after["parent"], after["mirroring"]) == (before["parent"], before["mirroring"])


@pytest.mark.refuses("rbd_image enable_mirroring")
def test_the_advice_for_a_clone_gives_an_equal_copy_and_the_old_one_stays_in_the_trash(plan):
    berlin, munich = plan.berlin, plan.munich
    plan.run("set_up")
    berlin.rbd("clone", f"{BASE}@s", AS_ADVISED)
    once(berlin, "mirror", [AS_ADVISED])
    wait_for_copies(berlin, munich, [AS_ADVISED])
    assert "disable its mirroring, and enable it again" in verdicts(plan)[AS_ADVISED]["reason"]
    complete(berlin, AS_ADVISED, "disable_mirroring", accept_risks=["deletes_copy"])
    assert [*risks_of(command(berlin, AS_ADVISED, "enable_mirroring"))] == ["mirrored_clone"]
    assert "mirroring" not in berlin.rbd_json("info", AS_ADVISED)
    complete(berlin, AS_ADVISED, "enable_mirroring", flatten=True)
    (trashed,) = plan.server.wait_for(
        lambda: munich.rbd_json("trash", "ls", "--all", "--long", POOL), 120, 2
    )
    assert trashed["status"].startswith("protected until")
    wait_for_copies(berlin, munich, [AS_ADVISED])
    assert verdicts(plan)[AS_ADVISED]["state"] != "error"


def test_a_flattened_clone_stays_damaged_across_a_restart(plan):
    berlin, munich, server = plan.berlin, plan.munich, plan.server
    complete(berlin, BY_CALAMARI, "flatten", accept_risks=["damaged_copy"])
    wait_for_mirror_snapshots(plan, [BY_CALAMARI])
    assert verdicts(plan)[BY_CALAMARI]["state"] == "error"
    time.sleep(12)  # cthulhu stores what it has read every ten seconds
    server.kill("cthulhu")
    for spec in (BY_RBD, REWRITTEN):
        berlin.rbd("flatten", "--no-progress", spec)
    wait_for_mirror_snapshots(plan, [BY_RBD, REWRITTEN])
    server.start("cthulhu")
    for site in (berlin, munich):
        site.wait_for_contact()

    assert differing(plan) == {BY_RBD, BY_CALAMARI}
    found = verdicts(plan)
    suspect = {BY_RBD, BY_CALAMARI, REWRITTEN}
    assert {spec for spec in MIRRORED if found[spec]["state"] == "error"} == suspect
    assert damaged_in_failover(plan) == suspect
    assert plan.get()["takeover_verdict"]["state"] == "error"
    for site in (berlin, munich):
        mirroring = current_row(site, BY_RBD)["mirroring"]
        assert (mirroring["problem"], mirroring["verdict"]["state"]) == ("damaged", "error")


def test_a_resync_or_an_equal_drill_ends_the_damage_and_a_discard_is_named(plan):
    berlin, munich = plan.berlin, plan.munich
    complete(munich, BY_CALAMARI, "resync", keep=False)
    with client_of(berlin) as client:
        # Ceph mirrors only the first: a whole object, the middle of one, the end of one, and an object that is written again
        for extent in ([0, 4 * MIB], [5 * MIB, MIB], [11 * MIB, MIB], [12 * MIB, 4 * MIB]):
            client("discard", [TRIMMED], extent)
        client("write", [TRIMMED], 15 * MIB // 512)
    row = plan.run("drill", 400)
    steps = {step["id"]: step for step in row["images"]}
    print(steps[TRIMMED])
    stages = {spec: steps[spec]["stage"] for spec in MIRRORED}
    assert stages == dict.fromkeys(MIRRORED, "done") | {BY_RBD: "differs"}

    assert differing(plan) == {BY_RBD, TRIMMED}
    found = verdicts(plan)
    assert (found[BY_RBD]["state"], found[TRIMMED]["state"]) == ("error", "warning")
    assert "discard" in found[TRIMMED]["reason"]
    assert found[TRIMMED]["reason"].endswith("at 4 MiB, 8 MiB, 12 MiB")
    assert {spec for spec in MIRRORED if found[spec]["state"] == "error"} == {BY_RBD}
    assert damaged_in_failover(plan) == {BY_RBD}


@pytest.mark.refuses("recovery_plan failover", "rbd_image promote")
def test_only_the_damaged_copy_blocks_a_failover_and_a_frozen_manager_delays_nothing(plan):
    berlin, munich = plan.berlin, plan.munich
    right = [spec for spec in MIRRORED if spec != BY_RBD]
    berlin.lose()
    manager = next(pid for name, pid in munich.ceph.pids().items() if name.startswith("mgr."))
    processes.send(manager, signal.SIGSTOP)
    try:
        risks = risks_of(plan.post("failover", accept_risks=["writes_lost"]))
        assert {code: risk["accept"] for code, risk in risks.items()} == {
            "damaged_copy": [f"damaged_copy:{BY_RBD}"]
        }
        assert [*risks_of(command(munich, BY_RBD, "promote", force=True))] == ["damaged_copy"]
        began = time.monotonic()
        row = plan.run("failover", images=right, accept_risks=["writes_lost"])
        seconds = time.monotonic() - began
    finally:
        processes.send(manager, signal.SIGCONT)
    print(f"The failover took {seconds:.1f} s")
    assert (row["to"], row["status"]) == (munich.fsid, "It has moved 5 of 5 images")
    assert once(munich, "is_primary", MIRRORED) == dict.fromkeys(right, True) | {BY_RBD: False}
    assert seconds < FAILOVER_SECONDS

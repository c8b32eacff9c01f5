"""A switch moves all images without a loss and without two primaries, however cthulhu is killed."""

from __future__ import annotations

import threading
from contextlib import contextmanager

import pytest

from tests.fixtures.mirrored_images import client_of, mirrored_images, once
from tests.fixtures.two_sites import POOL, peer, two_sites

from .plans import Plan

pytestmark = [
    pytest.mark.slow,
    pytest.mark.blocking("ceph20"),
    pytest.mark.rotating("ceph18"),
    pytest.mark.timeout(1500),
]

NAMESPACES = [POOL, f"{POOL}/tenant"]
SPECS = [f"{namespace}/disk-{number}" for namespace in NAMESPACES for number in range(25)]


@pytest.fixture(scope="module")
def plan(new_path):
    with two_sites(new_path("sites")) as sites:
        peer(*sites, namespaces=("tenant",))
        mirrored_images(*sites, SPECS)
        yield Plan.create(*sites, namespaces=NAMESPACES)


@contextmanager
def never_two_primaries(source, target):
    """The target is read first: an image that is primary there, and then in the source, was in both."""
    found, has_ended = [], threading.Event()

    def watch():
        with client_of(source) as old, client_of(target) as new:
            while not has_ended.wait(1):
                promoted = [spec for spec, role in new("is_primary", SPECS).items() if role]
                found.append([spec for spec, role in old("is_primary", promoted).items() if role])

    thread = threading.Thread(target=watch)
    thread.start()
    try:
        yield
        assert thread.is_alive()
    finally:
        has_ended.set()
        thread.join()
    assert found
    assert not any(found)


def switch_with_kills(plan):
    """Kill cthulhu when the operation is stored, and when each of its requests is seen running."""
    server, killed_in = plan.server, set()
    for site in (plan.berlin, plan.munich):  # the last switch may have ended with a kill
        site.wait_for_contact()
    started = plan.start("switch")
    server.restart("cthulhu", 9)

    def has_ended():
        running = server.admin.get("request?state=submitted").json()["results"]
        row = plan.operation(started["id"])
        steps = {request["headline"].split()[0] for request in running}
        steps |= {image["stage"] for image in row["images"]}
        if steps - killed_in:
            killed_in.update(steps)
            server.restart("cthulhu", 9)
        assert row["state"] != "halted", row["status"]
        return row["ended_at"] and row

    row = server.wait_for(has_ended, 600, 0.1)
    assert killed_in >= {"Demoting", "Promoting", "Scheduling"}
    return row


def test_50_images_switch_and_return_although_cthulhu_is_killed_at_each_step(plan):
    berlin, munich = plan.berlin, plan.munich
    for number, (source, target) in enumerate([(berlin, munich), (munich, berlin)], 1):
        once(source, "write", SPECS, number)
        wanted = once(source, "checksum", SPECS)
        with never_two_primaries(source, target):
            row = switch_with_kills(plan)
        assert (row["state"], row["to"]) == ("complete", target.fsid)
        assert {image["stage"] for image in row["images"]} == {"done"}
        assert once(target, "checksum", SPECS) == wanted
        assert set(once(target, "is_primary", SPECS).values()) == {True}
    assert once(berlin, "records", SPECS) == {spec: [0, 1, 2] for spec in SPECS}


def test_a_client_refuses_the_switch_and_a_cancelled_one_leaves_a_primary(plan):
    berlin, munich = plan.berlin, plan.munich
    spec = SPECS[0]
    plan.server.wait_for(lambda: plan.check()["daemons"]["state"] == "ok", 120, 2)
    with client_of(berlin) as client:
        client("keep_open", [spec])
        refusal = plan.post("switch", images=[spec]).json()
        assert [risk["code"] for risk in refusal["risks"]] == ["in_use"]
        client("close", [spec])
    stages = lambda: plan.post("preview", kind="switch", images=[spec]).json()["images"]  # noqa: E731
    plan.server.wait_for(lambda: stages()[0]["stage"] == "demoting", 120, 2)

    munich.stop_mirror()  # the manager lists it for another minute
    started = plan.start("switch", images=[spec])
    stage = lambda: plan.operation(started["id"])["images"][0]["stage"]  # noqa: E731
    plan.server.wait_for(lambda: stage() == "copying", 60)
    held = plan.server.admin.post(berlin.path(f"rbd_image/{spec}/command/promote"))
    assert (held.status_code, held.json()["code"]) == (409, "held_by_work")
    assert {row["cluster"] for row in plan.server.admin.rows("work")} == {"berlin", "munich"}
    assert plan.post("cancel").status_code == 200
    assert plan.wait_for_end(started)["state"] == "cancelled"
    munich.start_mirror()
    once(berlin, "write", [spec], 3)

"""A drill finds a copy that differs, finds nothing in images that are being written, and leaves no trace."""

from __future__ import annotations

import os
import subprocess
import threading
from itertools import count

import pytest

from tests.fixtures.mirrored_images import client_of, mirrored_images, once, wait_for_copies
from tests.fixtures.two_sites import POOL, peer, two_sites

from .plans import Plan

pytestmark = [pytest.mark.slow, pytest.mark.blocking("ceph20"), pytest.mark.timeout(1200)]

HEALTHY = [f"{POOL}/disk-{number}" for number in range(50)]
ALTERED, BASE, CLONE = (f"{POOL}/{name}" for name in ("altered", "base", "clone"))


@pytest.fixture(scope="module")
def plan(new_path):
    with two_sites(new_path("sites")) as (berlin, munich):
        peer(berlin, munich)
        mirrored_images(berlin, munich, HEALTHY)
        berlin.rbd("import", "-", ALTERED, stdin=os.urandom(12 << 20))
        berlin.rbd("import", "-", BASE, stdin=os.urandom(8 << 20))
        berlin.rbd("snap", "create", f"{BASE}@s")
        berlin.rbd("snap", "protect", f"{BASE}@s")
        once(berlin, "mirror", [ALTERED, BASE])
        wait_for_copies(berlin, munich, [ALTERED, BASE])
        berlin.rbd("clone", f"{BASE}@s", CLONE)
        once(berlin, "mirror", [CLONE])
        wait_for_copies(berlin, munich, [CLONE])
        once(berlin, "write", [CLONE], 0)

        prefix = munich.rbd_json("info", ALTERED)["block_name_prefix"]
        rados = ["rados", "-c", str(munich.ceph.conf), "-p", POOL]
        put = ["put", f"{prefix}.{2:016x}", "-", "--offset", "4096"]
        subprocess.run([*rados, *put], input=b"altered", check=True)
        yield Plan.create(berlin, munich)


def test_it_finds_the_altered_block_and_the_clone_and_nothing_else(plan):
    has_ended = threading.Event()
    with client_of(plan.berlin) as client:
        client("keep_open", HEALTHY)

        def write():
            for number in count(1):
                client("write_open", HEALTHY, number)
                if has_ended.wait(1):
                    return

        writer = threading.Thread(target=write)
        writer.start()
        try:
            row = plan.run("drill", 600)
            assert writer.is_alive(), "A write has failed"
        finally:
            has_ended.set()
            writer.join()
        client("close", HEALTHY)
    stages = {step["id"]: step["stage"] for step in row["images"]}
    assert stages == dict.fromkeys([*HEALTHY, BASE], "done") | {
        ALTERED: "differs",
        CLONE: "differs",
    }
    assert next(step for step in row["images"] if step["id"] == ALTERED)["status"].endswith("8 MiB")
    assert plan.check()["drill"]["state"] == plan.get()["verdict"]["state"] == "error"
    for site in (plan.berlin, plan.munich):
        has_none = lambda site=site: b"calamari-drill" not in site.rbd("ls", "-l", POOL)  # noqa: E731
        plan.server.wait_for(has_none, 120, 3)
    preview = plan.post("preview", kind="switch").json()
    assert {risk["code"] for risk in preview["risks"]} >= {"damaged_copy", "mirrored_clone"}


def test_a_resync_repairs_the_copy_and_drills_with_a_small_budget_cover_it_in_turn(plan):
    reply = plan.server.admin.post(plan.munich.path(f"rbd_image/{ALTERED}/command/resync"))
    assert not plan.server.wait_for_request(reply.json()["request_id"], 240)["error"]
    rows = [plan.run("drill", images=[ALTERED], budget=8 << 20) for _ in range(2)]
    assert [row["images"][0]["status"] for row in rows] == [
        "It is equal from 0 MiB to 8 MiB",
        "It is equal from 8 MiB to 12 MiB",
    ]
    assert "Drills have compared 94.8 % of 78 MiB" in rows[0]["status"]
    assert rows[1]["status"].endswith("Drills have compared 100 % of 78 MiB")
    assert not [row for row in plan.get("/images") if "discarded" in row["id"]]


def test_the_verdict_names_the_images_that_no_drill_has_compared(plan):
    new = f"{POOL}/new"
    mirrored_images(plan.berlin, plan.munich, [new])
    changed = plan.server.admin.patch(f"recovery_plan/{plan.name}", {"excluded": [CLONE]})
    assert changed.status_code == 200, changed
    verdict = plan.check()["drill"]
    assert verdict["state"] == "warning"
    assert verdict["reason"].endswith(f"98.5 % of 71 MiB, and nothing of 1 image: {new}")
    plan.run("drill", images=[new])
    assert plan.check()["drill"]["state"] == "ok"

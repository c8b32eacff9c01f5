"""With both clusters connected, no promotion or resync of an image loses writes unannounced."""

from __future__ import annotations

import os
import time
from concurrent.futures import ThreadPoolExecutor

import pytest

from tests.fixtures.mirrored_images import mirrored_images, once, wait_for_copies
from tests.fixtures.two_sites import POOL, peer, two_sites

pytestmark = [pytest.mark.slow, pytest.mark.blocking("ceph20"), pytest.mark.timeout(900)]


@pytest.fixture(scope="module")
def sites(new_path):
    with two_sites(new_path("sites")) as found:
        peer(*found)
        for site in found:
            site.rbd("mirror", "snapshot", "schedule", "add", "-p", POOL, "1m")
        yield found


def call(site, spec, command, **body):
    return site.server.admin.post(site.path(f"rbd_image/{spec}/command/{command}"), body)


def run(site, spec, command, **body):
    reply = call(site, spec, command, **body)
    assert reply.status_code == 202, reply
    request = site.server.wait_for_request(reply.json()["request_id"], 240)
    assert not request["error"], request
    return request


def risks(site, spec, command, **body):
    """Return the codes that refuse the command. It is not executed."""
    path = site.path(f"rbd_image/{spec}/command/{command}")
    change = {"method": "POST", "path": path, "body": body}
    reply = site.server.admin.post("preview/commands", {"changes": [change]})
    assert reply.status_code == 200 or reply.json().get("risks"), reply
    return [risk["code"] for risk in reply.json().get("risks", ())]


def switch(source, target, spec):
    run(source, spec, "demote")
    target.server.wait_for(lambda: not risks(target, spec, "promote"), 120, 1)
    run(target, spec, "promote")


def mirroring(site, spec):
    return site.server.admin.get(site.path(f"rbd_image/{spec}")).json()["mirroring"]


def alerts(sites):
    return [row["name"] for site in sites for row in site.server.admin.rows(site.path("alert"))]


def test_a_site_without_rbd_mirror_is_not_promoted_over_the_other(sites):
    berlin, munich = sites
    spec = f"{POOL}/one-way"
    mirrored_images(berlin, munich, [spec])
    berlin.stop_mirror()
    try:
        switch(berlin, munich, spec)
        once(munich, "write", [spec], 1)
        run(munich, spec, "demote")
        refusal = call(berlin, spec, "promote")
        assert (refusal.status_code, risks(berlin, spec, "promote")) == (409, ["writes_lost"])
        assert "does not have the last demotion in munich" in refusal.json()["detail"]
        run(munich, spec, "promote")
        berlin.server.wait_for(lambda: mirroring(munich, spec)["problem"] == "no_daemon", 150, 2)
    finally:
        berlin.start_mirror()
    wait_for_copies(munich, berlin, [spec])
    switch(munich, berlin, spec)
    assert once(berlin, "records", [spec]) == {spec: [0, 1]}


def test_a_journal_is_promoted_only_with_the_last_demotion(sites):
    berlin, munich = sites
    spec = f"{POOL}/journal"
    once(berlin, "create", [spec], 1 << 20)
    run(berlin, spec, "enable_mirroring", mode="journal")
    once(berlin, "write", [spec], 1)
    status = "mirror", "image", "status", spec
    berlin.server.wait_for(lambda: b"up+replaying" in munich.rbd(*status, check=False), 120, 2)
    berlin.stop_mirror()
    try:
        switch(berlin, munich, spec)
        assert once(munich, "records", [spec]) == {spec: [1]}
        once(munich, "write", [spec], 2)
        run(munich, spec, "demote")
        assert risks(berlin, spec, "promote") == ["writes_lost"]
        # No rbd-mirror reads this journal, so Ceph may have removed the tag of berlin's demotion
        run(munich, spec, "promote", accept_risks=["writes_lost"])
        assert once(munich, "records", [spec]) == {spec: [1, 2]}
    finally:
        # Without that tag the image counts as diverged, and later tests would see its alert
        for site in sites:
            site.rbd("mirror", "image", "disable", "--force", spec, check=False)
        berlin.start_mirror()


def test_a_clone_is_refused_unless_it_is_flattened(sites):
    berlin, munich = sites
    base, clone = f"{POOL}/base", f"{POOL}/clone"
    berlin.rbd("import", "-", base, stdin=os.urandom(8 << 20))
    berlin.rbd("snap", "create", f"{base}@s")
    berlin.rbd("snap", "protect", f"{base}@s")
    berlin.rbd("clone", f"{base}@s", clone)
    assert risks(berlin, clone, "enable_mirroring") == ["mirrored_clone"]
    run(berlin, clone, "enable_mirroring", flatten=True)
    wait_for_copies(berlin, munich, [clone])
    once(berlin, "write", [clone], 0)
    wait_for_copies(berlin, munich, [clone])


def test_the_failback_of_the_manual_keeps_the_writes_of_both_sides(sites):
    berlin, munich = sites
    spec = f"{POOL}/disk"
    mirrored_images(berlin, munich, [spec])
    assert risks(munich, spec, "promote") == ["writes_lost", "two_primaries"]
    munich.stop_mirror()
    berlin.rbd("snap", "create", f"{spec}@own")
    (written_at,) = once(berlin, "write", [spec], 1).values()
    berlin.lose()
    munich.start_mirror()
    munich.server.wait_for(lambda: mirroring(munich, spec)["problem"] == "peer_lost", 120, 2)
    loss = munich.server.admin.get(munich.path(f"rbd_image/{spec}/mirror_loss")).json()
    assert time.time() - loss["seconds"] - 1 < written_at
    run(munich, spec, "promote", accept_risks=["writes_lost"])
    once(munich, "write", [spec], 2)

    berlin.come_back()
    berlin.start_mirror()
    berlin.server.wait_for(lambda: "Mirrored images have diverged" in alerts(sites), 120, 2)
    shown = mirroring(berlin, spec)
    assert (shown["problem"], shown["verdict"]["state"]) == ("two_primaries", "error")
    assert "munich was promoted last" in shown["verdict"]["reason"]

    run(munich, spec, "demote")
    assert risks(munich, spec, "resync") == ["discards_newest"]
    run(berlin, spec, "demote")
    assert risks(berlin, spec, "promote") == ["writes_lost"]
    run(munich, spec, "promote", accept_risks=["writes_lost"])
    assert risks(berlin, spec, "resync", keep=False) == ["writes_lost"]
    request = run(berlin, spec, "resync")
    switch(munich, berlin, spec)
    assert once(berlin, "records", [spec]) == {spec: [0, 2]}
    kept = request["headline"].rpartition(" ")[2]
    once(berlin, "write", [kept], 3)
    assert once(berlin, "records", [kept]) == {kept: [0, 1, 3]}
    assert [snapshot["name"] for snapshot in berlin.rbd_json("snap", "ls", kept)] == ["own"]
    berlin.server.wait_for(lambda: "Mirrored images have diverged" not in alerts(sites), 120, 2)


def test_of_two_promotions_at_once_only_one_is_sent(sites):
    berlin, munich = sites
    spec = f"{POOL}/contested"
    mirrored_images(berlin, munich, [spec])
    run(berlin, spec, "demote")
    berlin.server.wait_for(lambda: not risks(munich, spec, "promote"), 120, 1)
    with ThreadPoolExecutor(2) as threads:
        replies = [*threads.map(lambda site: call(site, spec, "promote"), sites)]
    for reply in replies:
        if reply.status_code == 202:
            berlin.server.wait_for_request(reply.json()["request_id"], 120)
    assert sorted(once(site, "is_primary", [spec])[spec] for site in sites) == [False, True]

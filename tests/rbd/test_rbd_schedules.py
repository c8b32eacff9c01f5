"""A snapshot schedule on real daemons."""

from __future__ import annotations

from datetime import UTC, datetime, timedelta

import pytest

from tests.fixtures.images import refused

pytestmark = [pytest.mark.slow, pytest.mark.blocking("ceph20"), pytest.mark.rotating("ceph18")]


def test_a_schedule_prunes_only_its_own_and_goes_on_after_a_failing_image(images):
    calamari = images.calamari
    full, good = images.create("full"), images.create("good")
    images.rbd("snap", "create", f"{good}@mine")
    images.shown(good)
    reply = images.post("rbd_schedule", pool=images.pool, interval=3600, keep=1)
    assert reply.status_code == 201, reply
    identifier, prefix = reply.json()["id"], reply.json()["snapshot_prefix"]

    def ran(before):
        def ended():
            row = images.get("rbd_schedule", identifier)
            return row if row["last_run"] != before and row["state"] != "running" else None

        return calamari.wait_for(ended, 90)

    def names(spec):
        return [each["name"] for each in images.rbd("snap", "ls", spec, "--format=json")]

    try:
        first = ran(None)
        assert (first["state"], first["created"]) == ("ok", 2), first
        (old,) = names(full)
        assert names(good) == ["mine", old]
        images.rbd("snap", "limit", "set", full, "--limit=1")
        start = (datetime.now(UTC) + timedelta(seconds=4)).isoformat()
        sooner = images.patch("rbd_schedule", identifier, start=start)
        assert refused(sooner) == (409, "accept_risks")
        with images.opened("good") as client:
            client.write(b"data", 0)
            reply = images.patch("rbd_schedule", identifier, start=start, allow_deletion=True)
            assert reply.status_code == 200, reply
            second = ran(first["last_run"])
        assert (second["state"], second["created"], second["deleted"]) == ("failed", 1, 1), second
        assert [each["image"] for each in second["problems"]] == [full]
        assert names(full) == [old]
        mine, new = names(good)
        assert (mine, new.startswith(prefix), new > old) == ("mine", True, True)
        with images.opened("good", snapshot=new, read_only=True) as snapshot:
            assert snapshot.read(0, 4) == b"data"
        calamari.restart("cthulhu")
        assert images.get("rbd_schedule", identifier) == second
    finally:
        assert images.delete("rbd_schedule", identifier).status_code == 204
    assert names(good) == ["mine", new]

"""A change of RBD that can lose data or lock out a client is refused until that risk is accepted."""

from __future__ import annotations

import json
import time
from unittest.mock import Mock

import pytest

from calamari_rest.grants import parse_grants
from cthulhu.errors import Conflict
from cthulhu.problems.schedules import schedule_signs
from cthulhu.storage.cephfs.schedule_watch import ScheduleWatch
from cthulhu.storage.rbd import mirror_gate
from tests.fixtures.service.world import FSID
from tests.fixtures.web.in_process import CLUSTER, client_of, make_role

from .scheduled_images import times
from .test_rbd_schedules_in_cthulhu import it as it
from .test_rbd_schedules_in_cthulhu import run_hourly

MIB = 1 << 20
UUID = "0b9c7a1e-6a55-4e0f-9d5e-3f1c2b7d8e90"
CINDER, CLAIM, VM = f"volume-{UUID}", f"csi-vol-{UUID}", "vm-100-disk-0"
CLIENT = "10.0.0.5:0/7"
JOURNALED = ["layering", "exclusive-lock", "journaling"]


@pytest.fixture
def site(it):
    """A pool with room for 100 MiB, and an image for each kind of harm."""
    made = {name: it.add(name, size=16 * MIB) for name in ("idle", "busy", CINDER, CLAIM, VM)}
    for image in made.values():
        it.snapshot(image, "s")
    it.watchers[made["busy"]["id"]] = [CLIENT]
    it.add("bare", size=16 * MIB, id="bare")
    it.watchers["bare"] = [CLIENT]
    large = it.add("large", size=900 * MIB, used=200 * MIB)
    parent = {"pool": 1, "namespace": "", "id": large["id"]}
    it.add("thin", size=900 * MIB, parent=parent | {"snapshot": it.snapshot(large, "s")["id"]})
    crowded = it.add("crowded", size=MIB)
    for number in range(510):
        it.snapshot(crowded, f"s{number}")
    mirroring = {"mode": "journal", "state": "enabled", "primary": True}
    it.add("journaled", size=MIB, features=JOURNALED, mirroring=mirroring)
    now = int(time.time())
    it.add("kept", id="kept", trash={"source": "user", "deleted": now, "expires": now + 86400})
    it.add(f"{VM}1", id="ofvm", trash={"source": "user"})
    it.room, it.mirroring = 100 * MIB, "pool"
    return it


def new(**source):
    return {"pool": "rbd", "name": "new", **source}


# fmt: off
HARMFUL = [
    ("io_blocked", "POST", "rbd_image", None, "", new(copy_of="rbd/large")),
    ("io_blocked", "POST", "rbd_image", None, "", new(copy_of="rbd/thin")),
    ("io_blocked", "POST", "rbd_image", "rbd/thin", "flatten", {}),
    ("owned", "POST", "rbd_image", None, "", new(clone_of=f"rbd/{CINDER}@s")),
    ("owned", "PATCH", "rbd_image", f"rbd/{CINDER}", "", {"size": 32 * MIB}),
    ("owned", "PATCH", "rbd_image", f"rbd/{VM}", "", {"size": MIB, "allow_shrink": True}),
    ("in_use", "PATCH", "rbd_image", "rbd/busy", "", {"size": MIB, "allow_shrink": True}),
    ("in_use", "PATCH", "rbd_image", "rbd/busy", "", {"name": "other"}),
    ("unmappable", "PATCH", "rbd_image", "rbd/busy", "", {"features": JOURNALED}),
    ("deletes_copy", "PATCH", "rbd_image", "rbd/journaled", "", {"features": JOURNALED[:2]}),
    ("in_use", "DELETE", "rbd_image", "rbd/busy", "", {}),
    ("owned", "DELETE", "rbd_image", f"rbd/{CLAIM}", "", {}),
    ("in_use", "POST", "rbd_image", "rbd/bare", "remove", {"skip_trash": True}),
    ("in_use", "POST", "rbd_image", "rbd/busy", "blocklist", {"address": CLIENT}),
    ("owned", "POST", "rbd_snapshot", None, "", {"image": f"rbd/{CLAIM}", "name": "t"}),
    ("unmappable", "POST", "rbd_snapshot", None, "", {"image": "rbd/crowded", "name": "t"}),
    ("owned", "PATCH", "rbd_snapshot", f"rbd/{VM}@s", "", {"name": "t"}),
    ("owned", "DELETE", "rbd_snapshot", f"rbd/{VM}@s", "", {}),
    ("owned", "POST", "rbd_snapshot", f"rbd/{VM}@s", "remove", {}),
    ("in_use", "POST", "rbd_snapshot", "rbd/busy@s", "rollback", {}),
    ("still_kept", "DELETE", "rbd_trash", "rbd/kept", "", {}),
    ("still_kept", "POST", "rbd_trash", "rbd/kept", "purge", {}),
    ("owned", "POST", "rbd_trash", "rbd/ofvm", "purge", {"force": True}),
    ("owned", "POST", "rbd_trash", "rbd/ofvm", "restore", {"name": "other"}),
    ("deletes_copy", "PATCH", "rbd_namespace", "rbd", "", {"mirroring": "disabled"}),
]
ORDINARY = [
    ("POST", "rbd_image", None, "", new(size=1 << 40)),
    ("POST", "rbd_image", None, "", new(copy_of=f"rbd/{CINDER}")),
    ("POST", "rbd_image", None, "", new(clone_of="rbd/large@s")),
    *(("PATCH", "rbd_image", f"rbd/{name}", "", {"size": 32 * MIB}) for name in ("busy", CLAIM, VM)),
    ("PATCH", "rbd_image", f"rbd/{CINDER}", "", {"qos": {"iops_limit": 500}}),
    ("PATCH", "rbd_image", "rbd/idle", "", {"name": "other", "size": MIB, "allow_shrink": True}),
    ("DELETE", "rbd_image", "rbd/idle", "", {}),
    *(("POST", "rbd_snapshot", None, "", {"image": f"rbd/{name}", "name": "t"}) for name in ("busy", VM)),
    ("DELETE", "rbd_snapshot", f"rbd/{CINDER}@s", "", {}),
    ("POST", "rbd_snapshot", "rbd/idle@s", "rollback", {}),
    ("POST", "rbd_trash", "rbd/kept", "purge", {"force": True}),
    ("POST", "rbd_trash", "rbd/ofvm", "restore", {}),
]
# fmt: on


@pytest.mark.refuses(
    "rbd_image create",
    "rbd_image update",
    "rbd_image delete",
    "rbd_image remove",
    "rbd_image flatten",
    "rbd_image blocklist",
    "rbd_snapshot create",
    "rbd_snapshot update",
    "rbd_snapshot delete",
    "rbd_snapshot remove",
    "rbd_snapshot rollback",
    "rbd_trash delete",
    "rbd_trash purge",
    "rbd_trash restore",
    "rbd_namespace update",
)
def test_each_harmful_change_is_refused_until_its_risk_is_accepted(site):
    for code, *call, body in HARMFUL:
        with pytest.raises(Conflict) as refusal:
            site.call(*call, **body)
        (risk,) = refusal.value.risks
        assert (risk.code, refusal.value.code == "in_use") == (code, code == "in_use"), call
        assert not site.manager.requests.under_way(FSID)
        for accepted in ([code], risk.accept):
            assert site.call(*call, dry_run=True, **body, accept_risks=accepted).status == 200


def test_ordinary_work_passes_on_owned_and_open_images_too(site):
    for *call, body in ORDINARY:
        assert json.loads(site.call(*call, dry_run=True, **body).body)["commands"], call


def test_one_refusal_lists_all_risks(site):
    site.watchers |= {key: [CLIENT] for key in site.images if key.startswith("id")}
    with pytest.raises(Conflict, match=r"add to accept_risks: in_use, owned$"):
        site.call("DELETE", "rbd_image", f"rbd/{VM}")


def test_the_agent_tolerates_only_the_clients_that_a_delete_has_accepted(site):
    site.call("DELETE", "rbd_image", "rbd/busy", accept_risks=["in_use"])
    (request,) = site.manager.requests.under_way(FSID)
    ((_, arguments),) = request.plan.commands
    assert (arguments["unused"], arguments["accepted_clients"]) == (True, [CLIENT])


@pytest.mark.usefixtures("web_in_process", "cthulhu")
def test_a_role_that_may_not_delete_accepts_no_loss_of_data_not_even_in_bulk(operator):
    grants = parse_grants({scope: ["read", "update"] for scope in ("rbd", "pool")})
    updater = client_of(make_role("updater", grants))

    def statuses(client, entry):
        single = {"name": "other", "accept_risks": [entry]}
        calls = {"rbd_image/rbd/a": single, "pool": [{"id": 1, **single}]}
        return {
            client.patch(f"{CLUSTER}/{path}", body, content_type="application/json").status_code
            for path, body in calls.items()
        }

    assert statuses(updater, "in_use") == statuses(operator, "data_lost") == {202}
    assert statuses(updater, "data_lost") == statuses(updater, "deletes_copy:rbd/a") == {403}


@pytest.mark.refuses("rbd_schedule create")
def test_a_schedule_of_an_owned_volume_runs_once_that_risk_is_accepted(it):
    volume = it.add(CLAIM)
    with pytest.raises(Conflict) as refusal:
        it.create(image=f"rbd/{CLAIM}")
    assert ([risk.code for risk in refusal.value.risks], it.manager.rbd_schedules.all(FSID)) == (
        ["owned"],
        [],
    )
    assert it.create(image=f"rbd/{CLAIM}", accept_risks=["owned"])["include_owned"]
    it.tick()
    assert times(volume) == ["31T0100"]


def test_a_schedule_waits_with_a_problem_in_place_of_making_an_image_unmappable(it):
    crowded, other = it.add("crowded"), it.add("other")
    for number in range(509):
        it.snapshot(crowded, f"s{number}")
    it.create(pool="rbd", keep=5)
    run_hourly(it, 2)
    assert (len(crowded["snapshots"]), times(other)) == (510, ["31T0100", "31T0200"])
    no_files = ScheduleWatch(it.manager.eventer, it.manager.clusters)
    (problem,) = schedule_signs(it.manager.rbd_schedules, no_files, FSID)
    assert "could no longer map it" in problem.details[0]


def test_after_a_restore_a_schedule_takes_snapshots_and_deletes_none_until_the_resume(it, capsys):
    image = it.add("a")
    identifier = it.create(pool="rbd", keep=1)["id"]
    it.tick()
    it.restore()
    assert f"Snapshot schedule {identifier} of pool rbd keeps 1" in capsys.readouterr().out
    for _ in range(2):
        it.tick(hours=1)
    assert times(image) == ["31T0100", "31T0200", "31T0300"]
    assert "calamari work resume" in it.row()["problems"][0]["message"]
    it.manager.work.pauses.resume(FSID)
    it.tick(hours=1)
    assert times(image) == ["31T0400"]


@pytest.mark.parametrize(("keep", "expected"), [(True, ["io_blocked"]), (False, [])])
def test_a_resync_needs_room_for_the_content_that_it_keeps(site, monkeypatch, keep, expected):
    """The comparison with the other cluster is a stand-in that finds no risk."""
    mirroring = {"mode": "snapshot", "state": "enabled", "primary": False}
    site.add("copy", size=900 * MIB, used=200 * MIB, mirroring=mirroring)
    monkeypatch.setattr(mirror_gate, "pair_of", lambda _: Mock(own=Mock(global_id="g", id="i")))
    monkeypatch.setattr(mirror_gate, "look_for_primary", lambda *_: ("west", Mock()))
    monkeypatch.setattr(mirror_gate, "risks_of_resync", lambda *_: [])
    refused = []
    try:
        site.call("POST", "rbd_image", "rbd/copy", "resync", dry_run=True, keep=keep)
    except Conflict as refusal:
        refused = [risk.code for risk in refusal.risks] or [refusal.detail]
    assert refused == expected

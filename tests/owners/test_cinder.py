"""A real Cinder survives each change that has no risk, and its lists show only true orphans."""

from __future__ import annotations

import json
import time
from dataclasses import dataclass, field
from uuid import uuid4

import pytest

from calamari_api.resources import rbd_image, rbd_snapshot, rbd_trash
from tests.fixtures.images import MIB

from .cinder import OTHER_PROJECT, running_cinder

pytestmark = [pytest.mark.slow, pytest.mark.rotating]

GIB = 1 << 30
RESOURCES = {
    module.RESOURCE.name: module.RESOURCE for module in (rbd_image, rbd_snapshot, rbd_trash)
}
METHODS = {"create": "POST", "update": "PATCH", "delete": "DELETE"}
OWNED, HARMLESS, REFUSED = "owned", "harmless", "refused"


@pytest.fixture(scope="module")
def cinder(images, new_path):
    images.rbd("mirror", "pool", "enable", images.pool, "image")
    with running_cinder(new_path("cinder"), images.conf, images.pool) as running:
        yield running


@dataclass
class Cloud:
    orphans: set[str]
    lists: dict[str, str]


def plant_orphans(cinder, images):
    """One that Cinder has forgotten, and one of which it never knew."""
    forgotten = cinder.create(size=2)
    cinder.sql("UPDATE volumes SET deleted = 1, status = 'deleted' WHERE id = ?", forgotten)
    return {f"{images.pool}/volume-{forgotten}", images.create(f"volume-{uuid4()}", size="2G")}


def migrate(cinder, images, volume, verb):
    """Leave the volume as a migration does: its image has the name of another id."""
    name_id, old = str(uuid4()), f"{images.pool}/volume-{volume}"
    images.rbd(verb, old, f"{images.pool}/volume-{name_id}")
    if verb == "copy":
        images.rbd("remove", old)
    cinder.sql("UPDATE volumes SET _name_id = ? WHERE id = ?", name_id, volume)


@pytest.fixture(scope="module")
def cloud(cinder, images):
    def of_api(query):
        return json.dumps(cinder.call("GET", f"volumes/detail?{query}"), indent=2)

    def of_client(*words):
        return cinder.openstack("volume", "list", *words)

    cinder.create(name="the oldest")
    copied, renamed, parent = cinder.create(size=3), cinder.create(size=3), cinder.create()
    time.sleep(1)  # Ceph's times are whole seconds
    orphans = plant_orphans(cinder, images)
    cinder.create(OTHER_PROJECT)
    cinder.create(source_volid=parent)
    cinder.delete("volume", parent)
    for name in ("vm-100-disk-0", "vm-100-cloudinit", "base-101-disk-0"):
        images.create(name)
    lists = {"old api": of_api("all_tenants=1"), "old table": of_client("--all-projects")}
    cinder.create()
    migrate(cinder, images, renamed, "rename")
    migrate(cinder, images, copied, "copy")
    time.sleep(1)
    cinder.create(OTHER_PROJECT)
    cinder.create(name="the newest")
    lists |= {
        "api": of_api("all_tenants=1"),
        "table": of_client("--all-projects"),
        "json": of_client("--all-projects", "--format=json"),
        "csv": of_client("--all-projects", "--long", "--format=csv"),
        "api of one project": of_api(""),
        "table of one project": of_client(),
        "limited api": of_api("all_tenants=1&limit=5"),
    }
    # This client takes `--limit` for the size of a page, and prints all pages
    lines = lists["table"].splitlines(keepends=True)
    lists["limited table"] = "".join([*lines[:8], lines[-1]])
    return Cloud(orphans, lists)


def search(images, text, is_complete):
    return images.post("orphan_search", files=[{"content": text}], complete=is_complete)


def in_state(report, *states):
    return {row["id"] for row in report["candidates"] if row["state"] in states}


def assert_no_false_alarm(cloud, reply):
    assert reply.status_code == 200, reply
    assert in_state(reply.json(), "orphan") <= cloud.orphans, reply.text
    assert in_state(reply.json(), "orphan", "uncertain") >= cloud.orphans, reply.text


@pytest.mark.parametrize("form", ["api", "table", "json", "csv"])
def test_a_whole_list_shows_exactly_the_orphans(images, cloud, command_line, tmp_path, form):
    file = tmp_path / "volumes"
    file.write_text(cloud.lists[form])
    report = json.loads(command_line("orphans", "--from", str(file), "--complete", "--json"))
    assert in_state(report, "orphan") == cloud.orphans, report
    assert not any("Proxmox" in row["owner"] for row in report["candidates"])
    assert_no_false_alarm(cloud, search(images, cloud.lists[form], False))


def test_the_list_of_the_api_shows_by_itself_its_projects_and_migrated_volumes(images, cloud):
    report = search(images, cloud.lists["api"], False).json()
    assert in_state(report, "orphan", "uncertain") == in_state(report, "orphan") == cloud.orphans
    assert report["missing"] == []


@pytest.mark.parametrize(
    "form", ["api of one project", "table of one project", "limited api", "limited table"]
)
def test_a_part_of_the_list_makes_no_volume_an_orphan(images, cloud, form):
    reply = search(images, cloud.lists[form], False)
    assert_no_false_alarm(cloud, reply)
    assert in_state(reply.json(), "uncertain") > cloud.orphans


@pytest.mark.parametrize("is_complete", [False, True])
@pytest.mark.parametrize("form", ["old api", "old table"])
def test_an_old_list_makes_no_volume_an_orphan(images, cloud, form, is_complete):
    assert_no_false_alarm(cloud, search(images, cloud.lists[form], is_complete))


@pytest.mark.parametrize("form", ["api", "table", "json", "csv"])
def test_the_head_of_a_list_makes_no_volume_an_orphan(images, cloud, form):
    head = "".join(cloud.lists[form].splitlines(keepends=True)[:6])
    reply = search(images, head, is_complete=True)
    if form in ("api", "json"):
        assert reply.status_code == 400, reply
        assert "cut off" in reply.text
    else:
        assert_no_false_alarm(cloud, reply)


class Volume:
    """A volume of Cinder with data. Each state is a method that returns the id to call."""

    def __init__(self, cinder, images):
        self.cinder, self.images = cinder, images
        self.id = cinder.create()
        self.data = self.id.encode() * 100
        self.offsets = 0, GIB - len(self.data)
        self.has_foreign_snapshot = False
        self.trashed_as = self.locker = None
        with images.opened(self.name) as image:
            for offset in self.offsets:
                image.write(self.data, offset)

    @property
    def name(self):
        return f"volume-{self.id}"

    def plain(self):
        return f"{self.images.pool}/{self.name}"

    def clone(self):
        self.id = self.cinder.create(source_volid=self.id)
        return self.plain()

    def clone_of_snapshot(self):
        self.id = self.cinder.create(snapshot_id=self.cinder.snapshot(self.id))
        return self.plain()

    def snapshot(self):
        return f"{self.plain()}@snapshot-{self.cinder.snapshot(self.id)}"

    def unprotected_snapshot(self):
        self.images.rbd("snap", "unprotect", spec := self.snapshot())
        return spec

    def snapshot_for_clone(self):
        parent = self.plain()
        self.clone()
        return f"{parent}@{self.name}.clone_snap"

    def foreign_snapshot(self):
        self.has_foreign_snapshot = True
        self.images.rbd("snap", "create", spec := f"{self.plain()}@by-hand")
        return spec

    def locked(self):
        self.images.rbd("lock", "add", self.plain(), "dead")
        self.locker = self.images.rbd("lock", "list", self.plain(), "--format=json")[0]["address"]
        return self.plain()

    def mirrored(self):
        self.images.done(self.images.command("rbd_image", self.plain(), "enable_mirroring"), 180)
        return self.plain()

    def replicated(self):
        """Mirrored without Calamari, as Cinder's own replication does it."""
        self.images.rbd("mirror", "image", "enable", self.plain(), "snapshot")
        return self.plain()

    def demoted(self):
        self.images.rbd("mirror", "image", "demote", self.mirrored())
        return self.plain()

    def demoted_replica(self):
        self.images.rbd("mirror", "image", "demote", self.replicated())
        return self.plain()

    def trashed(self):
        image_id = self.images.rbd("info", self.plain(), "--format=json")["id"]
        self.images.rbd("trash", "move", self.plain())
        self.trashed_as = f"{self.images.pool}/{image_id}"
        return self.trashed_as

    def is_in_trash(self):
        rows = self.images.rbd("trash", "list", "--all", self.images.pool, "--format=json")
        return any(row["name"] == self.name for row in rows)

    def assert_that_cinder_can_use_it(self):
        self.cinder.extend(self.id, 2)
        snapshot = self.cinder.snapshot(self.id)
        for options in ({}, {"snapshot": f"snapshot-{snapshot}"}):
            with self.images.opened(self.name, read_only=True, **options) as image:
                assert image.size() == 2 * GIB
                assert {image.read(at, len(self.data)) for at in self.offsets} == {self.data}
        self.cinder.delete("snapshot", snapshot)
        self.cinder.delete("volume", self.id)
        assert self.name not in self.images.rbd("list", self.images.pool)
        # Such a snapshot keeps the image in the trash, which is the risk of creating it
        assert self.has_foreign_snapshot or not self.is_in_trash()


@pytest.fixture
def volume(cinder, images):
    made = Volume(cinder, images)
    yield made
    if made.trashed_as and made.is_in_trash():
        images.rbd("trash", "restore", made.trashed_as)


@dataclass
class Case:
    """In the body, `{target}`, `{pool}` and `{locker}` are filled in."""

    outcome: str
    resource: str
    operation: str
    state: str
    body: dict = field(default_factory=dict)

    def __str__(self):
        return "-".join([self.outcome, self.resource, self.operation, self.state, *self.body])

    def call_on(self, volume):
        """Bring the volume into the state, and return the method, the path and the body."""
        images, target = volume.images, getattr(volume, self.state)()
        words = {"target": target, "pool": images.pool, "locker": volume.locker}
        body = {
            name: value.format_map(words) if isinstance(value, str) else value
            for name, value in self.body.items()
        }
        command = "" if self.operation in METHODS else f"/command/{self.operation}"
        path = images.path(self.resource, None if self.operation == "create" else target, command)
        return {"method": METHODS.get(self.operation, "POST"), "path": path, "body": body}


# fmt: off
CASES = [
    Case(HARMLESS, "rbd_image", "create", "plain", {"pool": "{pool}", "name": "copy", "copy_of": "{target}"}),
    Case(OWNED, "rbd_image", "create", "snapshot", {"pool": "{pool}", "name": "clone", "clone_of": "{target}"}),
    Case(OWNED, "rbd_image", "update", "plain", {"name": "other"}),
    Case(OWNED, "rbd_image", "update", "plain", {"size": 5 * GIB}),
    Case(OWNED, "rbd_image", "update", "plain", {"size": MIB, "allow_shrink": True}),
    Case(OWNED, "rbd_image", "update", "plain", {"size": 5 * GIB, "accept_risks": ["in_use"]}),
    Case(OWNED, "rbd_image", "update", "plain", {"features": ["layering"]}),
    Case(HARMLESS, "rbd_image", "update", "plain", {"qos": {"iops_limit": 500}}),
    Case(HARMLESS, "rbd_image", "update", "plain", {"metadata": {"team": "shop"}}),
    Case(OWNED, "rbd_image", "delete", "plain"),
    Case(OWNED, "rbd_image", "remove", "plain", {"keep_days": 1}),
    Case(OWNED, "rbd_image", "flatten", "clone"),
    Case(OWNED, "rbd_image", "flatten", "clone_of_snapshot"),
    Case(HARMLESS, "rbd_image", "blocklist", "locked", {"address": "{locker}"}),
    Case(HARMLESS, "rbd_image", "enable_mirroring", "plain"),
    Case(OWNED, "rbd_image", "enable_mirroring", "plain", {"mode": "journal"}),
    Case(OWNED, "rbd_image", "enable_mirroring", "clone", {"flatten": True}),
    Case(HARMLESS, "rbd_image", "disable_mirroring", "mirrored", {"accept_risks": ["deletes_copy"]}),
    Case(OWNED, "rbd_image", "disable_mirroring", "replicated", {"accept_risks": ["deletes_copy"]}),
    Case(OWNED, "rbd_image", "demote", "mirrored"),
    Case(HARMLESS, "rbd_image", "promote", "demoted"),
    Case(OWNED, "rbd_image", "promote", "demoted_replica"),
    Case(REFUSED, "rbd_image", "resync", "mirrored"),
    Case(OWNED, "rbd_snapshot", "create", "plain", {"image": "{target}", "name": "by-hand"}),
    Case(OWNED, "rbd_snapshot", "update", "snapshot", {"name": "other"}),
    Case(OWNED, "rbd_snapshot", "update", "snapshot", {"protected": False, "accept_risks": ["in_use"]}),
    Case(OWNED, "rbd_snapshot", "update", "snapshot_for_clone", {"name": "other"}),
    Case(HARMLESS, "rbd_snapshot", "update", "foreign_snapshot", {"name": "other", "protected": True}),
    Case(REFUSED, "rbd_snapshot", "delete", "snapshot"),
    Case(OWNED, "rbd_snapshot", "delete", "unprotected_snapshot"),
    Case(HARMLESS, "rbd_snapshot", "delete", "foreign_snapshot"),
    Case(OWNED, "rbd_snapshot", "remove", "unprotected_snapshot"),
    Case(OWNED, "rbd_snapshot", "rollback", "snapshot"),
    Case(OWNED, "rbd_trash", "delete", "trashed"),
    Case(OWNED, "rbd_trash", "purge", "trashed"),
    Case(OWNED, "rbd_trash", "restore", "trashed", {"name": "other"}),
    Case(HARMLESS, "rbd_trash", "restore", "trashed"),
]
# fmt: on


def cases(outcome):
    return pytest.mark.parametrize("case", [it for it in CASES if it.outcome == outcome], ids=str)


def dry_run(images, call):
    return images.calamari.admin.post("preview/commands", {"changes": [call]})


def risks_in(reply):
    return {risk["code"] for risk in reply.json().get("risks", ())}


def test_every_operation_and_every_field_of_an_update_has_a_case():
    declared = {(name, it) for name, resource in RESOURCES.items() for it in resource.operations}
    assert {(case.resource, case.operation) for case in CASES} == declared
    for name, resource in RESOURCES.items():
        updates = [case for case in CASES if (case.resource, case.operation) == (name, "update")]
        fields = resource.update.input.__struct_fields__ if resource.update else ()
        assert {key for case in updates for key in case.body} == set(fields)


@cases(HARMLESS)
def test_cinder_extends_snapshots_and_deletes_after_a_change_without_a_risk(images, volume, case):
    call = case.call_on(volume)
    reply = dry_run(images, call)
    assert reply.status_code == 200, reply
    images.done(images.calamari.admin.request(call["method"], call["path"], call["body"]), 180)
    volume.assert_that_cinder_can_use_it()


@cases(OWNED)
def test_a_change_that_cinder_must_know_of_has_the_risk(images, volume, case):
    reply = dry_run(images, case.call_on(volume))
    assert (reply.status_code, risks_in(reply)) == (409, {"owned"}), reply
    assert "belongs to the Cinder volume" in reply.json()["risks"][0]["detail"]


@cases(REFUSED)
def test_a_change_that_cannot_apply_is_refused_without_a_risk_to_accept(images, volume, case):
    reply = dry_run(images, case.call_on(volume))
    assert (reply.status_code, risks_in(reply)) == (409, set()), reply

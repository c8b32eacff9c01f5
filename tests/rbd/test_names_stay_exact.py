"""A name reaches Ceph exactly as it was given, so a change never hits another object."""

from __future__ import annotations

import json
import shlex
from urllib.parse import quote, unquote

import pytest

from calamari_api.catalogue import declarations
from calamari_api.fields import fields_of
from calamari_api.inputs import InvalidInput
from calamari_api.validation import validated
from calamari_client import BadSettings, Client
from calamari_client.commands import rbd_arguments
from cthulhu.errors import Invalid, NotFound
from cthulhu.storage.rbd.specs import Spec
from tests.fixtures.seeds import seeded
from tests.fixtures.web.in_process import CLUSTER

from .test_rbd_schedules_in_cthulhu import it as it

PIECES = "v", "A", "db", " ", "\t", "\xa0", "%", "%41", "%25", "%2F", "%2f", "%40", "%20", "+", "ä"
REFERENCES = (
    *("pool", "data_pool", "metadata_pool", "cache_pool", "namespace", "image", "clone_of"),
    *("copy_of", "filesystem", "group", "subvolume", "subvolume_group", "path", "pseudo_path"),
    *("nfs_cluster", "bucket", "owner", "user", "subuser", "crush_rule", "erasure_code_profile"),
)
"""The fields that name an object of Ceph."""


def twins(random):
    """Return a name, and those that trimming or decoding would confuse it with."""
    name = "".join(random.choices(PIECES, k=random.randint(1, 4)))
    found = {name, name.strip(), unquote(name), unquote(unquote(name)), name.replace("%", "%25")}
    return sorted(each for each in found if each and "/" not in each and "@" not in each)


def hit(answer):
    """Return the image and the snapshot that the first command of a dry run names."""
    words = shlex.split(json.loads(answer.body)["commands"][0])
    options = dict(word.split("=", 1) for word in words if "=" in word)
    return options["--image"], options.get("--snap")


def test_among_twins_each_change_hits_the_image_that_was_named(it):
    random = seeded("twins")
    for _ in range(25):
        it.images.clear()
        names = twins(random)
        for name in names:
            image = it.add(name, size=512)
            for snapshot in names:
                it.snapshot(image, snapshot)
        name, snapshot = random.choice(names), random.choice(names)
        image_id = rbd_arguments.image(f"rbd/{name}")
        assert image_id == str(Spec("rbd", "", name))
        assert rbd_arguments.typed(image_id) == f"rbd/{name}"
        snapshot_id = rbd_arguments.image_or_snapshot(f"rbd/{name}@{snapshot}")
        copy = {"pool": "rbd", "name": "new", "copy_of": snapshot_id}
        for expected, call, body in (
            (None, ("DELETE", "rbd_image", image_id), {}),
            (snapshot, ("DELETE", "rbd_snapshot", snapshot_id), {}),
            ("new", ("POST", "rbd_snapshot"), {"image": image_id, "name": "new"}),
            (snapshot, ("POST", "rbd_image"), copy),
        ):
            assert hit(it.call(*call, dry_run=True, **body)) == (name, expected)


@pytest.mark.parametrize(("given", "twin"), [("v%41", "vA"), ("db ", "db"), ("a%41%25", "aA%")])
def test_an_image_that_does_not_exist_is_not_replaced_by_its_twin(it, given, twin):
    it.add(twin)
    it.add(given.replace("%25", "%") + "x")
    with pytest.raises(NotFound):
        it.call("DELETE", "rbd_image", f"rbd/{given}")
    with pytest.raises(NotFound):
        it.call("POST", "rbd_snapshot", image=f"rbd/{given}", name="s")


def test_a_rename_neither_trims_nor_takes_outer_spaces_and_a_restore_keeps_them(it):
    it.snapshot(it.add("db"), "s")
    for call in (("rbd_image", "rbd/db"), ("rbd_snapshot", "rbd/db@s"), ("pool", "1")):
        with pytest.raises(Invalid, match="begin or end with a space"):
            it.call("PATCH", *call, name="other ")
    it.add("old ", id="old", trash={"source": "user"})
    assert hit(it.call("POST", "rbd_trash", "rbd/old", "restore", dry_run=True))[0] == "old "


@pytest.mark.parametrize("pool", ["a/b", "a@b"])
def test_a_pool_in_which_rbd_creates_nothing_is_refused_at_once(it, pool):
    it.pools = {1: pool}
    it.report()
    with pytest.raises(Invalid) as refusal:
        it.call("POST", "rbd_image", pool=pool, name="new", size=512)
    assert refusal.value.field == "pool"


def test_no_field_that_names_an_object_of_ceph_is_trimmed():
    trimmed = [
        f"{resource.name} {verb}: {field.name}"
        for resource in declarations().values()
        for verb, operation in resource.operations.items()
        if resource.in_cluster and operation.input
        for field in fields_of(operation.input)
        if field.name in (*REFERENCES, "name") and field.kind == "string"
        # What a pattern accepts has no spaces, so it has no twin
        if not (field.exact or field.pattern or field.choices)
    ]
    assert trimmed == []


@pytest.mark.parametrize(
    ("resource", "body"),
    [
        ("pool", {"pg_num": 8}),
        ("snapshot", {}),
        ("erasure_profile", {}),
        ("filesystem", {}),
        ("subvolume", {"filesystem": "home"}),
        ("subvolume_group", {"filesystem": "home"}),
        ("cephx_user", {"caps": {"mon": "allow r"}}),
        ("rbd_image", {"pool": "rbd", "size": 512}),
        ("rbd_snapshot", {"image": "rbd/a"}),
        ("rbd_namespace", {"pool": "rbd"}),
    ],
)
def test_a_new_name_with_outer_spaces_is_refused(resource, body):
    kind = declarations()[resource].create.input
    assert validated(kind, {"name": "db", **body}, "POST")["name"] == "db"
    for name in ("db ", " db", "db\n", "\xa0db"):
        with pytest.raises(InvalidInput, match=r"^name: "):
            validated(kind, {"name": name, **body}, "POST")


@pytest.mark.usefixtures("web_in_process")
def test_bulk_calls_and_previews_pass_an_id_with_its_spaces(operator, cthulhu):
    path = f"{CLUSTER}/erasure_profile"
    operator.delete(path, [{"id": "db "}], content_type="application/json")
    assert cthulhu.calls[-1].body["objects"] == [{"id": "db "}]
    change = {"method": "DELETE", "path": f"{path.removeprefix('/api/v2/')}/db "}
    operator.post("/api/v2/preview/commands", {"changes": [change]}, "application/json")
    assert cthulhu.calls[-1].path.endswith("/erasure_profile/db ")


@pytest.mark.parametrize("name", ["v%41", "db?old"])
def test_the_python_client_refuses_a_change_whose_path_would_name_another_object(name):
    client = Client("http://127.0.0.1:1", "token", retry_for=0)
    with pytest.raises(BadSettings, match="Quote each id"):
        client.delete(f"cluster/ceph/rbd_image/rbd/{name}")


@pytest.mark.slow
@pytest.mark.blocking("ceph20")
def test_on_ceph_a_change_leaves_the_twins_alone(images, command_line):
    pool, twins = images.pool, {"v%41": "vA", "db ": "db", "a%2Fb": "a%252Fb", "p%25": "p%"}
    for name in (*twins, *twins.values()):
        images.create(name, size="1M")
    images.write("db ", b"spaced")
    images.done(images.post("rbd_image", pool=pool, name="copy", copy_of=f"{pool}/db "))
    assert images.read("copy", 6) == b"spaced"
    assert f"{pool}/v%41 " in command_line("rbd", "list", "--pool", pool)

    for name, twin in twins.items():
        command_line("rbd", "snap", "create", f"{pool}/{name}@s%41")
        for each, expected in ((name, ["s%41"]), (twin, [])):
            rows = images.rbd("snap", "ls", f"{pool}/{each}", "--format=json")
            assert [row["name"] for row in rows] == expected
        command_line("rbd", "remove", f"{pool}/{name}")
    assert {*images.rbd("ls", pool, "--format=json")} == {*twins.values(), "copy"}
    again = images.calamari.cluster_path(f"rbd_image/{quote(f'{pool}/v%41', safe='')}")
    assert images.calamari.admin.delete(again).status_code == 404

"""What `storage` of a cluster spec accepts, and how it says what is wrong."""

from __future__ import annotations

import re

import pytest
import yaml

from calamari_demo.salt_conf import REPOSITORY
from cthulhu.declared.document import Document
from cthulhu.declared.storage.entry import parse_key
from cthulhu.errors import Invalid

SUBVOLUME = {"filesystem": "home", "name": "a"}
BUCKET = {"name": "photos", "owner": "ann"}
KEY = "AQBvaBFZAAAAABAA9VHgwCg3rWn8fMaX8KL01A=="


def storage(**lists):
    return Document({"hosts": ["n1"], "mon": {"count": 1}, "storage": lists}).storage


def test_the_examples_are_valid_and_each_object_follows_what_it_needs():
    page = (REPOSITORY / "docs/declared-clusters.md").read_text()
    section = page.partition("\n## Storage\n")[2].partition("\n## ")[0]
    texts = re.findall(r"```yaml\n(.*?)```", section, re.DOTALL)
    assert texts
    for text in (*texts, (REPOSITORY / "conf/lab.yaml").read_text()):
        entries = Document(yaml.safe_load(text)).storage
        order = list(entries)
        assert len(order) > 5
        for key, entry in entries.items():
            assert parse_key(key) == (entry.kind, entry.id)
            assert all(order.index(it) < order.index(key) for it in entry.needs if it in entries)


def test_a_spec_without_storage_has_none():
    assert Document({"hosts": ["n1"], "mon": {"count": 1}}).storage == {}


@pytest.mark.parametrize(
    ("quota", "size"),
    [("10G", 10 << 30), ("1.5 TiB", 3 << 39), (0, 0), ("none", 0), (1 << 30,) * 2],
)
def test_a_quota_is_read_as_people_write_it(quota, size):
    (entry,) = storage(subvolumes=[SUBVOLUME | {"quota": quota}]).values()
    assert entry.settings == {"quota_bytes": size}


def test_a_policy_in_yaml_keeps_its_version():
    policy = yaml.safe_load("{Version: 2012-10-17, Statement: [{Effect: Allow}]}")
    (entry,) = storage(buckets=[BUCKET | {"policy": policy}]).values()
    assert '"Version": "2012-10-17"' in entry.settings["policy"]


@pytest.mark.parametrize(
    ("name", "entries", "field", "words"),
    [
        ("bucket", [], "bucket", "Did you mean `buckets`"),
        ("pools", ["vms"], "pools[0]", "Expected a mapping"),
        ("pools", [{"name": "a"}, {"name": "a"}], "pools[1]", "listed twice"),
        ("pools", [{"name": str(n)} for n in range(1001)], "", "more than 1000"),
        ("pools", [{"size": 3}], "pools[0].name", "is missing"),
        ("subvolumes", [SUBVOLUME | {"quota": 10}], "subvolumes[0].quota", "Add a unit"),
        ("subvolumes", [SUBVOLUME | {"quota": "9" * 400}], "subvolumes[0].quota", "too large"),
        ("subvolumes", [SUBVOLUME | {"name": "a/b"}], "subvolumes[0].name", "cannot contain /"),
        ("subvolumes", [SUBVOLUME | {"mode": 493}], "subvolumes[0].mode", "quotes"),
        (
            "subvolumes",
            [SUBVOLUME | {"access": {"client.a": "w"}}],
            "subvolumes[0].access",
            "r or rw",
        ),
        (
            "subvolumes",
            [SUBVOLUME | {"access": {"client.admin": "r"}}],
            "subvolumes[0].access",
            "reserved",
        ),
        ("s3_users", [{"name": "a", "secret_key": "x"}], "s3_users[0].secret_key", "no secret"),
        ("s3_users", [{"name": "a:b"}], "s3_users[0].name", "without :"),
        ("buckets", [BUCKET | {"name": "My Photos"}], "buckets[0].name", "lower-case"),
        ("buckets", [BUCKET | {"policy": "{"}], "buckets[0].policy", "not JSON"),
        ("cephx_users", [{"name": "client.a", "key": KEY}], "cephx_users[0].key", "no secret"),
        ("cephx_users", [{"name": "client.a"}], "cephx_users[0].template", "either"),
        (
            "cephx_users",
            [{"name": "client.a", "template": "rbd"}],
            "cephx_users[0].pool",
            "needs pool",
        ),
        (
            "nfs_exports",
            [{"nfs_cluster": "a", "pseudo_path": "/a"}],
            "nfs_exports[0].subvolume",
            "one source",
        ),
    ],
)
def test_a_mistake_is_refused_with_its_field(name, entries, field, words):
    with pytest.raises(Invalid) as refusal:
        storage(**{name: entries})
    assert refusal.value.field == f"storage.{field}".rstrip(".")
    assert words in refusal.value.detail
    assert KEY not in refusal.value.detail


def test_two_entries_cannot_set_the_caps_of_one_user():
    with pytest.raises(Invalid, match=r"sets the caps of client\.a"):
        storage(
            subvolumes=[SUBVOLUME | {"access": {"client.a": "r"}}],
            cephx_users=[{"name": "client.a", "template": "read_only"}],
        )

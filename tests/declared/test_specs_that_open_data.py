"""A spec's plan says who gains access and what goes, and a key without a value opens nothing."""

from __future__ import annotations

import json

import pytest

from calamari_agent.protocol.nfs_rules import access_of, rules_of
from calamari_api.resources.nfs_export import NfsRule
from cthulhu.declared.document import Document
from cthulhu.declared.storage.kinds import Found
from cthulhu.declared.storage.plan import plan_storage
from cthulhu.declared.storage.survey import Difference
from cthulhu.errors import Invalid
from tests.fixtures.service.lab import HEAD, versions
from tests.orchestrator.test_entry_points_agree import entries  # noqa: F401

from .test_confirming_plans import apply  # noqa: F401

EXPORT = {"nfs_cluster": "share", "pseudo_path": "/proj", "filesystem": "home"}
BUCKET = {"name": "photos", "owner": "ann"}
SUBVOLUME = {"filesystem": "home", "name": "a"}
USER = {"name": "client.a", "template": "cephfs", "fs": "home"}
EXPIRY = {"Status": "Enabled", "Expiration": {"Days": 1}}
READ = {"Effect": "Allow", "Principal": "*", "Action": "s3:*", "Resource": "arn:aws:s3:::photos/*"}
NET, HOST = "10.0.0.0/24", "10.0.0.5"


def spec(name, entry):
    return HEAD | {"storage": {name: [entry]}}


def difference_of(name, given, held=None):
    *_, entry = Document(spec(name, given)).storage.values()
    return Difference(entry, held and Found("1", entry.settings | held))


def step_of(name, given, held=None):
    return difference_of(name, given, held).step()


@pytest.mark.thorough
@pytest.mark.usefixtures("entries")
def test_an_export_needs_its_clients_and_one_for_everybody_is_a_risk(there, apply, monkeypatch):  # noqa: F811
    # The scripted hosts know no file systems, so the check with the cluster would time out
    monkeypatch.setattr("cthulhu.declared.storage.plan.PLAN_TIMEOUT", 0.1)
    status, printed = apply(spec("nfs_exports", EXPORT | {"clients": None}), "--yes")
    assert status
    assert "storage.nfs_exports[0].clients: This key has no value" in printed
    status, printed = apply(spec("nfs_exports", EXPORT), "--accept-risk", "wider_access")
    assert (status, versions(there)) == (1, {})
    assert "storage.nfs_exports[0].clients" in printed
    for given, words in (
        ({"clients": ["*"]}, "Everybody who can reach a gateway may read"),
        ({"clients": [NET], "squash": "none"}, "also as root"),
    ):
        status, printed = apply(spec("nfs_exports", EXPORT | given))
        assert (status, versions(there)) == (1, {})
        assert words in printed
        assert "add --accept-risk wider_access\n" in printed
    assert apply(spec("nfs_exports", EXPORT | {"clients": [NET]}))[0] == 0


@pytest.mark.parametrize(
    ("document", "field"),
    [
        (spec("nfs_exports", EXPORT | {"clients": None}), "nfs_exports[0].clients"),
        (spec("NFS-exports", EXPORT | {"Read-only": None}), "nfs_exports[0].read_only"),
        (spec("nfs_exports", EXPORT | {"path": None}), "nfs_exports[0].path"),
        (spec("cephx_users", USER | {"path": None}), "cephx_users[0].path"),
        (spec("cephx_users", USER | {"namespace": None}), "cephx_users[0].namespace"),
        (spec("subvolumes", SUBVOLUME | {"group": None}), "[0].group"),
        (
            spec("buckets", BUCKET | {"lifecycle": {"Rules": [EXPIRY | {"Filter": None}]}}),
            "lifecycle.rules[0].filter",
        ),
        (
            spec("buckets", BUCKET | {"policy": {"Statement": [READ | {"Condition": None}]}}),
            "policy.statement[0].condition",
        ),
        (HEAD | {"osds": [{"data_devices": {"all": True}, "encrypted": None}]}, "[0].encrypted"),
        (HEAD | {"cleanup": {"wipe_disks": None}}, "cleanup.wipe_disks"),
    ],
)
def test_a_key_without_a_value_is_refused_unless_it_is_stored(document, field):
    with pytest.raises(Invalid, match="has no value") as refusal:
        Document(document)
    assert refusal.value.field.endswith(field)
    Document(document, stored=True)


def test_a_harmless_key_without_a_value_is_still_left_out():
    assert not step_of("pools", {"name": "a", "quota": None}).effect


def test_a_new_export_takes_only_addresses():
    storage = Document(spec("nfs_exports", EXPORT | {"clients": ["a;b"]})).storage
    with pytest.raises(Invalid) as refusal:
        plan_storage(None, None, storage, {})
    assert refusal.value.field == "storage.nfs_exports[0].clients"


@pytest.mark.parametrize(
    ("blocks", "given", "gains", "loses"),
    [
        ({NET: "ro"}, {"clients": []}, ["everybody"], False),
        ({NET: "ro"}, {"clients": [HOST]}, [], True),
        ({HOST: "ro"}, {"clients": [NET]}, [NET], False),
        ({NET: "ro"}, {"clients": ["2001:db8::/64"]}, ["2001:db8::/64"], True),
        ({NET: "ro"}, {"read_only": False}, [NET], False),
        ({NET: "ro"}, {"squash": "none"}, [NET], False),
        ({NET: "rw"}, {"squash": "all", "read_only": True}, [], True),
        ({"*": "ro"}, {"read_only": False}, ["everybody"], False),
        ({HOST: "none", "*": "rw"}, {"clients": [NET]}, [HOST], True),
        ({"@guests": "none", "*": "rw"}, {"clients": [NET]}, ["@guests"], True),
    ],
)
def test_a_step_names_who_gains_access_to_an_export(blocks, given, gains, loses):
    clients = [{"addresses": [name], "access_type": level} for name, level in blocks.items()]
    export = {"access_type": "none", "squash": "root", "clients": clients}
    held = access_of(export)
    held |= {"custom_rules": held["custom"], "rules": [NfsRule(**it) for it in rules_of(export)]}
    step = step_of("nfs_exports", EXPORT | given, held)
    assert step.opens_to == gains
    assert step.impact == ("interrupts" if loses else "none")
    assert difference_of("nfs_exports", EXPORT | given, held).risks_of_repair()


@pytest.mark.parametrize(
    ("name", "given", "held", "gains"),
    [
        ("buckets", BUCKET, None, []),
        ("buckets", BUCKET | {"policy": {"Statement": [READ]}}, None, ["everybody"]),
        ("cephx_users", USER, {"caps": {"mon": "allow r"}}, ["client.a"]),
        ("subvolumes", SUBVOLUME | {"access": {"client.a": "rw"}}, {"access": "r"}, ["client.a"]),
        ("subvolumes", SUBVOLUME | {"access": {"client.a": "r"}}, {"access": "rw"}, []),
    ],
)
def test_so_does_a_step_for_policies_caps_and_subvolumes(name, given, held, gains):
    assert step_of(name, given, held).opens_to == gains


def test_a_step_prints_the_parts_that_differ_and_no_others():
    caps = {"mon": "allow r", "osd": ", ".join(f"allow rw pool=pool{n}" for n in range(20))}
    held = {"caps": caps | {"mds": "allow rw"}}
    step = step_of("cephx_users", {"name": "client.a", "caps": caps}, held)
    assert step.effect == 'caps: removes mds "allow rw"'

    rules = [EXPIRY | {"ID": f"r{n}", "Prefix": f"logs{n}/"} for n in range(5)]
    held = {"lifecycle": {"Rules": rules}}
    effect = step_of("buckets", BUCKET | {"lifecycle": {"Rules": rules[:4]}}, held).effect
    assert effect.startswith("lifecycle: removes the rule")
    assert (effect.count("logs"), "logs4/" in effect) == (1, True)

    deny = READ | {"Effect": "Deny"}
    held = {"policy": json.dumps({"Statement": [READ, deny]})}
    effect = step_of("buckets", BUCKET | {"policy": {"Statement": [READ]}}, held).effect
    assert effect.endswith(f"policy: removes the statement {json.dumps(deny, sort_keys=True)}")

"""Exports of `ceph nfs export apply` are shown as they are, and a change touches one field."""

from __future__ import annotations

import json
from types import SimpleNamespace

import msgspec
import pytest

from calamari_demo import processes
from calamari_demo.ceph_bootstrap import MGR_MODULES
from cthulhu.storage.nfs import inventory
from cthulhu.storage.nfs.rows import export_rows
from tests.fixtures import nfs
from tests.fixtures.cephx import user_in_ceph
from tests.fixtures.changes import accepted, carried_out
from tests.fixtures.declared import PATH
from tests.fixtures.manager import switch_module
from tests.fixtures.one_field import changes_only
from tests.fixtures.refusals import risk_codes
from tests.fixtures.release import ceph_release

from .foreign_exports import ACCEPTING, ACCESS_RISKS, CUSTOM, NAMED, ONE_RULE, OPEN, ForeignExport

pytestmark = [
    pytest.mark.slow,
    pytest.mark.blocking("ceph20"),
    pytest.mark.rotating("ceph18"),
    pytest.mark.timeout(600),
]

WAYS = ("rest", "command", "spec")
SHAPES = {"one": ONE_RULE, "open": OPEN, "custom": CUSTOM}
NOBODY = {"access_type": "none", "clients": [ONE_RULE["clients"][0] | {"addresses": []}]}
OF_CEPH_18 = """EXPORT {
    FSAL { name = "CEPH"; user_id = "nfs.share.90"; filesystem = "shared"; secret_access_key = "%s"; }
    export_id = 90; path = "/volumes"; pseudo = "/old"; access_type = "RW"; squash = "none";
    attr_expiration_time = 0; security_label = true; protocols = 4; transports = "TCP";
}
"""


def switch(calamari, verb, module):
    """The manager restarts, and then reads the exports from their objects."""
    switch_module(calamari.cluster, verb, module)


def store_old_export(calamari):
    calamari.ceph("fs", "subvolumegroup", "create", "shared", "old")
    caps = ("mon", "allow r", "mds", "allow rw path=/volumes")
    key = calamari.ceph("auth", "get-or-create-key", "client.nfs.share.90", *caps).strip()
    place = ["-c", calamari.cluster.conf, "--pool", nfs.POOL, "--namespace", nfs.CLUSTER]
    processes.run(["rados", *place, "put", "export-90", "-"], stdin=OF_CEPH_18 % key)


@pytest.fixture(scope="module", autouse=True)
def _exports(calamari, cephfs):
    with nfs.nfs_cluster(calamari):
        # The demo's manager has only a few modules, and finds this one when it restarts
        link = calamari.cluster.directory / "mgr_modules/test_orchestrator"
        link.unlink(missing_ok=True)
        link.symlink_to(MGR_MODULES / link.name)
        switch(calamari, "disable", "nfs")
        switch(calamari, "enable", "nfs")
        for way in WAYS:
            for shape, rules in SHAPES.items():
                ForeignExport(calamari, f"/{way}-{shape}").apply(rules)
        ForeignExport(calamari, "/shown").apply(CUSTOM, sectype=["krb5", "sys"])
        ForeignExport(calamari, "/nobody").apply(NOBODY, sectype=None)
        store_old_export(calamari)
        switch(calamari, "enable", "test_orchestrator")
        yield
        switch(calamari, "disable", "test_orchestrator")
        link.unlink()


def spec_of(pseudo, **fields):
    entry = {"nfs_cluster": nfs.CLUSTER, "pseudo_path": pseudo, "filesystem": "shared"}
    return {"nfs_exports": [entry | fields]}


def writable(row):
    return {name: row[name] for name in ("read_only", "squash", "clients")}


def test_rules_and_kerberos_are_shown_as_they_are(calamari):
    row = ForeignExport(calamari, "/shown").row()
    assert row["rules"] == [
        {"clients": ["192.0.2.0/24"], "access": "rw", "squash": "none"},
        {"clients": ["198.51.100.9"], "access": "none", "squash": "all"},
        {"clients": ["*"], "access": "ro", "squash": "all"},
    ]
    assert (row["security"], row["public"]) == (["krb5", "sys"], True)
    row = ForeignExport(calamari, "/rest-open").row()
    assert (row["security"], row["public"]) == (["krb5p"], False)
    (line,) = (it for it in calamari.server.ctl("nfs", "list").stdout.split("\n") if "/shown" in it)
    assert "192.0.2.0/24(rw,squash=none) 198.51.100.9(none,squash=all) *(ro,squash=all)" in line
    assert line.endswith("public,krb5,sys")


def test_the_checkup_finds_the_exports_that_everybody_may_mount(calamari):
    def severities():
        found = calamari.findings("open_export")
        rows = calamari.admin.rows(calamari.cluster_path("nfs_export"))
        return {it["pseudo_path"]: found[it["id"]]["severity"] for it in rows if it["id"] in found}

    # /old may be changed as root. The other open ones need Kerberos
    calamari.wait_for(lambda: severities() == {"/shown": "WARNING", "/old": "ERROR"}, 90, 2)


def test_our_own_output_is_valid_input_and_changes_nothing(calamari, declared):
    for name in ("/nobody", *(f"/rest-{shape}" for shape in SHAPES)):
        export = ForeignExport(calamari, name)
        row = export.row()
        assert export.patch(**writable(row)).status_code == 304
        assert export.patch(**writable(row), custom_rules=row["custom_rules"]).status_code == 304
        assert declared.plan(spec_of(name, **writable(row)))["plan"] == []
    reply = calamari.admin.post(f"{PATH}/adopt", {"fsid": calamari.fsid, "storage": True})
    assert (reply.status_code, reply.json().get("plan")) == (201, []), reply.text
    assert NAMED in [
        it.get("clients") for it in declared.row()["document"]["storage"]["nfs_exports"]
    ]


@pytest.mark.parametrize("way", WAYS)
def test_a_change_of_one_field_changes_nothing_else(calamari, way, declared):
    for shape, field, value, place in (
        ("one", "read_only", True, "clients.0.access_type"),
        ("one", "squash", "root", "clients.0.squash"),
        ("one", "clients", [*NAMED, "203.0.113.1"], "clients.0.addresses.4"),
        ("open", "read_only", True, "access_type"),
        ("custom", "squash", "root", "clients.0.squash"),
    ):
        export = ForeignExport(calamari, f"/{way}-{shape}")
        with changes_only(export.dump, place):
            if way == "rest":
                carried_out(calamari, export.patch(**{field: value}, accept_risks=ACCESS_RISKS))
            elif way == "spec":
                declared.apply(spec_of(export.pseudo, **writable(export.row()) | {field: value}))
            else:
                text = ",".join(value) if field == "clients" else value
                option = "--read-only" if field == "read_only" else f"--{field}={text}"
                calamari.server.ctl("nfs", "update", export.row()["id"], option, *ACCEPTING)
        assert export.row()[field] == value


def test_the_export_of_a_bucket_keeps_its_other_fields_too(calamari, radosgw):
    radosgw.admin("user", "create", "--uid=exporter", "--display-name=Exporter")
    fsal = {"name": "RGW", "user_id": "exporter"}
    export = ForeignExport(calamari, "/buckets").apply(CUSTOM, fsal=fsal)
    with changes_only(export.dump, "clients.0.access_type"):
        carried_out(calamari, export.patch(read_only=True, accept_risks=["in_use"]))


def test_an_export_that_admits_nobody_is_opened_only_on_purpose(calamari):
    export = ForeignExport(calamari, "/nobody")
    assert (export.row()["custom_rules"], export.row()["public"]) == (True, False)
    with changes_only(export.dump):
        for body in ({"squash": "root"}, {"clients": ["192.0.2.1"]}, {"custom_rules": False}):
            assert export.patch(**body).status_code == 409
    (risk,) = export.patch(**writable(export.row()), custom_rules=False).json()["risks"]
    assert risk["accept"] == ["wider_access:export share:/nobody to everybody ro squash all"]
    words = ("--replace-rules", "--clients=all", "--squash=all", "--read-only")
    calamari.server.ctl("nfs", "update", export.row()["id"], *words, *ACCEPTING)
    assert (export.row()["custom_rules"], export.row()["public"]) == (False, True)


def test_a_spec_closes_an_export_that_has_custom_rules(calamari, declared):
    export = ForeignExport(calamari, "/drifted").apply(CUSTOM, sectype=None)
    fields = {"clients": ["192.0.2.0/24"], "read_only": False, "squash": "none"}
    assert risk_codes(export.patch(**fields)) == {"in_use"}
    (step,) = declared.plan(spec_of("/drifted", **fields))["plan"]
    assert step["risks"] == ["in_use"]
    declared.apply(spec_of("/drifted", **fields))
    assert [rule["access"] for rule in export.row()["rules"]] == ["rw", "none"]
    (step,) = declared.plan(spec_of("/drifted", clients=[]))["plan"]
    assert (step["risks"], step["opens_to"]) == (["wider_access"], ["everybody"])


def test_rules_that_changed_after_the_plan_are_not_replaced(calamari, load_agent):
    export = ForeignExport(calamari, "/raced").apply(CUSTOM)
    row = export.row()
    change = {
        "export": {name: row[name] for name in ("nfs_cluster", "pseudo_path", "filesystem")},
        "before": writable(row) | {"custom": True, "rules": row["rules"][::2]},
        "access": writable(row) | {"custom": False},
    }
    with changes_only(export.dump):
        done = load_agent().rados_commands(calamari.fsid, "ceph", [["calamari nfs update", change]])
    assert "changed after this request was made" in done["error_status"]


def test_an_export_from_before_an_upgrade_is_narrowed_and_deleted(calamari):
    export, is_upgraded = ForeignExport(calamari, "/old"), ceph_release() >= 19
    if is_upgraded:
        argv = ["ceph", "-c", calamari.cluster.conf, "nfs", "export", "apply", "share", "-i", "-"]
        assert processes.run(argv, stdin=json.dumps(export.dump()), check=False).returncode
        refused = calamari.wait_for_request(
            accepted(calamari.admin.request("DELETE", export.path, {"accept_risks": ["in_use"]}))
        )
        assert "from before Ceph 19: /old" in refused["error_message"]
    demanded = ("fsal.cmount_path", "fsal.user_id") if is_upgraded else ()
    with changes_only(export.dump, "access_type", *demanded):
        carried_out(calamari, export.patch(read_only=True, accept_risks=["in_use"]))
    user = user_in_ceph(calamari.cluster, f"client.{export.dump()['fsal']['user_id']}")
    assert user["caps"]["mds"] == "allow rw path=/volumes"
    carried_out(
        calamari, calamari.admin.request("DELETE", export.path, {"accept_risks": ["in_use"]})
    )


@pytest.mark.parametrize("mode", [None, "keepalive_only", "enable_haproxy_protocol"])
def test_an_ingress_that_hides_clients_is_recognized(calamari, load_agent, mode):
    """Ceph's test_orchestrator stands for cephadm, and no HAProxy runs. The server asks for
    services only where cephadm has deployed daemons, so this gives it the agent's answer."""
    if mode and ceph_release() < 18:
        pytest.skip("Ceph 16 has only one kind of ingress")
    address = {"virtual_ip": "192.0.2.100/24"}
    spec = address | {"backend_service": "nfs.share", "frontend_port": 2049, "monitor_port": 9049}
    ingress = {"spec": spec | ({mode: True} if mode else {}), "status": address}
    daemon = {"daemon_type": "nfs", "daemon_id": "share.a", "service_name": "nfs.share"}
    data = {
        "inventory": [{"name": "n1", "devices": []}],
        "daemons": [daemon | {"hostname": "n1", "ip": "192.0.2.1", "ports": [12049], "status": 1}],
        "services": [
            {"service_type": "nfs", "service_id": "share"},
            {"service_type": "ingress", "service_id": "nfs.share", **ingress},
        ],
    }
    argv = ["ceph", "-c", calamari.cluster.conf, "test_orchestrator", "load_data", "-i", "-"]
    processes.run(argv, stdin=json.dumps(data))
    calamari.ceph("orch", "set", "backend", "test_orchestrator")
    try:
        commands = [["calamari nfs ls", {"services": True}]]
        (answer,) = load_agent().rados_commands(calamari.fsid, "ceph", commands)["results"]
    finally:
        calamari.ceph("orch", "set", "backend", "")
    known = msgspec.convert(answer, inventory.NfsInventory)
    view = SimpleNamespace(endpoints=lambda kind: [], release=None)
    (row,) = (it for it in export_rows(view, known) if it.pseudo_path == "/rest-open")
    assert "192.0.2.100:" in row.mount
    assert row.behind_proxy == (not mode)
    assert known.is_behind_proxy("share") == (not mode)

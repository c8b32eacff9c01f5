"""The NFS exports of a spec that 2.5.0 has stored stay as they are."""

from __future__ import annotations

import json
import os
import subprocess
import sys

import pytest

from cthulhu.base.clock import now
from cthulhu.declared.document import Document
from cthulhu.declared.storage import present_values
from cthulhu.declared.storage.kinds import KINDS, Found
from cthulhu.declared.storage.survey import Difference
from cthulhu.persistence import orchestrator as table
from cthulhu.persistence.orchestrator import Declaration
from tests.fixtures.orchestrator.model import FSID
from tests.fixtures.service.fake_hosts import wait_for
from tests.fixtures.service.world import config

pytestmark = pytest.mark.thorough
PROGRAM = """
import json, sys, django
django.setup()
from django.core.management import call_command
from django.db import connection
from django.db.migrations.executor import MigrationExecutor
from django.utils.timezone import now
from cthulhu.persistence import orchestrator

apps = MigrationExecutor(connection).migrate([("cthulhu", "0032_pool_quota_rules")]).apps
fsid, documents, plan = json.load(sys.stdin)
apps.get_model("cthulhu", "WantedClusterRecord").objects.create(
    fsid=fsid, mons_made=1, noted={"document": "2"})
for version, document in enumerate(documents, 1):
    apps.get_model("cthulhu", "DeclarationRecord").objects.create(
        name="lab", version=version, fsid=fsid, document=json.dumps(document), plan=plan,
        changed_at=now(), changed_by="ada")
call_command("migrate", "cthulhu", verbosity=0)
rows = [(row.document, row.plan) for row in orchestrator.load(orchestrator.Declaration)]
print(json.dumps([rows, orchestrator.load(orchestrator.DesiredCluster)[0].annotations]))
"""
NET = ["10.0.0.0/24"]
PLAN = [
    {"headline": "Create an OSD on n1:/dev/sdb", "risks": ["formats_disk"]},
    {"headline": "Change", "storage": "x", "risks": ["opens_access", "interrupts_service"]},
    {"headline": "Of an earlier release"},
]


def export(name, **more):
    return {"nfs_cluster": "share", "pseudo_path": f"/{name}", "subvolume": "home/a", **more}


def spec(*exports):
    return {"name": "lab", "fsid": FSID, "external": True, "Storage": {"NFS-exports": exports}}


def found(clients, squash, custom_rules=False):
    held = {"clients": clients, "squash": squash, "custom_rules": custom_rules}
    return Found("1", held | {"read_only": False, "subvolume": "home/_nogroup/a"})


def access(document):
    entries = Document(json.loads(document), stored=True).storage.values()
    return [(it.settings.get("clients"), it.settings.get("squash")) for it in entries]


@pytest.fixture(scope="module")
def migrated(tmp_path_factory):
    documents = [
        spec(export("open"), export("narrowed")),
        spec(
            export("narrowed", Squash=None),
            export("open", clients=[]),
            export("given", clients=NET, squash="all"),
            export("custom"),
            export("missing", clients=NET),
        ),
    ]
    settings = {
        "CALAMARI_CONFIG": str(config(tmp_path_factory.mktemp("server")).path),
        "DJANGO_SETTINGS_MODULE": "calamari_web.settings",
    }
    given = json.dumps([FSID, documents, PLAN]).encode()
    command = [sys.executable, "-c", PROGRAM]
    return json.loads(subprocess.check_output(command, input=given, env=os.environ | settings))


def test_each_version_gets_the_former_defaults_and_the_codes_of_the_api(migrated):
    ((first, plan), (second, _)), annotations = migrated
    everybody = ["*"], "none"
    assert access(first) == [everybody, everybody]
    assert access(second) == [everybody, everybody, (NET, "all"), everybody, (NET, "none")]
    codes = [step.get("risks") for step in plan]
    assert codes == [["formats_disks"], ["wider_access", "in_use"], None]
    assert annotations["document"] == "2"


def test_an_export_that_was_narrowed_by_hand_is_not_opened_and_gets_its_values(migrated):
    stored, annotations = migrated
    rows = [
        Declaration("lab", version, FSID, document, plan, now(), "ada")
        for version, (document, plan) in enumerate(stored, 1)
    ]

    exports = {
        "share:/open": found([], "none"),
        "share:/narrowed": found(NET, "root"),
        "share:/given": found([], "none"),
        "share:/custom": found(NET, "root", custom_rules=True),
    }
    narrowed = Document(json.loads(rows[1].document)).storage["NFS export share:/narrowed"]
    repair = Difference(narrowed, exports["share:/narrowed"])
    assert {risk.code for risk in repair.risks_of_repair()} == {"wider_access"}

    assumed = annotations[present_values.ANNOTATION]
    first, second = (access(it.document) for it in present_values.corrected(rows, assumed, exports))
    assert first == [(["*"], "none"), (NET, "root")]
    assert second == [(NET, "root"), (["*"], "none"), (NET, "all"), (None, None), (NET, "none")]


def test_the_server_stores_those_values_when_it_starts(migrated, there, monkeypatch):
    """The scripted hosts have no NFS, so a mock tells the exports."""
    stored, annotations = migrated
    exports = {"share:/narrowed": found(NET, "root")}
    monkeypatch.setattr(type(KINDS["NFS export"]), "read", lambda *_: exports)
    registry, store = there.manager.declared, there.manager.store
    for version, (document, plan) in enumerate(stored, 1):
        store.run(table.save, Declaration("lab", version, FSID, document, plan, now(), "ada"))
    there.service.write("PATCH", f"work_pause/{FSID}", paused=True)
    cluster = registry.engine.cluster(FSID)
    cluster.annotations |= annotations
    registry.restore()
    registry.start()
    wait_for(lambda: present_values.ANNOTATION not in cluster.annotations)
    first, second = (access(row.document) for row in store.run(table.load, Declaration))
    assert first[1] == second[0] == (NET, "root")
    row = there.service.get("cluster_spec/lab")
    assert (row["version"], NET[0] in row["text"].partition("/open")[0]) == (2, True)

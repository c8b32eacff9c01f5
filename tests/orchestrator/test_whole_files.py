"""A file of specs is applied whole or not at all, and a second time changes nothing."""

from __future__ import annotations

from copy import deepcopy

import pytest
import yaml
from django.db import DatabaseError

from cthulhu.errors import CalamariError
from cthulhu.mgr.calls import Calls
from cthulhu.orchestrator.interface import OrchestratorError
from cthulhu.persistence import orchestrator as table
from cthulhu.requests.factory import input_of
from cthulhu.resource import Caller
from cthulhu.resources import service_file, service_plan
from tests.fixtures.orchestrator.model import FSID, ModelHost

pytestmark = pytest.mark.thorough

EXPORT = """
{service_type: alertmanager, service_name: alertmanager, placement: {count: 1}}
---
{service_type: crash, service_name: crash, placement: {host_pattern: '*'}}
---
{service_type: mon, service_id: mon, service_name: mon, placement: {count: 5}}
---
service_type: osd
service_name: osd
unmanaged: true
spec: {filter_logic: AND, objectstore: bluestore}
---
service_type: rgw
service_id: s3
service_name: rgw.s3
placement: {count_per_host: 2, host_pattern: {pattern: 'n[12]', pattern_type: regex}}
spec: {rgw_exit_timeout_secs: 120, rgw_frontend_port: 8000}
"""
FOREIGN = [
    {"service_type": "ceph-exporter", "spec": {"prio_limit": 5, "stats_period": 5}},
    {"service_type": "grafana", "spec": {"anonymous_access": True, "protocol": "https"}},
    {"service_type": "container", "service_id": "a", "spec": {"image": "b"}},
]
MGR = {"service_type": "mgr", "placement": {"label": "x"}}


def host(name, **more):
    return {"service_type": "host", "hostname": name, **more}


@pytest.fixture(autouse=True)
def without_steps(there):
    there.manager.orchestrator.reconciler(FSID).stop()
    there.say(there.model.hosts.setdefault("n4", ModelHost("n4", 4)))


def ctl(there, specs, command="apply"):
    text = specs if isinstance(specs, str) else yaml.safe_dump_all(specs)
    resource = (service_file if command == "apply" else service_plan).RESOURCE
    given = input_of(resource.name, "POST", "", {"text": text})
    rows = resource.create(there.manager, FSID, given, Caller("me")).body
    return [(row.kind, row.name, row.outcome) for row in rows] if command == "apply" else rows


def ceph_orch(there, specs, command="apply"):
    calls = Calls(there.orchestrator, there.manager.store, there.manager.eventer)
    return calls.answer(command, {"specs" if command == "apply" else "spec": specs})


def state(there):
    """In the database, and in memory."""
    engine, kinds = there.manager.orchestrator, (table.DesiredHost, table.DesiredService)
    rows = [there.manager.store.run(table.load, kind) for kind in kinds]
    return deepcopy([rows, engine.hosts.all(), [each.service for each in engine.services(FSID)]])


def test_an_export_of_cephadm_applies_as_it_is(there):
    names = ["alertmanager", "crash", "mon", "osd", "rgw.s3"]
    for outcome in ("added", "unchanged"):
        told = {name: result for _, name, result in ctl(there, EXPORT)}
        assert told == dict.fromkeys(names, outcome) | {"osd": "skipped"}


@pytest.mark.parametrize("apply", [ctl, ceph_orch])
def test_all_types_that_cannot_be_run_are_named_at_once(there, apply):
    before = state(there)
    with pytest.raises(CalamariError, match="cannot run 'ceph-exporter', 'container', 'grafana'"):
        apply(there, [host("n4"), {"service_type": "crash"}, *FOREIGN])
    assert state(there) == before


@pytest.mark.parametrize("apply", [ctl, ceph_orch])
def test_a_refused_maintenance_leaves_the_hosts_before_it_as_they_were(there, apply):
    before = state(there)
    away = [host(name, status="maintenance") for name in ("n3", "n4", "n1")]
    with pytest.raises((CalamariError, OrchestratorError), match="quorum"):
        apply(there, [host("n2", labels=["x"]), *away, MGR])
    assert state(there) == before
    apply(there, away[:2])
    assert there.manager.orchestrator.snapshot(FSID).in_maintenance == {"n3", "n4"}


def test_a_failure_of_the_database_stores_no_part(there, monkeypatch):
    before, save = state(there), table.save

    def fail_at_services(row):
        if isinstance(row, table.DesiredService):
            raise DatabaseError("disk full")
        save(row)

    monkeypatch.setattr(table, "save", fail_at_services)
    with pytest.raises(DatabaseError):
        ctl(there, [host("n4", labels=["x"]), MGR])
    assert state(there) == before


def test_the_same_file_again_changes_nothing(there):
    twice = [{"service_type": "crash", "count": count} for count in (1, 2)]
    specs = [host("n4.demo", labels=["x"]), host("n4", location={"rack": "a"}), MGR, *twice]
    assert [outcome for *_, outcome in ctl(there, specs)] == ["added"] * 3
    before = state(there)
    assert [outcome for *_, outcome in ctl(there, specs)] == ["unchanged"] * 3
    assert state(there) == before


def test_labels_of_the_same_file_count_for_the_check_and_the_dry_run(there):
    with pytest.raises(CalamariError, match="No host matches `label:x`"):
        ctl(there, [MGR], "plan")
    (plan,) = ctl(there, [host("n4", labels=["x"]), MGR], "plan")
    assert ([each.host for each in plan.adds], plan.removes[0].daemon) == (["n4"], "mgr.n1")


def test_a_dry_run_shows_what_labels_do_to_other_services(there):
    ctl(there, [host("n1", labels=["x"]), MGR])
    (plan,) = ctl(there, [host("n1", labels=[])], "plan")
    assert (plan.service, plan.removes) == ("mgr", [])
    ctl(there, [host("n1", labels=[])])
    assert ctl(there, [MGR]) == [("service", "mgr", "unchanged")]
    row, notes = ceph_orch(there, [MGR], "plan")
    assert row["remove"] == []
    assert "mgr.n1 stays" in notes["warning"]

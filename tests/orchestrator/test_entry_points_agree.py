"""REST, `ceph orch` and calamari-ctl get the same input, and the outcome is the same.

Each goes through its own front end to one real Manager. The hosts are fakes (`fake_hosts.py`).
"""

from __future__ import annotations

import shlex
from collections.abc import Callable
from dataclasses import dataclass
from typing import Any

import gevent
import gevent.socket
import pytest
import yaml
from django.db import DatabaseError

from calamari_ctl import main as ctl
from calamari_rest import remote
from calamari_rest.auth_cache import auth_cache
from calamari_rest.roles import Role
from calamari_rest.stream import StreamHub
from cthulhu.errors import CalamariError
from cthulhu.mgr.calls import Calls
from cthulhu.orchestrator.interface import OrchestratorError
from cthulhu.persistence.audit import AuditRecord
from cthulhu.rpc_server.server import RpcServer
from tests.fixtures.orchestrator.model import FSID
from tests.fixtures.service.fake_hosts import wait_for
from tests.fixtures.service.world import service
from tests.fixtures.web.in_process import client_of

pytestmark = pytest.mark.thorough

CLUSTER = f"cluster/{FSID}"
MDS = {"service_type": "mds", "service_id": "fs", "placement": {"count": 3}}
MISSPELT = {"service_type": "rgw", "service_id": "web", "placement": {"hosts": ["n9"]}}
N2 = {"service_type": "host", "hostname": "n2"}


class Refused(Exception):
    pass


class Rest:
    source = "api"

    def __init__(self) -> None:
        self._client = client_of(Role.READ_WRITE)

    def call(self, method, path, body=None):
        send = getattr(self._client, method.lower())
        reply = send(f"/api/v2/{path}", body, content_type="application/json")
        assert reply.status_code < 500, reply.content
        if reply.status_code >= 400:
            raise Refused(reply.json()["detail"])
        return reply.json() if reply.content else None

    def services(self):
        return {row["id"]: row["running"] for row in self.call("GET", f"{CLUSTER}/service")}

    def daemons(self):
        return {row["id"]: row["state"] for row in self.call("GET", f"{CLUSTER}/daemon")}


class CephOrch:
    """As the mgr module calls it."""

    source = "ceph orch"

    def __init__(self, there) -> None:
        self._calls = Calls(there.orchestrator, there.manager.store, there.manager.eventer)

    def call(self, name, given):
        try:
            return self._calls.answer(name, given)
        except (OrchestratorError, CalamariError) as error:
            raise Refused(str(error)) from error

    def services(self):
        rows = self.call("describe_service", {})
        return {row["service_name"]: row["status"]["running"] for row in rows}

    def daemons(self):
        rows = self.call("list_daemons", {})
        return {f"{row['daemon_type']}.{row['daemon_id']}": row["status_desc"] for row in rows}


class Ctl:
    source = "calamari-ctl"

    def __init__(self, capsys, file) -> None:
        self._capsys, self._file = capsys, file

    def call(self, line, *specs):
        self._file.write_text(yaml.safe_dump_all(specs))
        status = ctl.main(["--devmode", *shlex.split(line.format(file=self._file))])
        printed = self._capsys.readouterr()
        if status:
            raise Refused(printed.err)
        return [line.split() for line in printed.out.splitlines()[1:]]

    def services(self):
        return {row[0]: int(row[1].partition("/")[0]) for row in self.call("service list")}

    def daemons(self):
        return {row[0]: row[2] for row in self.call("daemon list")}


@pytest.fixture
def entries(there, settings, monkeypatch, capsys, tmp_path):
    """With osd.0 on n2:/dev/sdb, and a monitor on the unmanaged host `old`."""
    config = there.manager.config
    # The clients share the thread with the server
    monkeypatch.setattr("cthulhu.rpc.client.socket", gevent.socket)
    monkeypatch.setattr("time.sleep", gevent.sleep)
    monkeypatch.setattr(StreamHub, "start", lambda hub: None)
    monkeypatch.setenv("CALAMARI_CONFIG", str(tmp_path / "calamari.conf"))
    settings.CALAMARI_RPC_SOCKET = config.rpc_socket
    settings.CALAMARI_AUTH_STAMP = tmp_path / "auth-changed"
    settings.PASSWORD_HASHERS = ["django.contrib.auth.hashers.MD5PasswordHasher"]
    settings.WHITENOISE_ROOT, settings.WHITENOISE_USE_FINDERS = None, False
    auth_cache.clear()
    remote.rpc.cache_clear()
    there.service.write("POST", "disk/n2:sdb/command/make_osd", FSID)
    wait_for(lambda: 0 in there.model.osds and not there.manager.requests.under_way(FSID))
    there.service.server_says("old.demo", service("mon", "old"))
    server = RpcServer(config, there.manager)
    server.start()
    yield {"rest": Rest(), "orch": CephOrch(there), "ctl": Ctl(capsys, tmp_path / "specs.yaml")}
    server.stop()
    remote.rpc.cache_clear()


def lose_contact(there, name="n2"):
    there.lose_contact(name)


def stored(there):
    """The desired state, and what has been asked of hosts."""
    snapshot = there.manager.orchestrator.snapshot(FSID)
    return {
        "services": [each.name for each in snapshot.services],
        "labels": list(snapshot.hosts["n2"].desired.labels),
        "location": dict(snapshot.hosts["n2"].desired.location),
        "removals": [each.osd_id for each in snapshot.removals],
        "requests": len(there.service.get("request")),
    }


@dataclass
class Case:
    """`rest` is None where the API has no such call: it takes one object at a time."""

    rest: tuple[Any, ...] | None
    orch: tuple[Any, ...]
    ctl: tuple[Any, ...]
    outcome: str | dict[str, Any]
    """Part of the refusal, after which nothing has changed; or what `stored` shows then."""
    before: Callable[[Any], None] = lambda _: None
    audited: bool = True


def apply(rest, specs, outcome):
    return Case(rest, ("apply", {"specs": specs}), ("service apply -f {file}", *specs), outcome)


def zap(disk, outcome, **more):
    return Case(
        ("POST", f"{CLUSTER}/disk/n2:{disk}/zap", {}),
        ("zap_device", {"host": "n2", "path": f"/dev/{disk}"}),
        (f"disk zap n2 /dev/{disk}",),
        outcome,
        **more,
    )


def label(text, outcome):
    return Case(
        ("PATCH", "host/n2", {"labels": ["all", text]}),
        ("add_host_label", {"host": "n2", "label": text}),
        (f"host label n2 {shlex.quote(text)}",),
        outcome,
    )


def stop(daemon, outcome, **more):
    return Case(
        ("POST", f"{CLUSTER}/daemon/{daemon}/stop", {}),
        ("daemon_action", {"action": "stop", "daemon_name": daemon}),
        (f"daemon stop {daemon}",),
        outcome,
        **more,
    )


CASES = {
    "zap the disk of an OSD in the map": zap("sdb", "holds osd.0"),
    "zap on a host out of contact": zap("sdc", "does not report", before=lose_contact),
    "a service": apply(
        ("POST", f"{CLUSTER}/service", {"spec": MDS}), [MDS], {"services": ["mds.fs"]}
    ),
    "a service on a misspelt host": apply(
        ("POST", f"{CLUSTER}/service", {"spec": MISSPELT}), [MISSPELT], "n9 is not a host"
    ),
    "a second service that is invalid": apply(None, [MDS, MISSPELT], "n9 is not a host"),
    "an invalid service after a host": apply(
        None, [{**N2, "labels": ["x"]}, MISSPELT], "n9 is not a host"
    ),
    "a second host that is unknown": apply(
        None, [{**N2, "labels": ["x"]}, {**N2, "hostname": "n9"}], "No host called n9"
    ),
    "a dry run with a misspelt host": Case(
        ("POST", f"{CLUSTER}/service_plan", {"specs": [MDS, MISSPELT]}),
        ("plan", {"spec": [MDS, MISSPELT]}),
        ("service apply --dry-run -f {file}", MDS, MISSPELT),
        "n9 is not a host",
        audited=False,
    ),
    "a host without labels": apply(
        ("PATCH", "host/n2", {"location": {"rack": "r1"}}),
        [{**N2, "location": {"rack": "r1"}}],
        {"labels": ["all"], "location": {"rack": "r1"}},
    ),
    "a location that CRUSH cannot name": apply(
        ("PATCH", "host/n2", {"location": {"rack": "r 1"}}),
        [{**N2, "location": {"rack": "r 1"}}],
        "not a valid CRUSH name",
    ),
    "a label with a space and a slash": label("two words/x", {"labels": ["all", "two words/x"]}),
    "a label with a line break": label("a\nb", "not a valid label"),
    "stop the only monitor": stop("mon.a", "mon.a"),
    "stop a daemon of an unmanaged host": stop("mon.old", "old is not managed"),
    "stop a daemon out of contact": stop("osd.0", "does not report", before=lose_contact),
    "remove an OSD": Case(
        ("POST", f"{CLUSTER}/osd_removal", {"osd": 0}),
        ("remove_osds", {"osd_ids": ["0"]}),
        ("osd remove 0",),
        {"removals": [0]},
    ),
    "remove an OSD and one that does not exist": Case(
        None, ("remove_osds", {"osd_ids": ["0", "7"]}), ("osd remove 0 7",), "There is no osd.7"
    ),
}
ENTRIES = ("rest", "orch", "ctl")


@pytest.mark.parametrize(
    ("name", "way"), [(name, way) for name in CASES for way in ENTRIES if getattr(CASES[name], way)]
)
def test_a_change_has_the_same_outcome_and_is_audited(there, entries, name, way):
    case, entry = CASES[name], entries[way]
    there.manager.orchestrator.reconciler(FSID).stop()
    case.before(there)
    before = stored(there)
    if isinstance(case.outcome, str):
        with pytest.raises(Refused, match=case.outcome):
            entry.call(*getattr(case, way))
        assert stored(there) == before
    else:
        entry.call(*getattr(case, way))
        assert stored(there) == before | case.outcome
    if case.audited:
        there.manager.store.run(lambda: None)
        (row,) = AuditRecord.objects.all()
        assert (row.source, row.status in (0, 200, 201)) == (
            entry.source,
            isinstance(case.outcome, dict),
        )


def test_lists_have_unmanaged_daemons_and_count_none_that_is_out_of_contact(there, entries):
    entries["rest"].call("POST", f"{CLUSTER}/service", {"spec": MDS})
    wait_for(lambda: entries["rest"].services()["mds.fs"] == 3)
    there.manager.orchestrator.reconciler(FSID).stop()
    lose_contact(there, "n3")
    for entry in entries.values():
        assert entry.services().items() >= {"mds.fs": 2, "mon": 2}.items()
        assert entry.daemons() == entries["orch"].daemons()
        assert (entry.daemons()["mon.old"], entry.daemons()["mds.fs.n3"]) == ("running", "unknown")
    assert entries["rest"].call("GET", f"{CLUSTER}/daemon/mon.old")["commands"] == []


def test_a_file_that_spells_out_empty_labels_removes_them(there, entries):
    entries["ctl"].call("service apply -f {file}", {**N2, "labels": []})
    assert stored(there)["labels"] == []


def test_ceph_orch_is_audited_without_secrets_and_not_for_a_dry_run(there, entries):
    entries["orch"].call("apply", {"specs": [{**MDS, "preview_only": True}]})
    secret = {**MDS, "config": {"mds_password": "hunter2"}}
    entries["orch"].call("apply", {"specs": [secret]})
    (row,) = AuditRecord.objects.all()
    assert (row.method, row.path) == ("ORCH", f"{FSID}/apply")
    assert "mds_password" in row.body
    assert "hunter2" not in row.body


def test_ceph_orch_changes_nothing_while_the_audit_trail_cannot_be_written(
    there, entries, monkeypatch
):
    def broken(*_, **__):
        raise DatabaseError("disk full")

    monkeypatch.setattr(AuditRecord, "save", broken)
    with pytest.raises(Refused, match="audit trail"):
        entries["orch"].call("apply", {"specs": [MDS]})
    assert stored(there)["services"] == []

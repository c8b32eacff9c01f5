"""Changes of cephx users: what is refused before a request is made, and with which field."""

from __future__ import annotations

import runpy
from types import SimpleNamespace

import gevent
import pytest

from calamari_agent import cephx as agent
from calamari_api.resources import used_by
from calamari_api.resources.cephx_user import TEMPLATES
from calamari_demo.keyring import new_secret
from cthulhu.base.redaction import redacted
from cthulhu.cluster import dependents, single_flight
from cthulhu.cluster.query_cache import QueryCache
from cthulhu.errors import CalamariError, NoReply
from cthulhu.storage.cephx import sessions, users
from cthulhu.storage.cephx.changes import CephxUserRequestFactory
from cthulhu.storage.cephx.protection import protection_of
from cthulhu.storage.used_by import finders
from tests.fixtures.service.checked_factory import Checked

USER = agent.without_keys({"entity": "client.a", "key": new_secret(), "caps": {"mon": "allow r"}})


class View:
    """Two monitors; `sessions` has those of the hosts that answer."""

    fsid = name = conf_name = "ceph"
    connection = None
    types = ("aes",)
    osd_map = SimpleNamespace(pools=[SimpleNamespace(name=name) for name in ("rbd", "a b", "a,b")])
    mon_map = SimpleNamespace(mons=[SimpleNamespace(name=name) for name in "ab"])
    servers = SimpleNamespace(fqdn_of_service=lambda *key: key[-1], minion_of=lambda fqdn: fqdn)

    def __init__(self, **answering):
        self.sessions, self.asker = answering, self

    def cache(self, name):
        return QueryCache(lambda: 0)

    def object(self, sync_type):
        systems = [SimpleNamespace(mdsmap=SimpleNamespace(fs_name=name)) for name in ("fs", "all")]
        return SimpleNamespace(data=SimpleNamespace(filesystems=systems))

    def ask(self, commands, timeout, resume):
        users = [USER, USER | {"entity": "client.own"}]
        return [
            {"users": users, "own": ["client.own"], "pending_keys": False, "key_types": self.types}
        ]

    def call(self, *arguments, minion_id, **options):
        if minion_id not in self.sessions:
            raise NoReply(minion_id)
        return {"results": [{minion_id: self.sessions[minion_id]}]}


def factory_of(view):
    return Checked("cephx_user", CephxUserRequestFactory(view))


def codes(plan):
    return {risk.code for risk in plan.risks}


def refusal(change, *arguments):
    with pytest.raises(CalamariError) as raised:
        change(*arguments)
    return raised.value.code, raised.value.field


@pytest.mark.parametrize(
    ("body", "field"),
    [
        ({"name": "b", "template": "read_only"}, "name"),
        ({"name": "client.b\nc", "template": "read_only"}, "name"),
        ({"name": "client.rgw.b", "template": "read_only"}, "name"),
        ({}, "template"),
        ({"template": ["rbd"]}, "template"),
        ({"template": "rbd"}, "pool"),
        ({"template": "rbd", "pool": "none"}, "pool"),
        ({"template": "rbd", "pool": "a,b"}, "pool"),
        ({"template": "rbd", "pool": "rbd", "namespace": 'a", allow rwx'}, "namespace"),
        ({"template": "rbd", "pool": "rbd", "namespace": "a*"}, "namespace"),
        ({"template": "rbd", "pool": "rbd", "path": "/a"}, "path"),
        ({"template": "cephfs", "fs": "all"}, "fs"),
        ({"template": "cephfs", "fs": "fs", "path": "/a/.."}, "path"),
        ({"template": "cephfs", "fs": "fs", "path": "/a; allow rw"}, "path"),
        ({"template": "kubernetes_cephfs", "fs": "fs", "subvolume_group": ".."}, "subvolume_group"),
        ({"caps": {}}, "caps"),
        ({"caps": {"rgw": "allow r"}}, "caps"),
        ({"caps": {"mon": "alow r"}}, "caps.mon"),
        ({"caps": {"osd": "allow r, rw"}}, "caps.osd"),
        ({"caps": {"osd": 'allow r pool="a'}}, "caps.osd"),
        ({"caps": {"mds": "profile rbd"}}, "caps.mds"),
        ({"caps": {"mon": f"allow r {new_secret()}"}}, "caps.mon"),
    ],
)
def test_a_bad_name_or_cap_is_refused_with_its_field(body, field):
    create = factory_of(View()).create
    assert refusal(create, {"name": "client.b"} | body) == ("invalid", field)


@pytest.mark.parametrize(
    ("body", "service", "cap"),
    [
        (
            {"template": "rbd_read_only", "pool": "a b", "namespace": "n"},
            "osd",
            'profile rbd-read-only pool="a b" namespace=n',
        ),
        (
            {"template": "openstack_cinder", "pool": "rbd", "images_pool": "a b"},
            "osd",
            'profile rbd pool=rbd, profile rbd-read-only pool="a b"',
        ),
        ({"template": "cephfs", "fs": "fs", "path": "/é"}, "mds", 'allow rw fsname=fs path="/é"'),
        ({"caps": {"mds": "allow rw uid=1 gids=1,2"}}, "mds", "allow rw uid=1 gids=1,2"),
        ({"caps": {"mon": 'allow command "a, b"'}}, "mon", 'allow command "a, b"'),
    ],
)
def test_a_user_gets_the_caps_that_were_asked_for(body, service, cap):
    plan = factory_of(View()).create({"name": "client.b"} | body)
    assert plan.commands[0][1]["caps"][service] == cap


@pytest.mark.parametrize(
    "answering", [{"a": []}, {"a": [], "b": [{"entity": "client.a", "address": "10.0.0.5:0/1"}]}]
)
def test_locking_out_a_user_that_is_or_may_be_in_use_is_a_risk(answering):
    def plans(view):
        factory = factory_of(view)
        yield factory.delete("client.a")
        yield factory.apply("client.a", "rotate", {"immediately": True})
        yield factory.update("client.a", {"caps": {"mon": "allow r fsname=fs"}})

    expected = {"in_use" if "b" in answering else "cannot_check"}
    assert [codes(plan) for plan in plans(View(**answering))] == [expected] * 3
    assert not any(plan.risks for plan in plans(View(a=[], b=[])))


@pytest.mark.parametrize("registered", [{}, {"cephx_user": []}])
def test_a_guard_refuses_while_no_finder_is_registered(monkeypatch, registered):
    monkeypatch.setattr(dependents, "FINDERS", registered)
    view = View(a=[], b=[])
    assert codes(factory_of(view).delete("client.a")) == {"cannot_check"}
    assert dependents.damaged(view, "filesystem", "fs").names() is None


def test_importing_the_finders_registers_none(monkeypatch):
    monkeypatch.setattr(dependents, "FINDERS", {})
    register = runpy.run_path(finders.__file__, run_name=finders.__name__)["register"]
    assert not dependents.FINDERS
    register()
    assert set(dependents.FINDERS) == set(used_by.KINDS)


def test_the_users_of_addresses_leave_out_a_host_that_does_not_answer():
    view = View(a=[{"entity": "client.a", "address": "10.0.0.5:0/1"}])
    assert sessions.users_by_address(view) == {"10.0.0.5:0/1": "client.a"}


def test_a_rotation_causes_no_outage_unless_that_was_asked_for():
    rotate = factory_of(View(a=[], b=[])).apply
    assert refusal(rotate, "client.a", "rotate", {}) == ("conflict", "immediately")


def test_the_removal_of_a_cap_is_not_taken_for_done_while_the_cap_is_there():
    change = {"caps": {"mon": "", "osd": "allow r"}}
    (proof,) = factory_of(View()).update("client.a", change).asks
    assert not proof.holds({"users": [USER | {"caps": USER["caps"] | {"osd": "allow r"}}]})
    assert proof.holds({"users": [USER | {"caps": USER["caps"] | change["caps"]}]})


def test_the_user_of_the_agent_is_protected_under_any_name():
    assert refusal(factory_of(View()).delete, "client.own")[0] == "protected"


def test_server_and_host_protect_the_same_users():
    protected = "admin calamari calamari-host.a bootstrap-osd crash crash.a rgw.a nfs.a iscsi.a"
    protected += " osd-lockbox.1 rbd-mirror.a rbd-mirror-peer cephfs-mirror.a ceph-exporter.a"
    for name in ("osd.1", "mon.", *(f"client.{each}" for each in protected.split())):
        assert protection_of(name)
    for name in ("client.administrator", "client.crashplan", "client.calamari2", "client.cinder"):
        assert not protection_of(name)


def test_a_key_that_a_client_sends_is_not_audited():
    key = new_secret()
    assert key not in str(redacted({"caps": {"mon": key}, "command": f"config set a b {key}"}))


@pytest.mark.parametrize("name", ["nfs-ganesha.share.a", "fs-mirror", "admin-rotator"])
def test_rooks_own_users_are_protected(name):
    assert protection_of(f"client.{name}")


def test_a_plan_names_what_the_user_gains_and_a_pool_that_does_not_exist():
    cap = 'profile rbd pool=rdb, allow r pool="a,b"'
    plan = factory_of(View()).update("client.a", {"caps": {"osd": cap}})
    (risk,) = plan.risks
    assert risk.detail == f"client.a gains osd '{cap}'"
    assert "wider_access:client.a osd profile rbd pool=rdb" in risk.accept
    assert [each.message for each in plan.warnings] == ["There is no pool rdb"]


@pytest.mark.parametrize(
    ("wide", "narrow"),
    [
        ("allow rw pool=a", "allow r pool=a"),
        ("allow r", "allow r pool=a"),
        ("profile rbd", "profile rbd pool=a"),
        ("profile rbd pool=a", "profile rbd-read-only pool=a"),
        ("profile rbd pool=a", "profile rbd pool=a namespace=b"),
        ("allow *", "profile rbd"),
        ("allow r pool=a, allow r pool=b", "allow r pool=b"),
    ],
)
def test_only_wider_caps_are_marked(wide, narrow):
    def opens(before, after):
        given = {"name": "client.a", "caps": {"osd": after}}
        return CephxUserRequestFactory.openings({"caps": {"osd": before}}, given)

    assert opens(narrow, wide)
    assert not opens(wide, narrow)


@pytest.mark.parametrize("template", TEMPLATES)
def test_only_the_template_that_may_command_the_manager_is_a_risk(template):
    values = {"fs": "fs", "path": "/a", "subvolume_group": "csi"}
    for fields in (TEMPLATES[template][:1], TEMPLATES[template]):
        body = {name: values.get(name, "rbd") for name in fields} | {"template": template}
        plan = factory_of(View()).create({"name": "client.b"} | body)
        expected = [["wider_access:client.b mgr allow rw"]] * (template == "kubernetes_cephfs")
        assert [risk.accept for risk in plan.risks] == expected


@pytest.mark.parametrize(
    ("service", "limited", "unlimited"),
    [
        ("mon", "allow r fsname=a", "allow *"),
        ("mon", "allow r network 10.0.0.0/8", "allow rx"),
        ("mon", "allow profile rbd", "profile bootstrap-osd"),
        ("mon", "profile rbd", "profile rbd-mirror"),
        ("mon", 'allow command "osd blocklist"', 'allow command "auth get"'),
        ("mon", "allow service osd r", "allow service config-key r"),
        ("mgr", "profile rbd pool=a", "profile rbd"),
        ("osd", "allow * pool = all", "allow r"),
        ("osd", "allow rw namespace=a", "allow rw namespace=*"),
        ("osd", "allow rw pool a", "allow rw pool=a, allow r"),
        ("osd", "allow rw tag cephfs data=allies", "allow rw tag cephfs data=all"),
        ("osd", "allow rw tag cephfs *=a", "allow rwx tag rgw *=*"),
        ("osd", "allow class-read object_prefix rbd_children", "allow r object_prefix rbd_data"),
        ("mds", "allow r, allow rw path=/a", "allow rw path=/"),
        ("mds", "allow rwps fsname=a", "allow * fsname=a"),
        ("mds", "allow r", "allow"),
    ],
)
def test_a_new_key_is_a_risk_only_beyond_what_it_names(service, limited, unlimited):
    def create(cap):
        return factory_of(View()).create({"name": "client.b", "caps": {service: cap}})

    assert (codes(create(limited)), codes(create(unlimited))) == (set(), {"wider_access"})


@pytest.mark.parametrize(
    ("allowed", "body", "chosen", "is_remarked"),
    [
        (["aes", "aes256k"], {"template": "proxmox", "pool": "rbd"}, "aes", False),
        (["aes", "aes256k"], {"template": "cephfs", "fs": "fs"}, "aes", False),
        (["aes", "aes256k"], {"template": "read_only"}, None, False),
        (
            ["aes", "aes256k"],
            {"template": "cephfs", "fs": "fs", "key_type": "aes256k"},
            "aes256k",
            True,
        ),
        (["aes256k"], {"template": "cephfs", "fs": "fs"}, None, True),
    ],
)
def test_a_template_gets_a_key_that_kernels_can_read(allowed, body, chosen, is_remarked):
    view = View()
    view.types = allowed
    plan = factory_of(view).create({"name": "client.b"} | body)
    assert (plan.commands[0][1].get("key_type"), bool(plan.warnings)) == (chosen, is_remarked)


@pytest.mark.parametrize(("allowed", "code"), [(["aes256k"], "conflict"), (None, "agent_failed")])
def test_a_rotation_that_cannot_keep_the_type_is_refused(allowed, code):
    view = View(a=[], b=[])
    view.types = allowed
    assert refusal(factory_of(view).apply, "client.a", "rotate", {"immediately": True})[0] == code


class SlowView(View):
    """Its agent needs longer than a list waits for it."""

    def __init__(self):
        super().__init__(a=[], b=[])
        self._cache, self.resumed = QueryCache(lambda: 0), []

    def cache(self, name):
        return self._cache

    def ask(self, commands, timeout, resume):
        self.resumed.append(resume)
        gevent.sleep(0.02)
        return super().ask(commands, timeout, resume)


def test_a_change_waits_for_a_reading_of_its_own(monkeypatch):
    monkeypatch.setattr(single_flight, "STALE_TIMEOUT", 0.001)
    view = SlowView()
    users.recent(view)
    view.resumed.clear()
    assert not factory_of(view).delete("client.a").risks
    assert view.resumed == [False]

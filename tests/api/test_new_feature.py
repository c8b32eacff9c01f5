"""A feature attaches itself to a Core, which has never heard of it."""

from __future__ import annotations

import importlib

import pytest

from cthulhu import aliases
from cthulhu.core import Core
from cthulhu.errors import NotFound
from cthulhu.requests.caller import Caller
from cthulhu.requests.kind import Done, Kind, Waiting
from cthulhu.requests.plan import Plan
from tests.fixtures.service.simulated_minion import FSID, SimulatedWorld
from tests.fixtures.service.world import config


class Mirrored(Kind):
    name = "mirrored"
    ready = False

    def verdict(self, request, view):
        return Done("mirrored") if self.ready else Waiting("Waiting for the peer")


PLAN = Plan(kind="mirrored", headline="Mirroring", commands=[("osd scrub", {"who": "0"})])


@pytest.fixture
def core(tmp_path, transactional_db):
    core = Core(config(tmp_path), lambda _: [])
    yield core
    core.eventer.flush(5)
    core.store.close()


def test_its_kind_of_request_decides_when_a_request_is_complete(tmp_path):
    world, kind = SimulatedWorld(config(tmp_path)), Mirrored()
    world.requests.register(kind)
    request = world.requests.submit(FSID, PLAN, Caller("admin"))
    world.wait_for(lambda: world.requests.get(request).status == "Waiting for the peer")
    kind.ready = True
    world.monitor._notify()
    world.finish(request)
    assert world.requests.get(request).status == "Completed successfully (mirrored)"


def test_an_unknown_kind_is_refused_and_none_can_be_registered_twice(core):
    with pytest.raises(NotFound, match="mirrored"):
        core.requests.submit(FSID, PLAN, Caller("admin"))
    assert not core.requests.page(None, None, None).count
    core.requests.register(Mirrored())
    with pytest.raises(ValueError, match="twice"):
        core.requests.register(Mirrored())


def test_it_receives_its_own_events_and_only_those(core):
    seen = []
    core.hooks.subscribe("ceph/mirror/*", lambda *arguments: seen.append(arguments))
    for tag in ("ceph/mirror/a", "ceph/mirror", "ceph/mirror/a/b", "ceph/other/a"):
        core.hooks.dispatch(tag, {"id": "n1", "data": {"lag": 3}})
    core.hooks.dispatch("ceph/mirror/a", {"id": "n1", "data": "not a mapping"})
    assert seen == [("a", "n1", {"lag": 3})]


def test_it_forgets_a_cluster_before_the_features_that_it_depends_on(core):
    order = []
    for name in ("lower", "upper"):
        core.hooks.on_forget_cluster.append(
            lambda it, name=name: order.append((name, core.cluster(it).fsid))
        )
    core.cluster_table.add(FSID, "ceph")
    core.forget_cluster(FSID)
    assert order == [("upper", FSID), ("lower", FSID)]
    assert core.clusters() == []


@pytest.mark.parametrize(
    "path",
    ["breathing.Breath", "breathing.breathing", "cluster.asking.Asker", "requests.asked.RequestCall",
     "requests.asked_expectations.ModuleIs", "requests.kinds.AsyncCommand", "rpc.wire.RequestAccepted",
     "clock.now", "rbd.targets.Target", "formats.one_of", "usage.scopes.SCOPE_OF", "resource_bases.NamedResource"],
)  # fmt: skip
def test_a_resource_outside_the_tree_finds_what_has_moved(path):
    module, _, name = f"cthulhu.{path}".rpartition(".")
    today = importlib.import_module(aliases._moved(module))
    assert getattr(importlib.import_module(module), name) is getattr(
        today, aliases.NAMES.get(name, name)
    )

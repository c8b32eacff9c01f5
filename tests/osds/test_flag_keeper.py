"""A flag that a user has set: when its hold ends, and what becomes of an unsetting that does not work."""

from __future__ import annotations

from datetime import timedelta
from types import SimpleNamespace
from typing import Any, cast

import pytest

from cthulhu.base.clock import now
from cthulhu.cluster.monitor import ClusterMonitor
from cthulhu.cluster.sync_objects import SyncType
from cthulhu.errors import Invalid, MissingCap, NotFound
from cthulhu.persistence import work as table
from cthulhu.rados.flags.scopes import ScopedFlag, flags_in, validated_flag
from cthulhu.rados.holds.hold import Hold
from cthulhu.rados.holds.keeper import Holds
from cthulhu.requests.collection import RequestCollection
from cthulhu.requests.factory import input_of
from cthulhu.requests.plan import Plan
from cthulhu.resource import Caller
from cthulhu.work.register import Register
from tests.fixtures.service.maps_only import Maps
from tests.fixtures.service.world import FSID, World, as_osd_map, osd_map

NOOUT = ScopedFlag("noout", "cluster", "")
ADMIN = Caller("admin")


class Requests:
    """Those that were submitted, and the phase that each is in."""

    def __init__(self) -> None:
        self.phases: dict[str, str] = {}
        self.plans: list[Plan] = []
        self.broken = False

    def submit(self, fsid: str, plan: Plan, caller: Caller, identifier: str) -> str:
        if self.broken:
            raise RuntimeError("no database")
        self.phases[identifier] = "new"
        self.plans.append(plan)
        return identifier

    def get(self, identifier: str) -> Any:
        if identifier not in self.phases:
            raise NotFound.of("request", identifier)
        phase = self.phases[identifier]
        finished = phase in ("complete", "failed", "cancelled")
        return SimpleNamespace(
            state="complete" if finished else "submitted", phase=phase, error_message=phase
        )


class Setting:
    """A keeper, the map that is held, and its requests."""

    def __init__(self, world: World) -> None:
        self.world = world
        self.requests = Requests()
        self.stale = self.read_only = False
        self.maps = Maps()
        self.name, self.sync_objects = "ceph", self.maps.sync_objects
        self.fsid, self.view = FSID, self.maps.view
        self.map_with()
        self.keeper = self._keeper()

    def _keeper(self) -> Holds:
        keeper = Holds(
            self.world.store,
            self.world.eventer,
            cast(RequestCollection, self.requests),
            lambda _: cast(ClusterMonitor, self),
            Register(self.world.store),
        )
        keeper._wake = lambda fsid: None  # the test runs the passes
        return keeper

    def why_stale(self, source: SyncType) -> str | None:
        return "No contact" if self.stale else None

    def require_writable(self) -> None:
        if self.read_only:
            raise MissingCap("read-only")

    def again(self) -> None:
        """After a restart."""
        self.keeper = self._keeper()
        self.keeper.table.load()

    def map_with(self, *flags: str) -> None:
        self.maps.receive(SyncType.OSD_MAP, osd_map({"node1": [0]}) | {"flags": ",".join(flags)})

    def set(self, seconds: float | None = None) -> str:
        expires_at = None if seconds is None else now() + timedelta(seconds=seconds)
        return self.keeper.set_flag(FSID, NOOUT, "why", expires_at, ADMIN)

    def end(self, request: str, phase: str = "complete", *flags: str) -> None:
        self.requests.phases[request] = phase
        self.map_with(*flags)

    def check(self) -> None:
        self.keeper.writer.run(self)

    @property
    def hold(self) -> Hold | None:
        return self.keeper.flags(FSID).get(NOOUT)

    @property
    def unsetting(self) -> str:
        assert self.hold is not None
        assert self.hold.is_restoring
        assert self.hold.request
        return self.hold.request


@pytest.fixture
def setting(world: World) -> Setting:
    return Setting(world)


def test_an_expired_flag_is_unset_once(setting: Setting) -> None:
    setting.end(setting.set(-1), "complete", "noout")
    setting.check()
    setting.check()
    commands = [plan.commands for plan in setting.requests.plans]
    assert commands == [[("osd set", {"key": "noout"})], [("osd unset", {"key": "noout"})]]
    setting.end(setting.unsetting)
    setting.check()
    assert setting.hold is None
    assert setting.world.events() == [
        ("INFO", "Flag noout of cluster 'ceph' has expired (set by admin: why)")
    ]
    assert setting.world.store.run(table.load, "hold") == []


def test_a_flag_that_expires_in_a_read_only_cluster_is_one_event_and_is_unset_later(
    setting: Setting,
) -> None:
    setting.end(setting.set(-1), "complete", "noout")
    setting.read_only = SimpleNamespace(reason="The key is read-only")
    held = setting.hold.holders
    for change in (setting.set, lambda: setting.keeper.unset_flag(FSID, NOOUT, ADMIN)):
        with pytest.raises(MissingCap):
            change()
        setting.check()
    assert [severity for severity, _ in setting.world.events()] == ["WARNING"]
    assert (len(setting.requests.plans), setting.hold.holders) == (1, held)
    setting.read_only = False
    setting.check()
    assert setting.unsetting in setting.requests.phases


def test_our_own_unsetting_is_not_reported_as_manual(setting: Setting) -> None:
    setting.end(setting.set(), "complete", "noout")
    setting.check()
    setting.end(setting.keeper.unset_flag(FSID, NOOUT, ADMIN))
    setting.check()
    assert (setting.hold, setting.world.events()) == (None, [])


def test_nothing_ends_before_it_has_been_set(setting: Setting) -> None:
    setting.set(-1)
    setting.check()
    assert setting.hold is not None
    assert len(setting.requests.plans) == 1


def test_a_flag_that_was_unset_by_hand_is_held_no_longer(setting: Setting) -> None:
    setting.end(setting.set(3600), "complete", "noout")
    setting.check()
    assert setting.hold is not None
    setting.map_with()
    setting.stale = True  # a map of which nobody knows whether it is that of now
    setting.check()
    assert setting.hold is not None
    setting.stale = False
    setting.check()
    assert setting.hold is None
    assert setting.world.events() == [("INFO", "Flag noout of cluster 'ceph' was unset by hand")]


@pytest.mark.parametrize("phase", ["failed", "cancelled"])
def test_a_setting_that_came_to_nothing_leaves_nothing(setting: Setting, phase: str) -> None:
    setting.end(setting.set(3600), phase)
    setting.check()
    assert setting.hold is None
    assert setting.world.events() == []


def test_what_was_cancelled_too_late_still_expires(setting: Setting) -> None:
    setting.end(setting.set(-1), "cancelled", "noout")
    setting.check()
    assert setting.unsetting


def test_a_crash_between_hold_and_request_leaves_nothing(setting: Setting) -> None:
    identifier = setting.set(3600)
    del setting.requests.phases[identifier]
    setting.again()
    setting.check()
    assert setting.hold is None


def test_a_request_that_cannot_be_written_leaves_the_former_hold(setting: Setting) -> None:
    setting.requests.broken = True
    with pytest.raises(RuntimeError):
        setting.set()
    assert setting.hold is None
    setting.requests.broken = False
    first = setting.set(3600)
    setting.requests.broken = True
    with pytest.raises(RuntimeError):
        setting.set()
    assert setting.hold is not None
    assert setting.hold.request == first


def test_an_unsetting_that_failed_is_tried_again_after_a_while(setting: Setting) -> None:
    setting.end(setting.set(-1), "complete", "noout")
    setting.check()
    first = setting.unsetting
    setting.end(first, "failed", "noout")
    setting.check()
    setting.check()
    assert setting.hold is not None
    assert not setting.hold.request
    setting.keeper.writer._retry_at.clear()
    setting.check()
    assert setting.unsetting != first


def test_who_cancels_the_unsetting_keeps_the_flag(setting: Setting) -> None:
    setting.end(setting.set(-1), "complete", "noout")
    setting.check()
    setting.end(setting.unsetting, "cancelled", "noout")
    setting.check()
    setting.check()
    assert setting.hold is not None
    assert (setting.hold.holders[0].expires_at, setting.hold.request) == (None, "")


def test_a_restart_goes_on_with_an_unsetting(setting: Setting) -> None:
    setting.end(setting.set(-1), "complete", "noout")
    setting.check()
    setting.again()
    setting.check()
    assert len(setting.requests.plans) == 2
    setting.end(setting.unsetting)
    setting.check()
    assert setting.hold is None


def parts() -> dict[str, Any]:
    raw = osd_map({"node1": [0], "node2": [1]})
    raw["tree"]["nodes"] += [
        {"id": n, "name": f"osd.{n}", "type": "osd", "device_class": "hdd"} for n in (0, 1)
    ]
    raw["osds"][1]["state"] = ["exists", "up", "noin"]
    raw["crush_node_flags"] = {"node1": ["noout"], "default": ["nodown"]}
    raw["device_class_flags"] = {"hdd": ["noup"]}
    raw["flags"] = "sortbitwise,pauserd,pausewr,noscrub"
    return raw


def test_every_flag_of_the_map_is_found() -> None:
    found = [place.id for place in flags_in(as_osd_map(parts()), "host")]
    assert found == [
        "pause",
        "noscrub",
        "nodown.bucket.default",
        "noout.host.node1",
        "noup.class.hdd",
        "noin.osd.1",
    ]
    assert [ScopedFlag.of_id(text).id for text in found] == found


@pytest.mark.parametrize(
    ("flag", "scope", "target", "field"),
    [
        ("noscrub", "osd", "0", "flag"),
        ("sortbitwise", "cluster", "", "flag"),
        ("noout", "cluster", "node1", "target"),
        ("noout", "host", "default", "target"),
        ("noout", "bucket", "node1", "target"),
        ("noout", "class", "ssd", "target"),
        ("noout", "osd", "7", "target"),
        ("noout", "osd", "osd.", "target"),
        ("noout", "planet", "earth", "scope"),
    ],
)
def test_a_place_that_does_not_exist_names_its_field(
    flag: str, scope: str, target: str, field: str
) -> None:
    def request() -> None:
        body = input_of("flag", "POST", "", {"flag": flag, "scope": scope, "target": target})
        validated_flag(body.flag, body.scope, body.target, as_osd_map(parts()), "host")

    with pytest.raises(Invalid) as caught:
        request()
    assert caught.value.field == field


def test_a_flag_of_an_osd_is_set_by_its_full_name() -> None:
    place = validated_flag("noout", "osd", "osd.1", as_osd_map(parts()), "host")
    assert place.id == "noout.osd.1"
    plan = place.plan(True, "ceph", "why")
    assert plan.commands == [("osd set-group", {"flags": "noout", "who": ["osd.1"]})]
    assert plan.headline == "Setting noout on osd 1 in ceph (why)"

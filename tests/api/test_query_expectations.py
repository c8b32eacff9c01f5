"""What no map shows is asked of the monitors, before a request is carried out a second time."""

from __future__ import annotations

from collections.abc import Iterator, Sequence
from pathlib import Path
from typing import Any

import msgspec
import pytest

from cthulhu.cluster.sync_objects import SyncType
from cthulhu.errors import NoReply
from cthulhu.requests.plan import Plan
from cthulhu.requests.query_expectations import (
    DeviceClassExists,
    OptionIs,
    QueryExpectation,
    all_confirmed,
)
from cthulhu.requests.user_request import State
from tests.fixtures.service.simulated_minion import SimulatedWorld
from tests.fixtures.service.world import config
from tests.requests.test_request_transitions import impatient, submit

__all__ = ["impatient"]

CLASSES = ["hdd", "ssd"]
DUMP = [
    {"section": "osd.3", "name": "crush_location", "value": "root=default host=a", "mask": ""},
    {"section": "osd", "name": "osd_max_backfills", "value": "2", "mask": "host:a"},
]
ANSWERS: dict[str, Any] = {"osd crush class ls": CLASSES, "config dump": DUMP}


def answers(questions: Sequence[tuple[str, dict[str, Any]]]) -> list[Any]:
    return [ANSWERS[prefix] for prefix, _ in questions]


@pytest.mark.parametrize(
    ("asked", "so"),
    [
        (DeviceClassExists("ssd", True), True),
        (DeviceClassExists("ssd", False), False),
        (DeviceClassExists("nvme", True), False),
        (DeviceClassExists("nvme", False), True),
        (OptionIs("osd.3", "crush_location", "root=default host=a"), True),
        (OptionIs("osd.3", "crush_location", "root=default host=b"), False),
        (OptionIs("osd.3", "crush_location", None), False),
        (OptionIs("osd.4", "crush_location", None), True),
        (OptionIs("osd", "osd_max_backfills", "2"), False),
    ],
    ids=repr,
)
def test_an_expectation_is_checked_against_the_reply(asked: QueryExpectation, so: bool) -> None:
    assert all_confirmed([asked], answers) is so


def test_each_query_runs_once() -> None:
    asked = [DeviceClassExists("hdd", True), DeviceClassExists("nvme", False)]
    seen: list[Any] = []
    assert all_confirmed(asked, lambda questions: seen.append(questions) or answers(questions))  # type: ignore[func-returns-value]
    assert seen == [[("osd crush class ls", {})]]
    assert all_confirmed([], lambda _: pytest.fail("asked for nothing"))


CREATE_CLASS = Plan(
    kind="osd_map",
    headline="Creating device class nvme in ceph",
    commands=[("osd crush class create", {"class": "nvme"})],
    asks=[DeviceClassExists("nvme", True)],
)


def test_a_plan_with_queries_is_journalled_as_plain_data() -> None:
    told = msgspec.json.decode(msgspec.json.encode(CREATE_CLASS))
    assert msgspec.convert(told, Plan) == CREATE_CLASS


@pytest.fixture
def world(impatient: None, tmp_path: Path) -> Iterator[SimulatedWorld]:
    world = SimulatedWorld(config(tmp_path))
    yield world
    world.crash()


def its_minion_died_over_it(world: SimulatedWorld, monkeypatch: pytest.MonkeyPatch) -> str:
    """The command was executed, and the one who knows is gone."""
    monkeypatch.setattr(world.monitor.view, "ask", lambda *_: [classes(world)])
    world.wait_for(lambda: world.monitor.view.version(SyncType.OSD_MAP) is not None)
    world.minion.die = "effect"
    request = submit(world, CREATE_CLASS)
    world.wait_for(lambda: world.state(request) is State.UNKNOWN)
    return request


def classes(world: SimulatedWorld) -> list[str]:
    """`SimulatedCeph` counts every command that is no creation of a pool."""
    return ["nvme"] if world.ceph.scrubs else []


def test_what_the_monitors_show_is_not_done_again(
    world: SimulatedWorld, monkeypatch: pytest.MonkeyPatch
) -> None:
    request = its_minion_died_over_it(world, monkeypatch)
    assert world.finish(request) is State.COMPLETE
    assert world.ceph.scrubs == 1


def test_what_the_monitors_do_not_show_is_done_again(
    world: SimulatedWorld, monkeypatch: pytest.MonkeyPatch
) -> None:
    request = its_minion_died_over_it(world, monkeypatch)
    monkeypatch.setattr(world.monitor.view, "ask", lambda *_: [[]])
    assert world.finish(request) is State.COMPLETE
    assert world.ceph.scrubs == 2


def test_monitors_that_do_not_answer_leave_it_open(
    world: SimulatedWorld, monkeypatch: pytest.MonkeyPatch
) -> None:
    request = its_minion_died_over_it(world, monkeypatch)

    def silent(*_: Any) -> list[Any]:
        raise NoReply("node1 did not respond within 8 s")

    monkeypatch.setattr(world.monitor.view, "ask", silent)
    world.minion.alive = True
    world.wait_for(lambda: "cannot check the cluster" in world.requests.get(request).status)
    assert world.state(request) is State.UNKNOWN
    monkeypatch.setattr(world.monitor.view, "ask", lambda *_: [classes(world)])
    assert world.finish(request) is State.COMPLETE
    assert world.ceph.scrubs == 1

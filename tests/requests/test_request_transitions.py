"""Every step of a UserRequest that its table allows, brought about by what brings it about."""

from __future__ import annotations

from collections.abc import Callable, Iterator
from itertools import product
from pathlib import Path

import gevent
import msgspec
import pytest
from django.db import OperationalError

from cthulhu.base.clock import now
from cthulhu.cluster import fetching
from cthulhu.orchestrator.host_runner import HostNote, PreliminaryCall
from cthulhu.persistence.models import UserRequestRecord
from cthulhu.remote import jobs
from cthulhu.requests import collection, driver, journalled_runner, runner
from cthulhu.requests.kind import OsdMapModifying
from cthulhu.requests.plan import Plan
from cthulhu.requests.pool_expectations import PoolExists
from cthulhu.requests.user_request import TRANSITIONS, IllegalTransition, State, UserRequest
from cthulhu.resource import Caller
from tests.fixtures.service.simulated_minion import MINION, REJECTED, SimulatedWorld
from tests.fixtures.service.world import FSID, config

NEW, SUBMITTED, VERIFYING = State.NEW, State.SUBMITTED, State.VERIFYING
UNKNOWN, COMPLETE, FAILED, CANCELLED = (
    State.UNKNOWN,
    State.COMPLETE,
    State.FAILED,
    State.CANCELLED,
)

CREATE = Plan(
    kind="pool_create",
    headline="Creating pool 'p'",
    commands=[("osd pool create", {"pool": "p", "pg_num": 8})],
    expect=[PoolExists("p")],
)


@pytest.fixture
def impatient(monkeypatch: pytest.MonkeyPatch) -> None:
    """Seconds become hundredths: the simulation answers within a millisecond."""
    for module, names in {
        driver: {"RETURN_TIMEOUT": 0.03, "QUERY_TIMEOUT": 0.03, "RETRY": 0.003},
        journalled_runner: {"VALID": 0.03, "CLOCK_ERROR": 0.0},
        jobs: {"POLL": 0.01},
        fetching: {"MIN_TIMEOUT": 0.03, "POLL_INTERVAL": 0.01, "FIRST_BACKOFF": 0.003},
        collection: {"COMMIT_RETRY": 0.003, "BROKEN_RETRY": 0.003},
    }.items():
        for name, value in names.items():
            monkeypatch.setattr(module, name, value)


@pytest.fixture
def world(impatient: None, tmp_path: Path) -> Iterator[SimulatedWorld]:
    world = SimulatedWorld(config(tmp_path))
    yield world
    world.crash()


def submit(world: SimulatedWorld, plan: Plan = CREATE) -> str:
    return world.requests.submit(FSID, plan, Caller())


def nothing_goes_wrong(world: SimulatedWorld) -> None:
    world.finish(submit(world))


def cancelled_before_it_is_sent(world: SimulatedWorld) -> None:
    world.gateway.up = False
    world.requests.cancel(submit(world))


def the_host_says_beforehand_that_it_cannot(world: SimulatedWorld) -> None:
    question = PreliminaryCall(
        minion=MINION, function="ceph_daemon.trial", arguments={"server_time": 0}
    )
    note = HostNote(host=MINION, minion=MINION, first=question)
    plan = Plan(
        kind="host",
        headline="Creating mon.b",
        commands=[("ceph_daemon.create", {})],
        note=msgspec.to_builtins(note),
    )
    request = submit(world, plan)
    assert world.finish(request) is FAILED
    assert world.requests.get(request).error_message == REJECTED


def the_publish_is_lost(world: SimulatedWorld) -> None:
    world.gateway.lose_publish = 1
    submit(world)
    world.wait_for(lambda: (SUBMITTED, NEW) in world.store.steps)


def the_minion_is_silent(world: SimulatedWorld) -> None:
    world.minion.alive = False
    request = submit(world)
    world.wait_for(lambda: world.state(request) is UNKNOWN)


def the_monitors_refuse(world: SimulatedWorld) -> None:
    world.ceph.refuse = True
    request = submit(world)
    assert world.finish(request) is FAILED
    assert world.requests.get(request).error_message == REJECTED


def cancelled_while_it_runs(world: SimulatedWorld) -> None:
    world.minion.slow = 1.0
    request = submit(world)
    world.wait_for(lambda: world.minion.running)
    world.requests.cancel(request)


def the_silent_minion_never_heard_of_it(world: SimulatedWorld) -> None:
    the_minion_is_silent(world)
    world.minion.alive = True
    world.wait_for(lambda: (UNKNOWN, NEW) in world.store.steps)


def the_silent_minion_is_still_at_it(world: SimulatedWorld) -> None:
    world.gateway.lose_event = 1
    world.minion.slow = 5.0
    request = submit(world)
    world.wait_for(lambda: world.minion.running)
    world.minion.alive = False  # its network, say: the execution goes on
    world.wait_for(lambda: world.state(request) is UNKNOWN)
    world.minion.alive = True
    world.wait_for(lambda: (UNKNOWN, SUBMITTED) in world.store.steps)


def the_map_shows_what_the_minion_cannot_say(world: SimulatedWorld) -> None:
    world.minion.die = "effect"
    request = submit(world)
    world.wait_for(lambda: world.state(request) is UNKNOWN)
    world.push_map()
    world.wait_for(lambda: (UNKNOWN, VERIFYING) in world.store.steps)


def the_silent_minion_was_refused(world: SimulatedWorld) -> None:
    world.ceph.refuse = True
    world.minion.die = "finished"
    request = submit(world)
    world.wait_for(lambda: world.state(request) is UNKNOWN)
    world.minion.alive = True
    world.wait_for(lambda: world.state(request) is FAILED)


def cancelled_while_nobody_knows(world: SimulatedWorld) -> None:
    the_minion_is_silent(world)
    world.requests.cancel(next(iter(world.store.rows)))


def the_pool_is_gone_again(world: SimulatedWorld) -> None:
    request = submit(world)
    world.ceph.pgs_created = False
    world.wait_for(lambda: world.state(request) is VERIFYING)
    world.ceph.pools.clear()
    world.ceph.epoch += 1
    world.push_map()
    world.wait_for(lambda: world.state(request) is FAILED)


def cancelled_while_its_effect_grows(world: SimulatedWorld) -> None:
    world.ceph.pgs_created = False
    request = submit(world)
    world.wait_for(lambda: world.state(request) is VERIFYING)
    world.requests.cancel(request)


SCENARIOS: dict[tuple[State, State], Callable[[SimulatedWorld], None]] = {
    (NEW, SUBMITTED): nothing_goes_wrong,
    (NEW, FAILED): the_host_says_beforehand_that_it_cannot,
    (NEW, CANCELLED): cancelled_before_it_is_sent,
    (SUBMITTED, VERIFYING): nothing_goes_wrong,
    (SUBMITTED, NEW): the_publish_is_lost,
    (SUBMITTED, UNKNOWN): the_minion_is_silent,
    (SUBMITTED, FAILED): the_monitors_refuse,
    (SUBMITTED, CANCELLED): cancelled_while_it_runs,
    (UNKNOWN, NEW): the_silent_minion_never_heard_of_it,
    (UNKNOWN, SUBMITTED): the_silent_minion_is_still_at_it,
    (UNKNOWN, VERIFYING): the_map_shows_what_the_minion_cannot_say,
    (UNKNOWN, FAILED): the_silent_minion_was_refused,
    (UNKNOWN, CANCELLED): cancelled_while_nobody_knows,
    (VERIFYING, COMPLETE): nothing_goes_wrong,
    (VERIFYING, FAILED): the_pool_is_gone_again,
    (VERIFYING, CANCELLED): cancelled_while_its_effect_grows,
}


@pytest.mark.parametrize(
    "step", SCENARIOS, ids=[f"{old}-{new}-{how.__name__}" for (old, new), how in SCENARIOS.items()]
)
def test_a_step_is_taken_when_its_cause_comes(
    world: SimulatedWorld, step: tuple[State, State]
) -> None:
    SCENARIOS[step](world)
    assert step in world.store.steps


def test_every_step_of_the_table_has_a_scenario() -> None:
    assert set(SCENARIOS) == {(old, new) for old, steps in TRANSITIONS.items() for new in steps}


@pytest.mark.parametrize(
    ("old", "new"),
    [step for step in product(State, State) if step[1] not in TRANSITIONS[step[0]]],
)
def test_a_step_that_the_table_does_not_have_is_refused(old: State, new: State) -> None:
    record = UserRequestRecord(id="x", state=str(old), params={}, requested_at=now())
    record.params = {"kind": "rados", "headline": "", "commands": []}
    request = UserRequest(record)
    with pytest.raises(IllegalTransition):
        request.move(new)
    assert record.state == str(old)


def test_a_late_publish_is_refused_by_its_tombstone(world: SimulatedWorld) -> None:
    world.gateway.delay_publish = 1
    request = submit(world)
    world.wait_for(lambda: world.gateway.late)
    assert world.finish(request) is COMPLETE
    world.gateway.deliver_late()
    gevent.sleep(0.02)
    assert world.ceph.creations == ["p"]
    assert world.minion.executed == [f"{request}.2"]


def test_an_answer_without_versions_completes_with_a_map_fetched_after_it(
    world: SimulatedWorld,
) -> None:
    world.minion.versions_known = False
    request = submit(world)
    assert world.finish(request) is COMPLETE
    assert world.requests.get(request).error_message == ""
    assert "p" in world.monitor.view.osd_map.pool_by_name


@pytest.mark.parametrize("where", ["begun", "effect", "finished"])
def test_an_agent_that_dies_over_a_request_neither_loses_nor_repeats_it(
    world: SimulatedWorld, where: str
) -> None:
    world.minion.die = where
    request = submit(world)
    world.wait_for(lambda: not world.minion.alive)
    assert world.finish(request) is COMPLETE
    assert world.ceph.creations == ["p"]


def test_an_old_map_does_not_decide_whether_an_effect_is_there(world: SimulatedWorld) -> None:
    world.minion.die = "effect"
    request = submit(world)
    world.wait_for(lambda: not world.minion.alive)
    world.minion.alive = True  # and no heartbeat says that there is a newer map
    world.wait_for(lambda: world.state(request) is VERIFYING)
    assert world.ceph.creations == ["p"]


def test_what_must_not_be_repeated_stays_unknown_when_its_agent_died(
    world: SimulatedWorld,
) -> None:
    world.minion.die = "begun"
    plan = Plan(kind="osd_map", headline="Once", commands=CREATE.commands, expect=CREATE.expect)
    plan.repeatable = False
    request = submit(world, plan)
    world.wait_for(lambda: not world.minion.alive)
    world.minion.alive = True
    world.wait_for(lambda: "cancel this request" in world.requests.get(request).status)
    row = world.requests.get(request)
    assert (row.phase, row.state, row.error) == ("unknown", "submitted", False)
    assert world.requests.cancel(request).phase == "cancelled"


def test_a_missing_function_is_a_failure_because_nothing_was_executed(
    world: SimulatedWorld,
) -> None:
    world.minion.raises = "'ceph.rados_commands' is not available."
    request = submit(world)
    assert world.finish(request) is FAILED
    assert "is not available" in world.requests.get(request).error_message


def test_a_function_that_raises_midway_is_decided_by_the_map(world: SimulatedWorld) -> None:
    world.minion.raises = "Traceback: KeyError"
    request = submit(world)
    world.wait_for(lambda: len(world.minion.journal) > 1)
    world.minion.raises = None
    assert world.finish(request) is COMPLETE
    assert world.ceph.creations == ["p"]


def test_a_database_that_fails_for_a_while_only_delays_a_request(
    world: SimulatedWorld, monkeypatch: pytest.MonkeyPatch
) -> None:
    whole, failures = world.store._save, iter([1, 2, 3])

    def failing(identifier: str, changes: dict[str, object]) -> None:
        if next(failures, None):
            raise OperationalError("server closed the connection")
        whole(identifier, changes)

    monkeypatch.setattr(world.store, "_save", failing)
    assert world.finish(submit(world)) is COMPLETE
    assert world.ceph.creations == ["p"]


def test_a_fault_of_ours_ends_no_request(
    world: SimulatedWorld, monkeypatch: pytest.MonkeyPatch
) -> None:
    whole, faults = runner.Runner._submit, iter([1, 2])

    def broken(self: runner.Runner) -> None:
        if next(faults, None):
            raise RuntimeError("a bug")
        whole(self)

    monkeypatch.setattr(runner.Runner, "_submit", broken)
    assert world.finish(submit(world)) is COMPLETE


def test_a_refusal_of_the_gateway_is_tried_again(world: SimulatedWorld) -> None:
    world.gateway.refuses = True
    request = submit(world)
    world.wait_for(lambda: world.store.steps.count((SUBMITTED, NEW)) >= 2)
    assert "Rejected by" in world.requests.get(request).status
    assert world.finish(request) is COMPLETE
    assert world.ceph.creations == ["p"]


def test_start_and_end_emit_events(world: SimulatedWorld) -> None:
    nothing_goes_wrong(world)
    assert world.eventer.messages == [
        "Started: Creating pool 'p'",
        "pool ceph.1 added to cluster ceph (name: p)",
        "Succeeded: Creating pool 'p'",
    ]


def test_a_slow_job_that_salt_does_not_list_is_waited_for_and_not_repeated(
    world: SimulatedWorld,
) -> None:
    world.minion.slow, world.minion.lists_jobs = 0.5, False
    request = submit(world)
    world.wait_for(lambda: world.minion.executed)
    assert world.finish(request) is COMPLETE
    assert len(world.minion.journal) == 1


def test_a_request_completes_only_when_the_map_with_its_effect_is_stored(world, monkeypatch):
    """On a busy server, other greenlets run between the arrival of a map and its events."""
    monkeypatch.setattr("cthulhu.cluster.monitor.emit_changes", lambda *_: gevent.sleep(0.3))
    plan = msgspec.structs.replace(CREATE, kind=OsdMapModifying.name)
    assert world.finish(submit(world, plan)) is State.COMPLETE
    world.restart()
    assert "p" in world.monitor.view.osd_map.pool_by_name


def test_a_request_can_be_cancelled_just_as_that_map_is_stored(world, monkeypatch, caplog):
    def cancel_meanwhile():
        gevent.spawn(world.requests.cancel, request)
        gevent.sleep(0)

    monkeypatch.setattr(world.monitor.map_writer, "store_visible", cancel_meanwhile)
    request = submit(world, msgspec.structs.replace(CREATE, kind=OsdMapModifying.name))
    assert world.finish(request) is State.CANCELLED
    assert "Internal error" not in caplog.text

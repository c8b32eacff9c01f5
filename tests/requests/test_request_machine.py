"""A walk at random through faults: whatever happens, a request ends truthfully and is done once."""

from __future__ import annotations

import tempfile
from pathlib import Path

import gevent
import pytest
from hypothesis import HealthCheck, settings
from hypothesis import strategies as st
from hypothesis.stateful import (
    RuleBasedStateMachine,
    initialize,
    invariant,
    precondition,
    rule,
    run_state_machine_as_test,
)

from cthulhu.requests.plan import Plan
from cthulhu.requests.user_request import TRANSITIONS, State, row_of
from cthulhu.resource import Caller
from tests.fixtures.service.simulated_minion import REJECTED, SimulatedWorld
from tests.fixtures.service.world import FSID, config

from .test_request_transitions import CREATE, impatient

pytestmark = pytest.mark.thorough

__all__ = ["impatient"]

SCRUB = Plan(kind="rados", headline="Scrub", commands=[("osd scrub", {"who": "0"})])


class Walk(RuleBasedStateMachine):
    """One request. A creation is counted each time it is executed: twice is one too many."""

    @initialize(create=st.booleans(), refuse=st.sampled_from([False, False, True]))
    def submit(self, create: bool, refuse: bool) -> None:
        self.directory = tempfile.TemporaryDirectory(prefix="walk-")
        self.world = SimulatedWorld(config(Path(self.directory.name)))
        self.world.ceph.refuse = refuse
        self.plan = CREATE if create else SCRUB
        self.request = self.world.requests.submit(FSID, self.plan, Caller())
        self.cancelled = False

    def _let_run(self, seconds: float = 0.004) -> None:
        gevent.sleep(seconds)

    @rule(seconds=st.sampled_from([0.0, 0.002, 0.01, 0.04]))
    def time_passes(self, seconds: float) -> None:
        self._let_run(seconds)

    @rule(where=st.sampled_from(["before", "after"]))
    def cthulhu_dies_at_its_next_step(self, where: str) -> None:
        if self.world.store.crash is None:
            self.world.store.crash = where
        self._let_run()

    @rule()
    def cthulhu_dies_now(self) -> None:
        self.world.crash()

    @precondition(lambda self: self.world.store.crash is not None)
    @rule()
    def cthulhu_starts(self) -> None:
        self.world.restart()
        self._let_run()

    @rule(fault=st.sampled_from(["lose_publish", "delay_publish", "lose_event", "lose_return"]))
    def the_next_job_suffers(self, fault: str) -> None:
        setattr(self.world.gateway, fault, 1)
        self._let_run()

    @rule()
    def what_was_late_arrives(self) -> None:
        self.world.gateway.deliver_late()
        self._let_run()

    @rule(up=st.booleans())
    def the_gateway_goes_or_comes(self, up: bool) -> None:
        self.world.gateway.up = up
        self._let_run()

    @rule(where=st.sampled_from(["begun", "effect", "finished"]))
    def the_minion_dies_in_the_next_execution(self, where: str) -> None:
        self.world.minion.die = where
        self._let_run()

    @rule(alive=st.booleans())
    def the_minion_goes_or_comes(self, alive: bool) -> None:
        self.world.minion.alive = alive
        self._let_run()

    @rule(seconds=st.sampled_from([0.0, 0.02]))
    def the_minion_is_slow(self, seconds: float) -> None:
        self.world.minion.slow = seconds

    @rule(known=st.booleans())
    def the_agent_knows_versions(self, known: bool) -> None:
        self.world.minion.versions_known = known

    @rule(created=st.booleans())
    def placement_groups(self, created: bool) -> None:
        self.world.ceph.pgs_created = created

    @rule()
    def a_map_arrives(self) -> None:
        self.world.push_map()
        self._let_run()

    @precondition(lambda self: self.world.store.crash is None)
    @rule(really=st.sampled_from([False, False, False, True]))
    def somebody_cancels(self, really: bool) -> None:
        if really:
            self.cancelled = True
            self.world.requests.cancel(self.request)
            self._let_run()

    @invariant()
    def only_steps_of_the_table_reach_the_journal(self) -> None:
        assert all(new in TRANSITIONS[old] for old, new in self.world.store.steps)

    @invariant()
    def no_key_is_executed_twice_and_nothing_is_created_twice(self) -> None:
        minion = self.world.minion
        assert len(minion.executed) == len(set(minion.executed))
        assert len(self.world.ceph.creations) <= 1

    @invariant()
    def what_is_shown_is_true(self) -> None:
        row = row_of(self.world.store.record(self.request))
        state = State(row.phase)
        finished = state in (State.COMPLETE, State.FAILED, State.CANCELLED)
        assert (row.state == "complete") == finished == (row.completed_at is not None)
        assert row.error == (state in (State.FAILED, State.CANCELLED)) == bool(row.error_message)
        assert row.error == bool(row.error_code)
        if state is State.FAILED:
            # Only the monitors' word makes a failure here; whatever else happened is no proof.
            assert row.error_message == REJECTED
            assert not self.world.ceph.creations
        if state is State.COMPLETE and self.plan is CREATE:
            assert self.world.ceph.creations == ["p"]
            if self.world.store.crash is None:
                assert "p" in self.world.monitor.view.osd_map.pool_by_name
        if state is State.COMPLETE and self.plan is SCRUB:
            assert self.world.ceph.scrubs >= 1
        if state is State.CANCELLED:
            assert self.cancelled

    def teardown(self) -> None:
        if not hasattr(self, "world"):
            return
        state = self.world.finish(self.request)
        expected = {State.FAILED if self.world.ceph.refuse else State.COMPLETE}
        if self.cancelled:
            expected.add(State.CANCELLED)
        assert state in expected
        self.what_is_shown_is_true()
        self.world.gateway.deliver_late()
        gevent.sleep(0.01)
        self.no_key_is_executed_twice_and_nothing_is_created_twice()
        self.world.crash()
        self.directory.cleanup()


@pytest.mark.usefixtures("impatient")
def test_whatever_happens_a_request_ends_truthfully_and_is_done_once() -> None:
    run_state_machine_as_test(  # type: ignore[no-untyped-call]
        Walk,
        settings=settings(
            max_examples=40,
            stateful_step_count=20,
            deadline=None,
            suppress_health_check=list(HealthCheck),
        ),
    )

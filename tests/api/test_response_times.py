"""How long an agent is waited for follows from how long it has needed."""

from __future__ import annotations

from cthulhu.remote.response_times import ResponseTimes
from tests.fixtures.service.world import Clock


def test_slow_agents_get_longer_timeouts_but_one_long_job_does_not_count() -> None:
    clock = Clock()
    response_times = ResponseTimes(clock)

    def answers(minion_id: str, *took: float) -> None:
        for seconds in took:
            jid = str(clock.time)
            response_times.begin(jid)
            clock.advance(seconds)
            response_times.end(jid, minion_id)

    assert response_times.timeout_for("slow", 20.0) == 20.0
    answers("slow", 30.0)
    answers("quick", 0.5, 600.0, 0.4, 0.6)
    assert response_times.timeout_for("slow", 20.0) > 60.0
    assert response_times.timeout_for("quick", 20.0) == 20.0
    answers("slow", 0.5, 0.5, 0.5)
    assert response_times.timeout_for("slow", 20.0) == 20.0

"""A role that lacks a scope learns of each problem, but reads no name from that scope."""

from __future__ import annotations

import pytest

from cthulhu.monitoring.notifications.problem import Problem
from cthulhu.problems.roles import readable


@pytest.mark.parametrize(
    "fields",
    [
        {"topic": "alert", "page": "cluster/c/health?tab=checkup", "title": "payroll is public"},
        {"topic": "work", "title": "'Moving payroll' needs a person"},
        {"topic": "schedule", "details": ["Schedule 1: payroll is full"]},
        {"topic": "service", "planned": "'Moving payroll'"},
        {"topic": "outage", "details": ["The suspect is payroll, on strong evidence"]},
    ],
)
def test_the_name_is_left_out_only_for_such_a_role(fields):
    problem = Problem(**{"name": "n", "title": "A title", "subjects": frozenset(), **fields})
    assert "payroll" in str(readable(problem, ()).row())
    assert "payroll" not in str(readable(problem, ["s3"]).row())

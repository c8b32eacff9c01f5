"""Ceph ends a mute when its check gets worse, which can be before any report has shown it."""

from __future__ import annotations

from types import SimpleNamespace

from cthulhu.monitoring.health.muting import HealthMuting
from cthulhu.requests.kind import Failed, Waiting


def test_the_request_waits_for_a_late_report_and_then_fails():
    view = SimpleNamespace(health=SimpleNamespace(mutes=[]))
    plan = SimpleNamespace(note={"code": "OSDMAP_FLAGS", "muted": True})
    verdicts = [
        HealthMuting().verdict(SimpleNamespace(plan=plan, age=age), view) for age in (2, 60)
    ]
    assert [type(it) for it in verdicts] == [Waiting, Failed]

"""After a change, all open overviews ask for the fleet at once, which cthulhu must not compute for each."""

from __future__ import annotations

from unittest.mock import Mock

import gevent
import pytest

from cthulhu.fleet import overview
from tests.fixtures.service.rpc_calls import Service
from tests.fixtures.service.world import FSID, osd_map


@pytest.fixture
def verdicts(calls: Service, monkeypatch: pytest.MonkeyPatch) -> Mock:
    """Report a cluster, and record each time that the fleet judges its health."""
    calls.cluster_says("a", osd_map=osd_map({"node1": [0]}))
    recorder = Mock(wraps=overview.health_verdict)
    monkeypatch.setattr(overview, "health_verdict", recorder)
    return recorder


def test_a_hundred_viewers_share_a_few_computations(calls: Service, verdicts: Mock):
    """gevent may run the timer that begins a read after every 50 greenlets."""
    viewers = [gevent.spawn(calls.get, "fleet") for _ in range(100)]
    assert [viewer.get(timeout=30)[0]["id"] for viewer in viewers] == [FSID] * 100
    assert verdicts.call_count <= 3


def test_a_row_reads_its_health_and_work_once(calls: Service, verdicts: Mock, monkeypatch):
    """The problems have a reading of their own, so they are left out."""
    monkeypatch.setattr(calls.manager.problems, "current", lambda *_: [])
    work = Mock(wraps=calls.manager.work.of)
    monkeypatch.setattr(calls.manager.work, "of", work)
    calls.get("fleet")
    assert (verdicts.call_count, work.call_count) == (1, 1)

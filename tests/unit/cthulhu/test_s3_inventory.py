"""The list of buckets: what is read first, and how much later on."""

from __future__ import annotations

import errno
import time
from collections.abc import Iterator
from types import SimpleNamespace
from typing import Any

import gevent
import pytest

from calamari_agent.s3.packing import packed
from cthulhu.cluster.view import ClusterView
from cthulhu.errors import CommandRefused
from cthulhu.s3 import buckets, inventory
from cthulhu.s3.gateways import S3Unavailable

LAST_FIVE = {"sort": ["-name"], "limit": ["5"]}


class Cluster(ClusterView):
    """It is its own agent."""

    osd_map: Any = SimpleNamespace(pools=[SimpleNamespace(name=".rgw.root")])

    def __init__(self) -> None:
        nothing: Any = None
        agent: Any = SimpleNamespace(ask=self.answer)
        super().__init__("fsid", "ceph", nothing, nothing, agent)
        self.names = [f"b{number:03}" for number in range(600)]
        self.read: list[str] = []
        self.down = False

    def answer(self, commands: Any, resume: bool) -> list[Any]:
        ((words, arguments),) = commands
        if self.down:
            raise CommandRefused(errno.EHOSTDOWN, "down")
        if words.endswith("ls"):
            return [{"digest": str(len(self.names)), "names": packed(self.names)}]
        self.read += arguments["ids"]
        return [packed({each: {"owner": "ann", "shards": 11} for each in arguments["ids"]})]


@pytest.fixture
def view(monkeypatch: pytest.MonkeyPatch) -> Iterator[Cluster]:
    monkeypatch.setattr(inventory, "PAUSE", 0)
    made = Cluster()
    yield made
    made.close()


def settle(view: Cluster) -> list[str]:
    """What has been read since the last call."""
    gevent.joinall(list(filter(None, [buckets.inventory(view)._worker])), raise_error=True)
    read, view.read = view.read, []
    return read


def test_the_page_is_read_at_once_and_the_rest_once(view: Cluster) -> None:
    rows, _ = buckets.inventory(view).listed(LAST_FIVE)
    assert [row.id for row in rows if row.measured_at] == view.names[-5:]
    assert sorted(settle(view)) == view.names
    assert all(row.owner for row in buckets.current(view))
    assert settle(view) == []


def test_later_a_minute_pays_for_a_minutes_rows_and_the_page_comes_first(
    view: Cluster, monkeypatch: pytest.MonkeyPatch
) -> None:
    buckets.current(view)
    settle(view)
    later = time.time() + 60
    monkeypatch.setattr(time, "time", lambda: later)
    rows, _ = buckets.inventory(view).listed(LAST_FIVE)
    read = settle(view)
    assert sorted(read[:5]) == view.names[-5:]
    assert len(read) * buckets.SOURCE.cost(rows[0]) == pytest.approx(60 * buckets.SOURCE.share, 0.2)
    buckets.current(view)
    assert settle(view) == []


def test_without_the_gateway_a_list_is_stale_and_current_is_refused(view: Cluster) -> None:
    buckets.current(view)
    settle(view)
    view.down, view.changes = True, 1
    rows, age = buckets.inventory(view).listed({})
    assert (len(rows), age()[1]) == (600, True)
    with pytest.raises(S3Unavailable):
        buckets.current(view)

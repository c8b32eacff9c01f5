"""Rates from counters, and sources that hang or fail."""

from __future__ import annotations

import gevent
import pytest

from cthulhu.errors import NoReply
from cthulhu.storage.usage.load import watch
from cthulhu.storage.usage.load.meter import Counters, LoadMeter
from cthulhu.storage.usage.load.rows import Reading, consumer
from tests.fixtures.service.world import ClusterState


def test_a_reset_counter_gives_no_rate_and_a_new_one_only_if_it_began_at_zero() -> None:
    for from_zero, of_new in ((True, {"new": [5.0]}), (False, {})):
        counters = Counters(15, from_zero=from_zero)
        assert counters.add(0, {"old": [100]}) == {}
        assert counters.add(10, {"old": [200], "new": [50]}) == {"old": [10.0], **of_new}
        assert counters.add(15, {"old": [5]}) == {}
        assert counters.add(20, {"old": [10]}) == {"old": [1.0]}


def test_a_source_that_hangs_or_fails_holds_up_no_other_and_all_end_without_readers(
    cluster: ClusterState, monkeypatch: pytest.MonkeyPatch
) -> None:
    closed = []

    class Busy(LoadMeter):
        pause = 0.01

        def measure(self) -> Reading:
            rates = {"busy": [1, 2, 3, 4], "idle": [0, 0, 0, 0]}
            return Reading("measured", "", [consumer("rbd_image", *it) for it in rates.items()])

        def close(self) -> None:
            closed.append(self)

    class Hanging(Busy):
        def measure(self) -> Reading:
            answers.wait()
            return super().measure()

    class Failing(Busy):
        def measure(self) -> Reading:
            raise NoReply("silent")

    answers = gevent.event.Event()
    sources = {"rbd_image": Busy, "fs_client": Hanging, "s3_user": Failing}
    monkeypatch.setattr(watch, "METER_OF", sources)
    monkeypatch.setattr(watch, "FIRST_WAIT", 0.02)
    row = watch.LoadWatch().read(cluster.view, list(sources))
    assert [each.state for each in row.sources] == ["measured", "measuring", "no_answer"]
    assert [(each.object, each.ops, each.bytes) for each in row.consumers] == [("busy", 3, 7)]
    monkeypatch.setattr(watch, "IN_USE", 0)
    answers.set()
    with gevent.Timeout(10):
        while len(closed) < len(sources):
            gevent.sleep(0.01)

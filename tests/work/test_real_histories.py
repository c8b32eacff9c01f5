"""In seeded histories on real Ceph, all hosts that are called safe stop together. No write hangs,
the quorum holds, and no setting is left. `real_history.py` checks that; `-s` shows its counts.

A seed fixes the actions, but not their timing. The hosts share this machine.
"""

from __future__ import annotations

from collections import Counter, defaultdict

import pytest

from tests.fixtures.connected import connected

from .real_ceph import real_ceph, say
from .real_history import History
from .real_operator import Operator

pytestmark = [pytest.mark.slow, pytest.mark.rotating("ceph20"), pytest.mark.timeout(900)]
SEEDS = range(30)


@pytest.fixture(scope="module")
def cluster(new_path):
    with real_ceph(new_path("racks")) as started:
        yield started


@pytest.fixture(scope="module")
def stack(bare, cluster):
    with connected(bare, cluster.cluster, "manage") as started:
        yield started


@pytest.fixture(autouse=True)
def _reset(stack, cluster):
    yield
    cluster.start(cluster.stopped())
    operator = Operator(stack)
    operator.cancel("host_reservation", "movement")
    operator.set_paused(False)
    cluster.reset()


@pytest.fixture(scope="module")
def histories():
    """Those that have run. All of them together must have stopped enough to prove something."""
    ran = []
    yield ran
    counts = sum((history.counts for history in ran), Counter())
    seconds = defaultdict(list)
    for history in ran:
        for name, value in history.seconds.items():
            seconds[name].append(round(value, 1))
    say(len(ran), "histories:", dict(sorted(counts.items())))
    for name, values in sorted(seconds.items()):
        say("seconds", name, sorted(values))
    if len(ran) >= len(SEEDS) // 2:
        assert counts["stops of 1 hosts"] + counts["stops of 2 hosts"] >= len(ran) // 2
        assert counts["stops of 2 hosts"] >= len(ran) // 10


@pytest.mark.blocking("ceph20", cases="0 1 2")
@pytest.mark.parametrize("seed", SEEDS)
def test_the_hosts_that_are_called_safe_can_stop(stack, cluster, seed, histories, tmp_path):
    history = History(stack, cluster, seed, tmp_path / "backup")
    histories.append(history)
    try:
        history.run()
    finally:
        say("counts", dict(+history.counts), history.seconds)


def test_the_judge_notices_an_outage(cluster):
    pgs = cluster.pgs()
    assert not cluster.hanging(pgs)
    on_both = {pg["pgid"] for pg in cluster.pg_stats() if {1, 2} <= {*pg["acting"]}}
    cluster.stop(cluster.running_on("node4"))
    hanging = cluster.hanging_during(lambda: cluster.stop(["osd.1"]), pgs)
    say(len(hanging), "of", len(pgs), "PGs hang")
    assert hanging
    assert {f"{pool}.{number:x}" for pool, number in hanging} <= on_both
    assert cluster.marked_out_soon()
    assert cluster.has_quorum()
    cluster.stop(["mon.b", "mon.c"])
    assert not cluster.has_quorum()

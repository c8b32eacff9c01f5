"""Samples of quotas raise and clear alerts; stale and unknown ones do neither."""

from __future__ import annotations

import time
from collections.abc import Callable
from typing import Any

import gevent
import pytest

from cthulhu.cluster.space import QuotaUsage
from cthulhu.cluster.view import ClusterView
from cthulhu.errors import CalamariError, NoReply
from cthulhu.storage.usage import sampling
from cthulhu.storage.usage.forecast import DAY
from cthulhu.storage.usage.samples import Sample
from cthulhu.storage.usage.sampling import Listing
from tests.fixtures.service.rpc_calls import Service, messages
from tests.fixtures.service.world import FSID, osd_map

NAME = "acme/photos"
Lists = Callable[[Listing | CalamariError], set[str]]


@pytest.fixture
def lists(calls: Service, monkeypatch: pytest.MonkeyPatch) -> Lists:
    """One round with these buckets, and one evaluation. Returns the names of the rules that fire."""
    calls.cluster_says("node1", osd_map=osd_map({"node1": [0]}), mds_map={"epoch": 1})
    for rule in calls.get("alert_rule"):
        calls.write("DELETE", f"alert_rule/{rule['id']}")
    rules: list[dict[str, Any]] = [
        {"name": "Fill", "measure": "quota_fill", "threshold": 0.9},
        {"name": "Days", "measure": "days_until_full", "condition": "below", "threshold": 7},
        {"name": "Shards", "measure": "objects_per_shard", "threshold": 100},
    ]
    for rule in rules:
        calls.write("POST", "alert_rule", scope="bucket", lasting=0, **rule)

    def run(listing: Listing | CalamariError) -> set[str]:
        def answer(view: ClusterView) -> Listing:
            if isinstance(listing, CalamariError):
                raise listing
            return listing

        monkeypatch.setitem(sampling.LISTING_OF, "bucket", answer)
        calls.manager.cluster(FSID).view.changes += 1
        calls.get("quota", FSID)
        calls.manager.alerts.evaluate_all()
        return {row["name"] for row in calls.get("alert")}

    return run


def bucket(used: int, age: float = 0, quota: int | None = 1000, per_shard: int = 0) -> Listing:
    return Listing({NAME: Sample(time.time() - age, "a", used, quota, 1, None, per_shard)})


def told(calls: Service) -> list[str]:
    calls.manager.eventer.flush(5)
    return [message for message in messages(calls.get("event")) if NAME in message]


def test_only_a_fresh_sample_raises_or_clears_an_alert(calls: Service, lists: Lists) -> None:
    assert lists(bucket(950, age=7200)) == set()
    assert calls.get("quota", FSID)[0]["stale"]
    assert lists(bucket(950, age=600)) == {"Fill"}
    assert calls.get("alert")[0]["age"] == pytest.approx(600, abs=30)
    for unknown in (
        NoReply("silent"),
        Listing({NAME: None}),
        Listing({}, problem="down"),
        bucket(10, age=7200),
        bucket(10, age=7200, quota=None),
    ):
        assert lists(unknown) == {"Fill"}
    assert lists(bucket(10)) == set()
    assert told(calls) == [
        f"Resolved: Fill: bucket '{NAME}', quota used 1 %",
        f"Fill: bucket '{NAME}', quota used 95 % (above 90 %)",
    ]


def test_an_alert_ends_with_the_quota_or_the_bucket(calls: Service, lists: Lists) -> None:
    assert lists(bucket(1000, per_shard=101)) == {"Fill", "Shards"}
    assert lists(bucket(1000, quota=None, per_shard=101)) == {"Shards"}
    assert calls.get("quota", FSID) == []
    assert lists(Listing({})) == set()


def test_growth_survives_a_restart_and_its_end_clears_the_alert(
    calls: Service, lists: Lists, monkeypatch: pytest.MonkeyPatch
) -> None:
    monkeypatch.setattr("cthulhu.storage.usage.quotas.SAVE_EVERY", 0)
    assert lists(bucket(550, age=2 * DAY)) == lists(bucket(650, age=DAY)) == set()
    calls.manager.quotas.restore()
    assert lists(bucket(750, age=60)) == {"Days"}
    assert calls.get("quota", FSID)[0]["days_until_full"] == 2.5
    assert calls.get("quota", FSID, hidden_scope="s3") == []
    calls.manager.quotas.restore()
    assert lists(NoReply("silent")) == {"Days"}
    assert calls.read("quota", FSID).headers["X-Calamari-Stale"] == "true"
    assert lists(bucket(0)) == set()
    assert told(calls)[0] == f"Resolved: Days: bucket '{NAME}', full in 10 years or more"


def test_a_cluster_without_file_system_and_gateway_is_not_asked(calls: Service) -> None:
    """It has no agent here, so a question would fail."""
    calls.cluster_says("node1", osd_map=osd_map({"node1": [0]}), mds_map={"epoch": 1})
    states = {row["id"]: row["state"] for row in calls.get("quota_sampling", FSID)}
    assert (states.pop("pool"), {*states.values()}) == ("measured", {"not_used"})


def test_the_alert_of_a_pool_ends_as_soon_as_its_quota_is_raised(
    calls: Service, monkeypatch: pytest.MonkeyPatch
) -> None:
    def set_quota(epoch: int, objects: int) -> None:
        dump = osd_map({"node1": [0]}, epoch=epoch, pools={1: "data"})
        dump["pools"][0]["quota_max_objects"] = objects
        calls.cluster_says("node1", osd_map=dump, mds_map={"epoch": 1})

    above = {"threshold": 0.9, "lasting": 0}
    usage = {1: QuotaUsage(num_bytes=0, num_objects=10)}
    monkeypatch.setattr(sampling, "read_quota_usage", lambda view: usage)
    calls.write("POST", "alert_rule", name="Fill", scope="pool", measure="quota_fill", **above)
    set_quota(10, 5)
    calls.get("quota", FSID)
    assert "Fill" in {row["name"] for row in calls.get("alert")}
    set_quota(11, 100)
    gevent.sleep(0.2)
    assert calls.get("alert") == []

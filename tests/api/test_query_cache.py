"""The cache of live queries by key."""

from __future__ import annotations

import gevent
import pytest

from cthulhu.cluster import query_cache
from cthulhu.cluster.query_cache import QueryCache
from cthulhu.errors import Invalid, NoReply


class Cluster:
    def __init__(self):
        self.version, self.fetches, self.error = 0, 0, None

    def fetch(self):
        self.fetches += 1
        gevent.sleep(0.001)
        if self.error:
            raise self.error
        return self.fetches


@pytest.fixture
def cluster():
    return Cluster()


@pytest.fixture
def cache(cluster):
    made = QueryCache(lambda: cluster.version, max_size=2)
    yield made
    made.close()


def test_concurrent_callers_share_one_fetch(cache, cluster):
    callers = [gevent.spawn(cache.get, "a", cluster.fetch, 60) for _ in range(5)]
    assert [each.get().value for each in callers] == [1] * 5


def test_a_change_expires_every_key(cache, cluster):
    assert [cache.get(key, cluster.fetch, 60).value for key in "aba"] == [1, 2, 1]
    cluster.version += 1
    assert [cache.get(key, cluster.fetch, 60).value for key in "ab"] == [3, 4]


def test_the_least_recently_used_key_is_dropped(cache, cluster):
    for key in "abac":
        cache.get(key, cluster.fetch, 60)
    assert [cache.peek(key) for key in "abc"] == [1, None, 3]


def test_without_an_answer_the_last_value_is_stale_and_keeps_its_age(cache, cluster):
    first = cache.get("a", cluster.fetch, 60)
    cluster.version, cluster.error = 1, NoReply("silent")
    assert cache.get("a", cluster.fetch, 60).age() == (first.when, True)
    with pytest.raises(NoReply):
        cache.get("b", cluster.fetch, 60)
    cluster.version, cluster.error = 2, None
    assert not cache.get("a", cluster.fetch, 60).stale


def test_a_refusal_is_raised_although_there_is_an_older_value(cache, cluster):
    cache.get("a", cluster.fetch, 60)
    cluster.version, cluster.error = 1, Invalid("no")
    with pytest.raises(Invalid):
        cache.get("a", cluster.fetch, 60)


def test_a_key_is_refreshed_in_the_background_only_while_it_is_read(cache, cluster, monkeypatch):
    cache.get("a", cluster.fetch, 60, refresh_every=0.01)
    with gevent.Timeout(10):
        while cache.peek("a") < 3:
            gevent.sleep(0.01)
    monkeypatch.setattr(query_cache, "IN_USE", 0.0)
    gevent.sleep(0.05)
    fetches = cluster.fetches
    gevent.sleep(0.05)
    assert cluster.fetches == fetches

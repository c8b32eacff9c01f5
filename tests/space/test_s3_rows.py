"""The gateway's rows for states that a small real cluster does not have. The agent is a fake."""

from __future__ import annotations

import errno
import time
from collections.abc import Iterator
from types import SimpleNamespace
from typing import Any

import pytest

from calamari_agent import cap_fixes
from calamari_agent.protocol.packing import packed
from calamari_agent.s3.own_user import PoolFull
from calamari_api.breakdown import BreakdownRow
from cthulhu.cluster.sync_objects import SyncObjects
from cthulhu.cluster.view import ClusterView
from cthulhu.errors import CommandRefused
from cthulhu.storage.breakdown import pool, s3, s3_sums
from cthulhu.storage.breakdown.statistics import PoolStatistics
from cthulhu.storage.breakdown.subject import Subject
from cthulhu.storage.s3 import buckets
from cthulhu.storage.s3.documents import lifecycle_of

DATA, EXTRA = "z.rgw.buckets.data", "z.rgw.buckets.non-ec"
POOLS = [
    SimpleNamespace(id=number, name=name, application_metadata={"rgw": {}}, flags=())
    for number, name in enumerate((DATA, EXTRA, ".rgw.root"))
]
NO_GARBAGE = {"pools": {}, "read": 0, "left": 0, "after": {}}


def bucket(size: int, **more: Any) -> dict[str, Any]:
    plain = {"uploads": 0, "upload_bytes": 0, "old_version_bytes": 0, "objects": 5000}
    place = {"owner": "ann", "instance": "z.1.1", "placement": "default-placement"}
    return {**plain, **place, "used_bytes": size, "stored_bytes": size, **more}


def page(after: list[str] | None = None, **sums: Any) -> dict[str, Any]:
    by_class = {it: {"STANDARD": sums.pop(it, 0)} for it in ("uploads", "versions", "current")}
    return {"buckets": [{"idle_bytes": 0, **by_class, **sums}], "after": after}


class Cluster(ClusterView):
    osd_map: Any = SimpleNamespace(pools=POOLS, is_at_least=lambda _: True)

    def __init__(self) -> None:
        nothing: Any = None
        agent: Any = SimpleNamespace(ask=self.answer)
        super().__init__("fsid", "ceph", SyncObjects(), nothing, agent)
        self.buckets: dict[str, Any] = {}
        self.replies: dict[str, Any] = {
            "zone_pools": [[DATA, "data", "default-placement"]],
            "in-use": True,
            "gc read": NO_GARBAGE,
        }
        self.asked: list[tuple[str, Any]] = []

    def answer(self, commands: Any, *_: Any, **__: Any) -> list[Any]:
        ((words, arguments),) = commands
        name = words.split(" ", 2)[2]
        self.asked.append((name, arguments))
        if name == "bucket ls":
            return [{"digest": str(len(self.buckets)), "names": packed(list(self.buckets))}]
        if name == "bucket read":
            return [packed({each: self.buckets[each] for each in arguments["ids"]})]
        reply = self.replies[name]
        if isinstance(reply, Exception):
            raise reply
        return [next(reply) if isinstance(reply, Iterator) else reply]

    def subject(self, stored: int) -> Subject:
        figures = {
            0: PoolStatistics(stored, stored, 0, 9, 0, 0),
            1: PoolStatistics(1, 1, 0, 3, 0, 0),
        }
        statistics: Any = SimpleNamespace(pools=figures, when=time.time())
        data_pool: Any = POOLS[0]
        return Subject(self, data_pool, statistics)

    def rows(self, stored: int) -> dict[str, BreakdownRow]:
        return {row.kind: row for row in s3.rows(self.subject(stored))}

    def sizes(self, stored: int) -> dict[str, tuple[int, str]]:
        return {kind: (row.bytes, row.accuracy) for kind, row in self.rows(stored).items()}

    def measure(self, *pages: dict[str, Any]) -> None:
        self.replies["bucket amounts"] = iter(pages)
        list(s3.measure(self.subject(1)))

    def change(self, name: str, **fields: Any) -> None:
        self.buckets[name] |= fields
        buckets.inventory(self).measured([name])


@pytest.fixture
def view() -> Iterator[Cluster]:
    made = Cluster()
    yield made
    made.close()


def test_a_key_without_caps_gets_a_bound_and_causes_one_query(view: Cluster) -> None:
    view.replies["zone_pools"] = CommandRefused(errno.EPERM, "The key lacks the cap")
    assert view.sizes(500) == {"s3": (500, "at_most"), "uploads": (0, "at_least")}
    rows = view.rows(500)
    assert "The key lacks the cap" in str(rows["s3"].message)
    assert "3 uploads" in str(rows["uploads"].message)
    assert len(view.asked) == 1


def test_a_fix_that_is_not_about_caps_stays_in_the_message() -> None:
    full = PoolFull("z.rgw.meta", "the S3 user cannot be created").message
    assert pool._without_command_for_caps(full) == full
    lacking = f"The key lacks a cap (fix: {cap_fixes.grant('client.a', None, {'osd': 'allow r'})})"
    shortened = pool._without_command_for_caps(lacking)
    assert shortened == f"The key lacks a cap. {pool.CAPS_OF_CONNECTION}"


def test_looking_does_not_create_the_agents_user(view: Cluster) -> None:
    view.replies["in-use"] = False
    assert view.sizes(500) == {"s3": (500, "at_most")}
    assert not any(name.startswith("bucket") for name, _ in view.asked)


def test_a_bucket_without_statistics_makes_the_live_data_a_bound(view: Cluster) -> None:
    view.buckets = {"a": bucket(100), "b": {"error": "It cannot be read"}}
    assert view.sizes(500) == {"s3": (500, "at_most")}


def test_garbage_whose_queue_cannot_be_read_is_what_the_buckets_do_not_count(view: Cluster) -> None:
    view.buckets, view.replies["gc read"] = {"a": bucket(100)}, CommandRefused(errno.EIO, "odd")
    assert view.sizes(500) == {"s3": (100, "exact"), "garbage": (400, "estimate")}


def test_a_long_queue_of_garbage_is_extrapolated_until_it_is_measured(view: Cluster) -> None:
    def part(size: int, read: int, left: int) -> dict[str, Any]:
        pools = {DATA: {"buckets": {"z.1.1": size}, "due_at": 5}}
        return {"pools": pools, "read": read, "left": left, "after": {"gc.0": read}}

    view.buckets, first = {"a": bucket(100)}, part(100, 10, 20)
    view.replies["gc read"] = iter([first, first, part(300, 20, 0), first])
    assert view.sizes(500)["garbage"] == (300, "estimate")
    view.measure()
    row = view.rows(500)["garbage"]
    assert (row.bytes, row.accuracy, row.largest[0].id) == (400, "exact", "a")
    assert row.fix
    assert row.fix.body == {"include_all": False}, "it is due"


def test_buckets_that_count_more_than_the_pool_stores_are_an_estimate(view: Cluster) -> None:
    view.buckets = {"a": bucket(900)}
    assert view.sizes(500) == {"s3": (900, "estimate")}


def test_a_listing_that_was_cut_short_is_a_lower_bound_and_is_continued(view: Cluster) -> None:
    view.buckets = {"a": bucket(500, old_version_bytes=None)}
    assert view.sizes(500) == {"s3": (500, "at_most"), "old_versions": (0, "at_least")}
    position = ["versions", "key", "id"]
    view.replies["bucket amounts"] = page(position, versions=100)
    next(s3.measure(view.subject(500)))
    assert view.sizes(500) == {"s3": (400, "at_most"), "old_versions": (100, "at_least")}
    view.measure(page(versions=200))
    assert [it["after"] for name, it in view.asked if "amounts" in name] == [None, position]
    assert view.sizes(500) == {"s3": (200, "exact"), "old_versions": (300, "exact")}


def test_the_amounts_of_a_changed_bucket_are_estimates_and_of_a_new_one_unknown(
    view: Cluster,
) -> None:
    view.buckets = {"a": bucket(500, old_version_bytes=None)}
    view.measure(page(versions=300))
    view.change("a", used_bytes=400, stored_bytes=400)
    assert view.sizes(400) == {"s3": (200, "estimate"), "old_versions": (200, "estimate")}
    view.change("a", instance="z.1.2")
    assert view.sizes(400) == {"s3": (400, "at_most"), "old_versions": (0, "at_least")}


def test_the_amounts_of_a_compressed_bucket_shrink_with_it(view: Cluster) -> None:
    view.buckets = {"a": bucket(1000, stored_bytes=500, old_version_bytes=None)}
    view.measure(page(versions=600))
    assert view.sizes(500) == {"s3": (200, "estimate"), "old_versions": (300, "estimate")}


@pytest.mark.parametrize(("idle", "has_fix", "warns"), [(0, 0, 1), (100, 1, 1), (300, 1, 0)])
def test_the_offered_abort_spares_uploads_that_may_be_in_progress(
    view: Cluster, idle: int, has_fix: int, warns: int
) -> None:
    view.buckets = {"t/a": bucket(500, uploads=2, upload_bytes=None)}
    view.measure(page(uploads=300, idle_bytes=idle))
    row = view.rows(500)["uploads"]
    (named,) = row.largest
    assert (bool(named.fix), bool(named.message), bool(row.fix)) == (has_fix, warns, not warns)
    if named.fix:
        call = "bucket/t%2Fa/command/abort_uploads", {"older_than": 86400}
        assert (named.fix.path, named.fix.body) == call


def test_the_abort_of_unmeasured_uploads_says_which_it_keeps(view: Cluster) -> None:
    view.buckets = {"a": bucket(500, uploads=2, upload_bytes=None)}
    (named,) = view.rows(500)["uploads"].largest
    assert named.fix
    assert "within a day are kept" in str(named.message)


def test_the_offered_lifecycle_keeps_the_rules_and_is_offered_once(view: Cluster) -> None:
    rule = {"ID": "expire-old-versions", "Status": "Enabled", "Filter": {"Prefix": "logs/"}}
    present = {"Rules": [rule | {"NoncurrentVersionExpiration": {"NoncurrentDays": 9}}]}
    view.buckets = {"a": bucket(500, old_version_bytes=None, lifecycle=present)}
    view.measure(page(versions=300))
    fix = view.rows(500)["old_versions"].fix
    assert fix
    rules = lifecycle_of(fix.body["lifecycle"], present)
    assert rules
    assert [each["ID"] for each in rules["Rules"]] == [rule["ID"], "expire-old-versions-2"]
    view.change("a", lifecycle=rules)
    (named,) = view.rows(500)["old_versions"].largest
    assert (named.fix, "1 day after" in str(named.message)) == (None, True)


def test_unchanged_buckets_are_added_up_once(
    view: Cluster, monkeypatch: pytest.MonkeyPatch
) -> None:
    view.buckets = {"a": bucket(500)}
    view.rows(500)
    view.rows(500)  # the first use of the agent's user has expired `is_in_use`
    view.asked.clear()
    monkeypatch.setattr(s3, s3_sums.sums_of.__name__, None)
    assert (view.sizes(500), view.asked) == ({"s3": (500, "exact")}, [])

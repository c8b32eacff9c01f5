"""Crash reports, out of answers like those of Ceph 16.2."""

from __future__ import annotations

from typing import Any

import pytest

from cthulhu.cluster.view import ClusterView
from cthulhu.resources.crash import RESOURCE, CrashRequestFactory

NEW: dict[str, Any] = {
    "crash_id": "2026-11-21T17:20:22.230570Z_6f1d",
    "timestamp": "2026-11-21T17:20:22.230570Z",
    "entity_name": "osd.3",
    "utsname_hostname": "node1",
    "backtrace": ["(one()+0x1) [0x55]"],
    "os_id": "debian",
}
OLD: dict[str, Any] = {
    "crash_id": "2019-05-29_10:01:00.123456Z_77aa",
    "timestamp": "2019-05-29 10:01:00.123456Z",
    "archived": "2019-06-01 08:00:00",
}


class Answering(ClusterView):
    """A view whose managers keep these two."""

    def __init__(self) -> None:
        self.name = "ceph"

    def ask(self, commands: Any, timeout: float = 0) -> list[Any]:
        ((prefix, given),) = commands
        if prefix == "crash ls":
            return [[OLD, NEW]]
        assert prefix == "crash info"
        return [next(crash for crash in (OLD, NEW) if crash["crash_id"] == given["id"])]


def test_all_times_have_one_format() -> None:
    old, new = RESOURCE.rows(Answering())
    assert (old.timestamp, old.archived) == (
        "2019-05-29T10:01:00.123456+00:00",
        "2019-06-01T08:00:00+00:00",
    )
    assert (new.timestamp, new.archived) == ("2026-11-21T17:20:22.230570+00:00", None)


def test_one_is_reported_with_its_backtrace() -> None:
    _, row = RESOURCE.rows(Answering())
    assert RESOURCE.one(Answering(), row).backtrace == ["(one()+0x1) [0x55]"]


@pytest.mark.parametrize(("crash", "changes"), [(NEW, True), (OLD, False)])
def test_a_crash_is_archived_once(crash: dict[str, Any], changes: bool) -> None:
    plan = CrashRequestFactory(Answering()).archive(crash["crash_id"])
    assert (plan is not None) == changes
    if plan is not None:
        assert plan.commands == [("crash archive", {"id": crash["crash_id"]})]

"""An empty reply of the manager means idle only once it has counted for long enough."""

from __future__ import annotations

import errno
from functools import cache
from types import SimpleNamespace
from typing import Any

import pytest

from cthulhu.errors import CalamariError, CommandRefused
from cthulhu.storage.rbd import load


class View:
    def __init__(self, application: str = "rbd") -> None:
        pool = SimpleNamespace(name="rbd", application_metadata={application: {}})
        self.osd_map = SimpleNamespace(pools=[pool])
        self.manager_contact = SimpleNamespace(lost=False)
        self.manager = {"epoch": 1}
        self.error: Exception | None = None
        self.state = cache(lambda kind: kind())

    def ask(self, commands: Any, timeout: float) -> list[Any]:
        if self.error:
            raise self.error
        return [self.manager, {"stat_descriptors": [], "pool_descriptors": {}, "stats": []}]


def test_measuring_begins_anew_after_a_pause_and_with_another_manager(
    monkeypatch: pytest.MonkeyPatch,
) -> None:
    view: Any = View()

    def at(*moments: float) -> list[str]:
        states = []
        for now in moments:
            monkeypatch.setattr(load, "time", SimpleNamespace(monotonic=lambda now=now: now))
            states.append(load.measure(view)[0])
        return states

    assert at(0, 15, 25, 80) == ["measuring", "measuring", "idle", "idle"]
    assert at(145, 170) == ["measuring", "idle"]
    view.manager = {"epoch": 2}
    assert at(175, 200) == ["measuring", "idle"]


def test_nothing_is_asked_without_rbd_pools_or_without_a_manager() -> None:
    files: Any = View("cephfs")
    lost: Any = View()
    lost.manager_contact.lost = True
    files.error = lost.error = AssertionError("asked")
    assert (load.measure(files), load.measure(lost)) == (("no_pools", {}), ("no_manager", {}))


@pytest.mark.parametrize(("code", "status"), [(errno.EINVAL, 503), (errno.EACCES, 403)])
def test_a_manager_that_is_not_ready_is_not_the_caller_s_fault(code: int, status: int) -> None:
    view: Any = View()
    view.error = CommandRefused(code, "no")
    with pytest.raises(CalamariError) as raised:
        load.measure(view)
    assert raised.value.status == status


def test_the_latency_of_rare_operations_is_that_of_one() -> None:
    """One write of 10 ms in 5 s."""
    assert load.latency(10e6 / 5, 1 / 5) == pytest.approx(0.010)
    assert (load.latency(10e6, 50), load.latency(0, 0)) == (0.010, None)

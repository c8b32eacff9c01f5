"""AgentKeeper: who is synced when, what is restarted, and what is told of a failure.

The minion is played here; test_new_host.py has a real one.
"""

from __future__ import annotations

import shutil
from collections.abc import Callable
from pathlib import Path
from typing import Any, cast

import gevent
import pytest

from cthulhu.provisioning import agents
from cthulhu.provisioning.agents import SOURCE, AgentKeeper, shipped_version
from cthulhu.remote.jobs import FunctionMissing, Jobs, NoAnswer
from tests.fixtures.service.world import Clock, World

MINION = "node1.example.com"
OURS, OLD = "2.0.0+new", "2.0.0+old"


class Minion:
    """Answers as Salt would: the agent finds itself newer than the minion `renewals` times."""

    def __init__(self) -> None:
        self.called: list[str] = []
        self.renewals = 0
        self.fails: dict[str, Exception] = {}

    def run(self, minion_id: str, function: str, *_: Any, **__: Any) -> Any:
        assert minion_id == MINION
        self.called.append(function.rpartition(".")[2])
        if function in self.fails:
            raise self.fails[function]
        if function == "saltutil.sync_all":
            return {"modules": [], "engines": []}
        if function != "ceph.renew_minion":
            return True
        self.renewals -= 1
        return self.renewals >= 0


@pytest.fixture
def minion() -> Minion:
    return Minion()


@pytest.fixture
def clock() -> Clock:
    return Clock()


@pytest.fixture
def keeper(
    world: World, minion: Minion, clock: Clock, monkeypatch: pytest.MonkeyPatch
) -> AgentKeeper:
    monkeypatch.setattr(agents, "REFRESH", 0.0)
    monkeypatch.setattr(agents, "FIRST_BACKOFF", 0.01)
    return AgentKeeper(cast(Jobs, minion), world.eventer, lambda: OURS, clock)


def settle(until: Callable[[], object]) -> None:
    with gevent.Timeout(20):
        while not until():
            gevent.sleep(0.001)


def test_a_host_is_synced_when_it_starts_and_again_after_its_restart(
    keeper: AgentKeeper, minion: Minion
) -> None:
    minion.renewals = 1
    keeper.on_start(MINION)
    settle(lambda: len(minion.called) == 3)
    keeper.on_start(MINION)
    settle(lambda: len(minion.called) == 6)
    keeper.on_report(MINION, OURS)
    gevent.sleep(0.02)
    assert minion.called == ["ping", "sync_all", "renew_minion"] * 2
    assert keeper.sync_error(MINION) is None


@pytest.fixture
def acquainted(world: World, minion: Minion) -> AgentKeeper:
    """It knows that the minion had the current agent."""
    world.heartbeat(MINION, agent_version=OURS)
    jobs = cast(Jobs, minion)
    return AgentKeeper(jobs, world.eventer, lambda: OURS, server_of=world.servers.of_minion)


def test_a_host_that_reconnects_with_the_current_agent_gets_no_job(
    acquainted: AgentKeeper, minion: Minion, monkeypatch: pytest.MonkeyPatch
) -> None:
    monkeypatch.setattr(agents, "REPORT_WAIT", 0.01)
    acquainted.on_start(MINION)
    acquainted.on_report(MINION, OURS)
    gevent.sleep(0.05)
    assert minion.called == []


def test_a_host_that_has_lost_its_agent_gets_it_again(
    acquainted: AgentKeeper, minion: Minion, monkeypatch: pytest.MonkeyPatch
) -> None:
    monkeypatch.setattr(agents, "REPORT_WAIT", 0.01)
    acquainted.on_start(MINION)
    settle(lambda: "renew_minion" in minion.called)


def test_a_host_that_starts_with_another_agent_does_not_wait(
    acquainted: AgentKeeper, minion: Minion, monkeypatch: pytest.MonkeyPatch
) -> None:
    monkeypatch.setattr(agents, "REPORT_WAIT", 3600.0)
    minion.renewals = 1
    acquainted.on_start(MINION)
    gevent.sleep(0.01)
    assert minion.called == []
    acquainted.on_report(MINION, OLD)
    settle(lambda: "renew_minion" in minion.called)


def test_an_older_agent_is_replaced_once_however_often_it_reports(
    keeper: AgentKeeper, minion: Minion
) -> None:
    minion.renewals = 1
    for _ in range(3):
        keeper.on_report(MINION, OLD)
        settle(lambda: "renew_minion" in minion.called)
        gevent.sleep(0.01)
    assert minion.called == ["ping", "sync_all", "renew_minion"]


def test_a_host_that_keeps_its_old_agent_emits_one_event(
    keeper: AgentKeeper, minion: Minion, world: World
) -> None:
    keeper.on_report(MINION, OLD)
    settle(lambda: keeper.sync_error(MINION))
    assert "module_dirs" in (keeper.sync_error(MINION) or "")
    settle(lambda: minion.called.count("sync_all") > 2)  # it is tried again
    keeper.on_report(MINION, OURS)
    assert keeper.sync_error(MINION) is None
    assert [severity for severity, _ in world.events()] == ["WARNING", "RECOVERY"]


def test_a_master_that_has_no_agent_to_give_is_named(
    keeper: AgentKeeper, minion: Minion, world: World
) -> None:
    minion.fails = {"ceph.renew_minion": FunctionMissing("'ceph.renew_minion' is not available.")}
    keeper.on_start(MINION)
    settle(lambda: keeper.sync_error(MINION))
    assert f"file_roots must include {SOURCE}" in world.events()[0][1]


def test_a_silent_host_is_no_failure_and_is_asked_again_as_soon_as_it_reports(
    keeper: AgentKeeper, minion: Minion, world: World, monkeypatch: pytest.MonkeyPatch
) -> None:
    monkeypatch.setattr(agents, "FIRST_BACKOFF", 3600.0)
    minion.fails = {"test.ping": NoAnswer("silent")}
    keeper.on_accepted([MINION])
    settle(lambda: minion.called)
    gevent.sleep(0.01)
    assert minion.called == ["ping"]
    minion.fails, minion.renewals = {}, 1
    keeper.on_report(MINION, OLD)
    settle(lambda: "renew_minion" in minion.called)
    assert world.events() == []


def test_the_version_is_that_of_the_code_wherever_salt_keeps_it(tmp_path: Path) -> None:
    for name in ("_modules", "_utils", "_engines"):
        shutil.copytree(SOURCE / name, tmp_path / name)
        shutil.copytree(SOURCE / name, tmp_path / "extmods" / name.strip("_"))
    (tmp_path / "extmods/_utils").symlink_to("utils")
    assert shipped_version(tmp_path) == shipped_version()
    assert shipped_version(tmp_path / "extmods") == shipped_version()
    with (tmp_path / "_engines/ceph_watch.py").open("a") as engine:
        engine.write("# changed\n")
    assert shipped_version(tmp_path) != shipped_version()

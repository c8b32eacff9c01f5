"""No sequence of unforced calls takes a PG below min_size or loses the quorum."""

from __future__ import annotations

from random import Random

import pytest

from cthulhu.orchestrator import disruptions

from .lagging import Lagging


def run(seed: int, monkeypatch: pytest.MonkeyPatch) -> Lagging:
    chance = Random(seed)
    model = Lagging(chance)
    monkeypatch.setattr(disruptions, "now", model.now)
    placed = [(name, daemon) for name, host in model.hosts.items() for daemon in host.daemons]
    mons = [it for it in placed if it[1].startswith("mon.")]
    for _ in range(60):
        host, daemon = chance.choice(chance.choice([placed, placed, mons]))
        match chance.choice(
            ["call"] * 8 + ["start"] * 3 + ["enter", "exit", "exit", "roll", "crash"]
        ):
            case "call":
                model.call(chance.choice(["stop", "restart", "restart"]), host, daemon)
            case "start":
                stopped = [it for it in placed if it[1] not in model.serving]
                model.call("start", *chance.choice(stopped or placed))
            case "enter":
                model.enter_maintenance(host)
            case "exit":
                for each in model.hosts.values():
                    each.desired.maintenance = False
            case "roll" if not model.cluster.daemon_actions:
                model.restart_service(chance.choice(["mon", "osd.all"]))
            case "crash":
                model.restart_cthulhu()
        model.reconcile()
        model.run(chance.choice([0, 0.3, 2, 5]))
    model.run(300)
    return model


@pytest.mark.parametrize(
    "seeds", [range(40), pytest.param(range(40, 2000), marks=pytest.mark.soak)], ids=str
)
@pytest.mark.timeout(1200)
@pytest.mark.thorough
def test_concurrent_calls_with_lagging_statistics_and_restarts_cause_no_outage(seeds, monkeypatch):
    admitted = refused = 0
    for seed in seeds:
        try:
            model = run(seed, monkeypatch)
        except AssertionError as error:
            pytest.fail(f"seed {seed}: {error}")
        admitted, refused = admitted + model.admitted, refused + model.refused
    assert admitted > 5 * len(seeds)
    assert refused > 5 * len(seeds)

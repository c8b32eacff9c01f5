"""Reservations and rolling reboots on a model, with several callers, failing OSDs and kills."""

from __future__ import annotations

from collections import Counter
from random import Random

import pytest
from cthulhu.maintenance.records import Series, Turn

from calamari_api.resources.rolling_reboot import RollingRebootCreate
from cthulhu.rados.flags.scopes import ScopedFlag

from .model_cluster import FSID, HOSTS, Model


@pytest.fixture
def model():
    return Model(Random(0))


def granted(model, host, **more):
    name = model.reserve(host, **more)
    model.until(lambda: model[name].state == "granted")
    return name


def wait(model, ticks=20):
    for _ in range(ticks):
        model.tick()


def roll(model, **given):
    """Returns a function for the series, which a kill replaces."""
    turns = [Turn(host=host, domain=f"rack{n // 2}") for n, host in enumerate(HOSTS)]
    known = {"fsid": FSID, "user": "a", "created_at": model.now, "turns": turns}
    model.series.save(Series(id="s", given=RollingRebootCreate(**given), **known))
    return lambda: model.series.by_id["s"]


def test_hosts_of_one_rack_go_together_and_those_of_another_wait(model):
    granted(model, "h2")
    other = model.reserve("h5")
    granted(model, "h3")
    assert model[other].state == "queued"
    assert "osd.2 (h2 is reserved)" in model[other].status


def test_a_release_before_the_reboot_frees_no_other_host(model):
    first, second = granted(model, "h0"), model.reserve("h3")
    model.release(first)
    wait(model)
    assert "Waiting for h0 to reboot" in model[first].status
    assert model[second].state == "queued"
    model.reboot("h0")
    model.until(lambda: model[second].state == "granted")
    assert model[first].state == "complete"


def test_daemons_that_an_update_has_restarted_do_not_pass_for_the_reboot_that_follows(model):
    first = granted(model, "h3")
    model.restart_daemons("h3")
    model.release(first)
    wait(model, 5)
    assert model[first].state == "returning"


def test_an_expired_one_keeps_even_a_harmless_host_waiting(model):
    first = granted(model, "h2", expires_in=10)
    second = model.reserve("h3")
    wait(model)
    assert model[first].row(model.now).is_overdue
    assert model[second].status == "Waiting for h2, whose reservation has expired"


@pytest.mark.parametrize("is_earlier", [True, False])
def test_the_flag_of_somebody_else_stays(model, is_earlier):
    theirs = {ScopedFlag("noout", "host", "h3"): "a new disk"}
    model.flags |= theirs if is_earlier else {}
    name = granted(model, "h3")
    model.flags |= theirs
    model.release(name, finished=True)
    model.until(lambda: model[name].state == "complete")
    assert model.flags == theirs


@pytest.mark.parametrize("function", ["update_packages", "reboot"])
def test_a_failure_halts_the_series_until_it_is_resumed(model, function):
    model.failing = {("h2", function)}
    series = roll(model, return_within=300)
    model.until(lambda: series().halted)
    wait(model)
    assert "E: no" in series().halted
    assert not model.boots.keys() & {"h2", "h4", "h5"}
    model.failing, series().halted = set(), ""
    model.until(lambda: series().ended_at)
    assert model.boots == Counter(HOSTS)


def test_a_series_waits_for_its_window_and_can_be_cancelled(model):
    series = roll(model, windows=["Wed"])
    wait(model)
    assert "h0: Waiting for the next time window" in series().row().status
    model.now += 3 * 86400
    model.until(lambda: model.boots)
    series().cancelled = "Cancelled by a"
    model.until(lambda: series().ended_at)
    assert [turn.stage for turn in series().turns] == ["done", *["skipped"] * 5]
    assert (model.flags, model.down) == ({}, set())


@pytest.mark.parametrize("update", [True, False])
def test_only_hosts_that_need_it_are_rebooted_if_that_is_asked_for(model, update):
    series = roll(model, only_if_needed=True, update_packages=update)
    model.until(lambda: series().ended_at)
    assert (model.boots, len(model.requests)) == ({"h3": 1}, 1 + len(HOSTS) * update)


@pytest.mark.thorough
@pytest.mark.parametrize(
    "seed", [*range(20), *(pytest.param(seed, marks=pytest.mark.slow) for seed in range(20, 200))]
)
def test_no_grant_is_harmful_and_no_host_reboots_twice(seed):
    """The model checks each grant and each order to reboot."""
    chance = Random(seed)
    model = Model(chance, faults=0.02)
    series = roll(model, return_within=600)
    callers = [model.reserve(chance.choice(HOSTS)) for _ in range(3)]
    by_callers = Counter(model[name].host for name in callers)
    victim = chance.choice([None, 0, 1, 2, 3])

    def act():
        for name in callers:
            if model[name].row(model.now).state == "granted" and chance.random() < 0.3:
                model.release(name)
                model.reboot(model[name].host)
        if chance.random() < 0.05:
            model.down.add(f"osd.{chance.randrange(len(HOSTS))}")
        if victim is not None and series().turns[victim].is_ordered:
            model.lost = {f"osd.{victim}"}
        return series().halted or (series().ended_at and not model.reservations.open(FSID))

    model.until(act)
    if victim is not None:
        assert f"h{victim} has not returned in time" in series().halted
        # The monitors may not have answered in the pass that halted it
        model.until(lambda: f"osd.{victim} to be back" in series().turns[victim].status, ticks=10)
        wait(model)
        assert not any(turn.is_ordered for turn in series().turns[4:])
        victim, model.lost = None, set()
        wait(model)
        series().halted = ""
        model.series.save(series())
        model.until(act)
    assert series().row().state == "complete"
    assert (model.boots, model.flags) == (Counter(HOSTS) + by_callers, {})

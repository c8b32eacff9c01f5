"""A raised full ratio stays below its limit, and always goes back to what people have chosen."""

from __future__ import annotations

from types import SimpleNamespace

import pytest
from msgspec.structs import replace

from cthulhu.errors import ClusterUnavailable, Conflict, NotFound
from cthulhu.rados.holds import full_ratio, headroom

from . import stand_ins

pytestmark = pytest.mark.thorough
KIB = 4 << 30
"""Each OSD has 4 TiB."""


@pytest.fixture
def space(site, monkeypatch):
    """Give the model ratios and OSDs of one fill, which Ceph marks as full above the ratio."""
    state = SimpleNamespace(full=0.95, backfillfull=0.9, fill=0.951)
    osd_map, by_monitors, ask = site.ceph.osd_map, site.ceph._by_monitors, stand_ins.Monitor.ask

    def map_with_ratios():
        plain, marks = osd_map(), ("full",) * (state.fill > state.full)
        osds = [replace(osd, state=(*osd.state, *marks)) for osd in plain.osds]
        return replace(
            plain, osds=osds, full_ratio=state.full, backfillfull_ratio=state.backfillfull
        )

    def execute(command, given):
        if not command.endswith("-ratio"):
            return by_monitors(command, given)
        setattr(state, command.split("-")[1], given["ratio"])
        site.ceph.epoch += 1
        return None

    def answer(monitor, commands, *more, **keywords):
        if commands[0][0] == "osd df":
            options = [[] for _ in commands[1:]]
            used = round(state.fill * KIB)
            sizes = {"kb": KIB, "kb_used": used, "kb_avail": KIB - used, "kb_used_data": used}
            sizes |= {"kb_used_omap": 0, "kb_used_meta": 0}
            return [{"nodes": [{"id": osd, **sizes} for osd in site.ceph.osds]}, *options]
        return ask(monitor, commands, *more, **keywords)

    site.ceph.osd_map, site.ceph._by_monitors = map_with_ratios, execute
    monkeypatch.setattr(stand_ins.Monitor, "ask", answer)
    fill(site, state, 0.951)
    return state


def fill(site, space, share):
    space.fill = share
    site.ceph.epoch += 1
    site.tick()


def raise_ratio(site, seconds=100):
    site.call("POST", "raised_ratio", expires_in=seconds)
    site.wait(10)


def look_for_room(site):
    fills = headroom.read_figures(site.monitor.view).fills
    full_ratio.end_if_there_is_room(site.manager.holds, site.monitor, fills)
    site.wait(10)


def test_it_is_restored_at_its_deadline_with_a_warning_although_the_server_restarts(site, space):
    raise_ratio(site)
    site.restart()
    site.wait(10)
    assert (space.full, space.backfillfull) == (0.961, 0.9)
    assert "raised from 0.95 to 0.961" in site.work("setting")[0].status
    site.until(lambda: not site.work(), 150)
    assert space.full == 0.95
    assert any("blocks writes again" in event for event in site.events)


def test_it_is_restored_only_once_the_osds_are_well_below_the_former_ratio(site, space):
    raise_ratio(site)
    for share, ratio in ((0.949, 0.961), (0.94, 0.95)):
        fill(site, space, share)
        look_for_room(site)
        assert space.full == ratio
    assert not site.work()


def test_repeated_raises_stop_at_the_limit_and_a_cancel_restores_the_first_value(site, space):
    raise_ratio(site)
    raise_ratio(site)
    assert space.full == 0.961  # its room was not used up
    fill(site, space, 0.962)
    raise_ratio(site)
    assert space.full == 0.965
    fill(site, space, 0.966)
    with pytest.raises(Conflict, match="refuse all writes at 97 %"):
        raise_ratio(site)
    site.call("DELETE", "raised_ratio/full")
    site.wait(10)
    assert (space.full, site.work()) == (0.95, [])


@pytest.mark.refuses("raised_ratio delete")
def test_it_is_not_restored_early_while_that_would_block_writes_again(site, space):
    raise_ratio(site)
    with pytest.raises(Conflict, match="add to accept_risks: io_blocked"):
        site.call("DELETE", "raised_ratio/full")
    site.call("DELETE", "raised_ratio/full", accept_risks=["io_blocked"])
    site.wait(10)
    assert space.full == 0.95


def test_the_first_value_is_restored_although_a_second_raise_has_failed(site, space):
    raise_ratio(site)
    fill(site, space, 0.962)
    site.failing = {"osd set-full-ratio"}
    raise_ratio(site)
    site.failing = set()
    site.until(lambda: not site.work(), 250)
    assert space.full == 0.95


def test_a_restore_that_fails_is_tried_again(site, space):
    raise_ratio(site, 20)
    site.failing = {"osd set-full-ratio"}
    site.wait(30)
    site.failing = set()
    site.until(lambda: not site.work(), 150)
    assert space.full == 0.95


def test_a_ratio_that_a_person_sets_meanwhile_stays(site, space):
    raise_ratio(site, 40)
    site.by_hand("osd set-full-ratio", ratio=0.955)
    site.wait(60)
    assert (space.full, site.work()) == (0.955, [])
    with pytest.raises(NotFound):
        site.call("DELETE", "raised_ratio/full")


def test_it_does_not_go_below_a_backfillfull_ratio_that_a_person_has_raised(site, space):
    raise_ratio(site, 40)
    site.by_hand("osd set-backfillfull-ratio", ratio=0.955)
    site.until(lambda: not site.work(), 100)
    assert space.full == 0.955


def test_it_is_not_raised_without_current_figures_or_without_a_full_osd(site, space):
    site.monitor.view.manager_contact.doubt = SimpleNamespace(sentence="No manager answers")
    with pytest.raises(ClusterUnavailable):
        raise_ratio(site)
    site.monitor.view.manager_contact.doubt = None
    fill(site, space, 0.9)
    with pytest.raises(Conflict, match="No OSD is full"):
        raise_ratio(site)
    assert not site.work()

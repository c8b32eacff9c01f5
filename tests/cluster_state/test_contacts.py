"""When the silence of a cluster means something: that depends on how often it is reported."""

from __future__ import annotations

from pathlib import Path

import pytest

from cthulhu.cluster.contacts import Contacts
from tests.fixtures.service.world import Clock, config


@pytest.fixture
def clock() -> Clock:
    return Clock()


@pytest.fixture
def contacts(tmp_path: Path, clock: Clock) -> Contacts:
    """Of a server that has been running for a while."""
    contacts = Contacts(config(tmp_path), clock)
    clock.advance(1000)
    return contacts


def test_a_cluster_that_is_watched_is_stale_after_seconds_and_late_after_a_minute(
    contacts: Contacts,
) -> None:
    contacts.observe("a", {"period": 5}, 0.0)
    assert (contacts.is_stale(15), contacts.is_stale(16)) == (False, True)
    assert (contacts.is_late(60), contacts.is_late(61)) == (False, True)


def test_a_cluster_that_is_reported_each_minute_is_not_late_between_two_reports(
    contacts: Contacts,
) -> None:
    contacts.observe("a", {"period": 60}, 0.0)
    for age in (61, 75, 120):
        assert not contacts.is_late(age)
        assert not contacts.is_stale(age)
    assert contacts.is_late(121)
    assert contacts.is_stale(121)


def test_a_silent_host_does_not_set_the_heartbeat_period(contacts: Contacts, clock: Clock) -> None:
    contacts.observe("watched", {"period": 5}, 0.0)
    clock.advance(40)
    contacts.observe("hourly", {"period": 60}, 0.0)
    assert not contacts.is_stale(70)
    assert not contacts.is_late(70)


def test_after_a_start_a_cluster_has_time_for_its_first_report(
    tmp_path: Path, clock: Clock
) -> None:
    contacts = Contacts(config(tmp_path), clock)
    clock.advance(70)
    assert not contacts.is_late(3600)
    assert contacts.is_stale(3600)
    clock.advance(21)
    assert contacts.is_late(3600)

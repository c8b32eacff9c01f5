"""What one process remembers must not outlive a change that another process makes."""

from __future__ import annotations

import os
from pathlib import Path
from typing import Any

import pytest
from django.test import Client
from pytest_django.fixtures import DjangoAssertNumQueries

from calamari_rest.auth_cache import MAX_AGE, AuthCache, _touch
from calamari_rest.roles import Role
from tests.fixtures.web.fake_cthulhu import FakeCthulhu
from tests.fixtures.web.in_process import CLUSTER, client_of

pytestmark = pytest.mark.usefixtures("web_in_process")


def test_the_second_request_of_a_session_asks_the_database_nothing(
    db: None, cthulhu: FakeCthulhu, django_assert_num_queries: DjangoAssertNumQueries
) -> None:
    client = client_of(Role.READ_WRITE)
    client.get(f"{CLUSTER}/osd")
    with django_assert_num_queries(0):
        assert client.get(f"{CLUSTER}/osd").status_code == 200


def test_a_change_in_another_process_is_seen_at_once(settings: Any) -> None:
    here = AuthCache()
    _touch()
    assert here.get("user", 1, lambda: "before") == "before"
    assert here.get("user", 1, lambda: "after") == "before"
    stamp = Path(settings.CALAMARI_AUTH_STAMP)
    os.utime(stamp, ns=(0, stamp.stat().st_mtime_ns + 1))
    assert here.get("user", 1, lambda: "after") == "after"


def test_what_was_read_while_it_changed_is_not_kept() -> None:
    here = AuthCache()

    def read_during_a_change() -> str:
        _touch()
        return "stale"

    assert here.get("user", 1, read_during_a_change) == "stale"
    assert here.get("user", 1, lambda: "fresh") == "fresh"


def test_without_the_file_an_entry_lives_for_seconds_only(monkeypatch: pytest.MonkeyPatch) -> None:
    now = 1000.0
    monkeypatch.setattr("calamari_rest.auth_cache.time.monotonic", lambda: now)
    here = AuthCache()
    here.get("user", 1, lambda: "before")
    now += MAX_AGE - 1
    assert here.get("user", 1, lambda: "after") == "before"
    now += 2
    assert here.get("user", 1, lambda: "after") == "after"


def test_a_session_that_is_not_there_is_not_remembered(anonymous: Client) -> None:
    here = AuthCache()
    assert here.get("session", "x", lambda: None) is None
    assert here.get("session", "x", lambda: "there") == "there"

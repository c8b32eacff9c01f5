"""The stored counts of a large table always give what counting its rows gives."""

from __future__ import annotations

from datetime import timedelta

import pytest
from django.db import connection
from django.db.models import Q
from django.test.utils import CaptureQueriesContext

from calamari_rest import audit
from cthulhu.base.clock import now
from cthulhu.listing.parameters import parse
from cthulhu.persistence import events, pruning, row_counts
from cthulhu.persistence.audit import COUNTS, AuditRecord
from cthulhu.persistence.models import EventRecord, RowCountRecord

pytestmark = pytest.mark.django_db

CONDITIONS = (
    Q(),
    Q(fsid="a"),
    Q(fsid__isnull=True),
    ~Q(fsid="a"),
    Q(fsid__in=[]),
    Q(fsid__in=["a", "b"], severity__in=[1, 2]),
    Q(fsid="a", message="old"),
)


@pytest.fixture(autouse=True)
def _small_batches(monkeypatch: pytest.MonkeyPatch) -> None:
    monkeypatch.setattr(pruning, "BATCH_ROWS", 4)
    monkeypatch.setattr(pruning, "PAUSE_SECONDS", 0)
    monkeypatch.setattr(row_counts, "BATCH_ROWS", 5)


def add_events(message: str, days: int) -> None:
    EventRecord.objects.bulk_create(
        EventRecord(when=now() - timedelta(days), fsid=fsid, severity=severity, message=message)
        for severity in (2, 5)
        for fsid in ("a", "b", None)
    )


def assert_counts_are_right() -> None:
    for condition in CONDITIONS:
        assert events.COUNTS.count(condition) == EventRecord.objects.filter(condition).count()


def test_they_are_right_after_each_batch_that_counts_or_deletes() -> None:
    add_events("old", 400)
    add_events("new", 1)
    assert_counts_are_right()
    assert events.count_new() == 5
    while events.forget_before(365) + events.count_new():
        assert_counts_are_right()
    add_events("old", 400)
    assert_counts_are_right()
    while events.forget_before(0):
        assert_counts_are_right()
    assert not RowCountRecord.objects.exists()


@pytest.mark.parametrize("query", [{}, {"severity__in": ["ERROR,INFO"]}, {"fsid__eq": ["a"]}])
def test_a_page_counts_only_the_rows_after_them(query: dict[str, list[str]]) -> None:
    add_events("new", 1)
    pruning.repeat(events.count_new)
    with CaptureQueriesContext(connection) as statements:
        events.page("a", None, 3, parse(query | {"limit": ["1"]}), events.Only(["a"], ["host"]))
    (counting,) = (it["sql"] for it in statements if "COUNT(" in it["sql"])
    assert 'WHERE "cthulhu_event"."id" > ' in counting


def test_a_command_that_ends_after_it_was_counted_is_counted_by_its_status() -> None:
    with audit.audited_command("ada", "backup", "") as record:
        record.when -= timedelta(hours=2)
        record.save()
        audit.rotate(days=365, most=100)
        assert RowCountRecord.objects.exists()
    assert COUNTS.count(Q(status=0)) == AuditRecord.objects.count() == 1

"""Fault 13: the list of requests grew for ever."""

from __future__ import annotations

from datetime import timedelta
from uuid import uuid4

import pytest

from cthulhu.base.clock import now
from cthulhu.persistence import requests as journal
from cthulhu.persistence.models import UserRequestRecord

pytestmark = pytest.mark.django_db


def record(state: str, days_ago: float) -> str:
    when = now() - timedelta(days=days_ago)
    made = UserRequestRecord.objects.create(
        id=str(uuid4()),
        kind="rados",
        headline="Initiating scrub on ceph-osd.0",
        state=state,
        params={},
        requested_at=when,
        completed_at=when if state in journal.FINISHED else None,
    )
    return made.id


def test_finished_requests_are_forgotten_after_their_time_and_unfinished_ones_never() -> None:
    old = {record(state, 31) for state in journal.FINISHED}
    kept = {record("complete", 29), record("unknown", 400), record("submitted", 400)}
    assert journal.forget_before(30) == len(old)
    assert set(UserRequestRecord.objects.values_list("id", flat=True)) == kept

"""A label or a limited role gets the events of its clusters and of their hosts, as one list."""

from __future__ import annotations

from datetime import timedelta
from itertools import cycle, islice

import pytest

from cthulhu.base.clock import now
from cthulhu.listing.parameters import parse
from cthulhu.persistence import events, pruning
from cthulhu.persistence.models import EventRecord

pytestmark = pytest.mark.django_db

ONLY = events.Only(["a", "b"], ["ours"])
SUBJECTS = (
    ("a", None, "OSD 1 is down"),
    (None, "ours", "Server ours is late"),
    ("c", "ours", "OSD 2 is down"),
    (None, "theirs", "Server theirs is late"),
    ("b", "ours", "OSD 3 is down"),
    (None, "ours", "Servers ours and theirs have one name"),
    (None, None, "Calamari has started"),
)


@pytest.fixture
def oldest_first() -> list[int]:
    """The ids of the events that `ONLY` has. Every three events have the same time."""
    start = now() - timedelta(days=1)
    for number, (fsid, fqdn, message) in enumerate(islice(cycle(SUBJECTS), 40)):
        when = start + timedelta(seconds=number // 3)
        EventRecord.objects.create(when=when, severity=3, fsid=fsid, fqdn=fqdn, message=message)
        if number == 30:
            pruning.repeat(events.count_new)
    records = EventRecord.objects.order_by("id")
    return [it.id for it in records if ONLY.has(it.fsid, it.fqdn, it.message)]


def page(**query: str):
    return events.page(None, None, 5, parse({key: [text] for key, text in query.items()}), ONLY)


def ids(found) -> list[int]:
    return [record.id for record in found.records]


@pytest.mark.parametrize(("sort", "step"), [("when", 1), ("-when", -1)])
def test_cursors_lead_through_all_of_them_in_both_directions(oldest_first, sort, step):
    pages = [page(limit="4", sort=sort)]
    while pages[-1].next:
        pages.append(page(limit="4", sort=sort, cursor=pages[-1].next))
    assert [each for found in pages for each in ids(found)] == oldest_first[::step]
    assert {found.count for found in pages} == {len(oldest_first)}
    earlier = [page(limit="4", sort=sort, cursor=found.previous) for found in pages[1:]]
    assert [*map(ids, earlier)] == [*map(ids, pages[:-1])]


def test_numbered_pages_and_the_plain_list_have_the_same_order(oldest_first):
    assert ids(page(page="3", page_size="4")) == oldest_first[::-1][8:12]
    assert ids(page()) == oldest_first[::-1]


@pytest.mark.parametrize(("text", "count"), [("is late", 6), ("is down", 12), ("nowhere", 0)])
def test_a_search_may_find_only_one_kind_of_them_or_none(oldest_first, text, count):
    found = page(limit="100", message__contains=text)
    assert found.count == len(found.records) == count

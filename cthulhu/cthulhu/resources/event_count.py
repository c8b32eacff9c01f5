"""Event counts over time, for timelines."""

from __future__ import annotations

from datetime import UTC, datetime, timedelta

from calamari_api.resources.event_count import EventCountRow, EventCountSlot
from cthulhu.base.clock import from_epoch, iso, now
from cthulhu.errors import Invalid
from cthulhu.events.event import Severity, severity_of
from cthulhu.listing.parameters import parse
from cthulhu.manager import Manager
from cthulhu.persistence import events as table
from cthulhu.persistence.listing import moment
from cthulhu.resource import ONLY_CLUSTERS, ONLY_HOSTS, Query, ServiceResource, integer_of

MAX_SLOTS = 1000
SLOTS = 60
"""The default, without `width`."""
DAY = timedelta(days=1)
_FIRST = datetime.min.replace(tzinfo=UTC)
_NAMES = tuple(Severity.__members__)
_FILTERS = ("service_type", "service_id")


class EventCountResource(ServiceResource):
    def list(self, manager: Manager, fsid: str | None, query: Query) -> EventCountRow:
        """`?since=&until=&width=` (seconds), and the filters of `event`. Raises Invalid."""
        since, until = _range(query)
        width = _width(query, until - since)
        fqdn = query.get("fqdn", [None])[-1]
        listing = parse({_filter(name): texts for name, texts in query.items()})
        severity = severity_of(query)
        only = table.Only.of(query.get(ONLY_CLUSTERS), query.get(ONLY_HOSTS))
        found = manager.store.run(
            table.count, fsid, fqdn, severity, listing, (since, until), width, only
        )
        slots: dict[int, dict[str, int]] = {}
        for slot, kind, number in found:
            slots.setdefault(slot, dict.fromkeys(_NAMES, 0))[Severity(kind).name] = number
        rows = [_row(slot, width, numbers) for slot, numbers in sorted(slots.items())]
        total = sum(row.total for row in rows)
        return EventCountRow(iso(since), iso(until), width, total, rows)


def _row(slot: int, width: int, severities: dict[str, int]) -> EventCountSlot:
    begin, end = (iso(from_epoch(number * width)) for number in (slot, slot + 1))
    return EventCountSlot(begin, end, sum(severities.values()), severities)


def _filter(name: str) -> str:
    return f"{name}__eq" if name in _FILTERS else name


def _range(query: Query) -> tuple[datetime, datetime]:
    """The last day by default."""
    until = _moment(query, "until") or now()
    since = _moment(query, "since") or max(until, _FIRST + DAY) - DAY
    if since >= until:
        raise Invalid("since must be before until", field="since")
    return since, until


def _moment(query: Query, name: str) -> datetime | None:
    text = query.get(name, [""])[-1]
    try:
        return moment(text) if text else None
    except (ValueError, OverflowError):
        raise Invalid(f"{text!r:.80} is not an ISO 8601 time", field=name) from None


def _width(query: Query, length: timedelta) -> int:
    seconds = length.total_seconds()
    if "width" not in query:
        return max(1, -int(-seconds // SLOTS))
    width = integer_of("width", query["width"][-1])
    if width < 1 or seconds / width > MAX_SLOTS:
        least = max(1, -int(-seconds // MAX_SLOTS))
        raise Invalid(f"width must be {least} or more for this range", field="width")
    return width


RESOURCE = EventCountResource()

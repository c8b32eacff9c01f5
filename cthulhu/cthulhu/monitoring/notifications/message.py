"""The message sent to a target, about one event or a burst of them."""

from __future__ import annotations

from collections.abc import Sequence
from dataclasses import dataclass
from urllib.parse import quote

from calamari_api.resources.event import EventRow

from ...base.clock import iso, now
from ...events.event import Severity, row_of
from ...persistence.models import EventRecord
from ...persistence.notifications import Target

MAX_SUBJECT = 150
TEST = "This is a test from Calamari: events will be sent to this target"


@dataclass(frozen=True)
class Message:
    """`id` stays the same on a retry, so receivers can detect duplicates."""

    id: str
    subject: str
    text: str
    count: int
    """Total number of events; `events` are the first of them."""
    events: list[EventRow]
    link: str = ""
    """The related UI page, if Calamari's URL is configured."""
    is_test: bool = False

    @property
    def text_with_link(self) -> str:
        return f"{self.text}\n{self.link}\n" if self.link else self.text


def message_of(target: Target, records: Sequence[EventRecord], count: int) -> Message:
    """`records` are the first of `count` events."""
    events = [row_of(event.id, event) for event in records]
    worst = min(records, key=lambda event: event.severity)
    rest = count - 1
    subject = f"{Severity(worst.severity).name}: {_line(worst.message)}"
    lines = [f"{_moment(event)}  {event.severity:<8}  {_line(event.message)}" for event in events]
    if count > len(events):
        lines += ["", f"and {count - len(events)} more: see Calamari's Events page."]
    return Message(
        id=f"{target.series}.{target.sending_until}",
        subject=_cut(subject, MAX_SUBJECT) + (f" (and {rest} more)" if rest else ""),
        text="\n".join(lines) + "\n",
        count=count,
        events=events,
        link=_link(target, _page_of(worst)),
    )


def test_message(target: Target) -> Message:
    moment = iso(now())
    text = f"{TEST} ({target.name}, {moment}).\n"
    link = _link(target, "")
    return Message(f"{target.series}.test.{moment}", "Test", text, 0, [], link, is_test=True)


def _link(target: Target, page: str) -> str:
    address = target.settings.get("calamari_url", "")
    return f"{address.rstrip('/')}/{page}" if address else ""


def _page_of(event: EventRecord) -> str:
    """The UI page of the affected object, else of the cluster's health."""
    if event.fsid is None:
        return ""
    kind, _, name = (event.matter or "").partition(".")
    if event.service_type == "osd" and event.service_id:
        page = f"osds/{quote(event.service_id, safe='')}"
    elif kind == "incident":
        page = f"health/incident/{name}"
    elif kind == "health" and name and name != "worse":
        page = f"health/{name.removesuffix('.worse')}"
    else:
        page = "health"
    return f"cluster/{event.fsid}/{page}"


def _moment(event: EventRow) -> str:
    return f"{(event.when or '')[:19].replace('T', ' ')} UTC"


def _line(text: str) -> str:
    """Without line breaks, which would end a mail's header."""
    return " ".join(text.split())


def _cut(text: str, length: int) -> str:
    return text if len(text) <= length else text[: length - 1] + "…"

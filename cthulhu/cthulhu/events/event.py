"""The severity and the row of an event."""

from __future__ import annotations

from enum import IntEnum

from calamari_api.resources.event import EventRow

from ..base.clock import iso
from ..errors import Invalid
from ..persistence.events import NewEvent
from ..persistence.models import EventRecord


class Severity(IntEnum):
    """Lower is more severe. Names and numbers are the original Calamari's."""

    CRITICAL = 1
    ERROR = 2
    WARNING = 3
    RECOVERY = 4
    INFO = 5


def severity_of(query: dict[str, list[str]]) -> Severity:
    """The minimum severity in `?severity=`. Raises Invalid."""
    word = query.get("severity", [Severity.INFO.name])[-1]
    try:
        return Severity[word]
    except KeyError:
        raise Invalid(
            f"severity must be one of {', '.join(Severity.__members__)}", field="severity"
        ) from None


def row_of(identifier: int, event: NewEvent | EventRecord) -> EventRow:
    return EventRow(
        id=identifier,
        when=iso(event.when),
        severity=Severity(event.severity).name,
        message=event.message,
        fsid=event.fsid,
        fqdn=event.fqdn,
        service_type=event.service_type,
        service_id=event.service_id,
    )

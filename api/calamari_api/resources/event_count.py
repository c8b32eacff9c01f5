"""Event counts over time, for timelines."""

from __future__ import annotations

from typing import Annotated

import msgspec

from calamari_api.common import SEVERITIES
from calamari_api.declaration import Parameter, Resource
from calamari_api.formats import Time, one_of
from calamari_api.inputs import Name, at_most, between
from calamari_api.scopes import Scope


class EventCountSlot(msgspec.Struct, rename={"from_": "from"}):
    """Event counts in one time slot."""

    from_: Time
    until: Time
    """End of the slot, exclusive"""
    total: int
    severities: dict[str, int]
    """Counts by severity"""


class EventCountRow(msgspec.Struct):
    """Event counts in a time range."""

    since: Time
    until: Time
    width: int
    """Seconds per slot"""
    total: int
    """Events in all slots together"""
    slots: list[EventCountSlot]
    """Non-empty slots, oldest first; they start at multiples of `width`"""


RESOURCE = Resource(
    name="event_count",
    scope=Scope.LOG,
    help="Event counts per time slot, for timelines.",
    row=EventCountRow,
    is_global=True,
    in_cluster=True,
    serves_limited=True,
    singleton=True,
    query=(
        Parameter("since", Time, "Start time (ISO 8601); a day before `until` by default"),
        Parameter("until", Time, "End time (ISO 8601, exclusive); now by default"),
        Parameter(
            "width",
            Annotated[int, between(1, 10**9)],
            "Slot width in seconds; a 60th of the range by default. At most 1000 slots",
        ),
        Parameter("severity", Annotated[str, one_of(*SEVERITIES)], "Minimum severity"),
        Parameter(
            "service_type",
            Annotated[str, at_most(64)],
            "Only events about this daemon type (osd, mon, …); `null`: about no daemon",
        ),
        Parameter("service_id", Name, "Only events about this daemon id"),
        Parameter("fqdn", Name, "Only events of this host"),
        Parameter(
            "message__contains",
            Annotated[str, at_most(1000)],
            "Only events whose message contains this text (case-insensitive)",
        ),
    ),
)

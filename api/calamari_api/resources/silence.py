"""Times in which no notification is sent about a cluster or a host."""

from __future__ import annotations

from typing import Annotated

import msgspec

from calamari_api.clusters import Cluster, LabelValue, check_label_names
from calamari_api.declaration import CREATE, DELETE, NEVER, Operation, Resource
from calamari_api.formats import HOST, Time, one_of
from calamari_api.inputs import (
    UNSET,
    Input,
    InvalidInput,
    Seconds,
    Unset,
    at_most,
    between,
    matching,
)
from calamari_api.scopes import Scope

LONGEST = 90 * 86400


class SilenceRow(msgspec.Struct, kw_only=True):
    """A silence. It covers what matches all of its `fsid`, `host` and `labels`."""

    id: str
    fsid: str | None
    """The cluster"""
    host: str | None
    """The host whose daemons may be down. Blocked I/O is still reported"""
    labels: dict[str, str]
    """The labels that a cluster must have"""
    state: Annotated[str, one_of("pending", "active", "ended")]
    starts_at: Time
    ends_at: Time
    reason: str
    """The reason for the silence"""
    user: str
    """Who has created it"""


class SilenceCreate(Input, kw_only=True):
    """Needs at least one of `fsid`, `host` and `labels`."""

    fsid: Cluster | Unset = UNSET
    """The cluster, by its name or fsid"""
    host: Annotated[str, matching(HOST)] | Unset = UNSET
    labels: dict[str, LabelValue] = {}
    starts_at: Time | Unset = UNSET
    """When the silence begins; by default now"""
    duration: Annotated[Seconds, between(1, LONGEST)]
    """How long the silence lasts, up to 90 days"""
    reason: Annotated[str, at_most(200)]

    def check(self) -> None:
        check_label_names(self.labels)
        if not (self.fsid or self.host or self.labels):
            raise InvalidInput.of("fsid", "Give a cluster, a host or labels")


_HARMLESS = "A silence decides only what Calamari notifies, and changes nothing in a cluster."

RESOURCE = Resource(
    name="silence",
    scope=Scope.HEALTH,
    help="Silences: for a time, no target is told of new problems and events of a cluster, a host or "
    "the clusters with some labels. A problem that outlasts its silence is sent then.",
    row=SilenceRow,
    is_global=True,
    serves_limited=True,
    id_pattern="[0-9a-f]{8}",
    bulk=False,
    create=Operation(
        "Create a silence",
        CREATE,
        NEVER,
        SilenceCreate,
        replies={201: SilenceRow},
        harmless=_HARMLESS,
    ),
    delete=Operation(
        "End the silence now",
        DELETE,
        NEVER,
        replies={204: None},
        harmless=_HARMLESS,
    ),
)

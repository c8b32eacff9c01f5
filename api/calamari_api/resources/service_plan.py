"""Previews of service specs."""

from __future__ import annotations

from typing import Annotated

import msgspec

from calamari_api.declaration import ALWAYS, READ, Operation, Resource
from calamari_api.formats import HOST
from calamari_api.inputs import BLANK, EXACT, UNSET, Document, Input, Unset, at_most, matching
from calamari_api.scopes import Scope


class PlacedRow(msgspec.Struct):
    """A daemon and its host."""

    host: str
    daemon: str
    """The name of the daemon, or of its service if the daemon does not exist yet"""


class TakenRow(msgspec.Struct):
    """A disk that becomes an OSD."""

    host: str
    disk: str
    db: str | None
    """Its DB device, if separate"""
    wal: str | None
    """Its WAL device, if separate"""


class ServicePlanRow(msgspec.Struct):
    """What a service would change."""

    service: str
    adds: list[PlacedRow]
    removes: list[PlacedRow]
    osds: list[TakenRow]
    notes: list[str]
    """Why an expected change would not happen"""


class ServicePlanInput(Input):
    specs: Annotated[list[Document], at_most(100)] = []
    """The service specs to preview. Without any, the stored services are previewed"""
    text: Annotated[str, BLANK, EXACT] | Unset = UNSET
    """A file of host and service specs in YAML or JSON, to preview instead of `specs`"""
    without: Annotated[list[Annotated[str, matching(HOST)]], at_most(1000)] = []
    """Hosts to treat as drained"""


RESOURCE = Resource(
    name="service_plan",
    scope=Scope.ORCHESTRATOR,
    help="A dry run of service specs: which daemons would be deployed or removed, and which disk "
    "becomes an OSD. Nothing is changed.",
    row=ServicePlanRow,
    in_cluster=True,
    post_only=True,
    create=Operation(
        "Show what service specs would change",
        READ,
        ALWAYS,
        ServicePlanInput,
        replies={200: list[ServicePlanRow]},
        harmless="It is a dry run.",
    ),
)

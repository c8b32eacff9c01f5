"""The desired state in the database. These functions run in the database thread."""

from __future__ import annotations

from dataclasses import asdict, dataclass, field, fields
from datetime import datetime
from typing import Any, NotRequired, TypedDict, TypeVar

from django.db import models, transaction

from calamari_api.risks import NOT_SAFE_TO_DESTROY, Override

from ..aliases import COLUMNS
from .models import (
    DeclarationRecord,
    HostReportRecord,
    OsdRemovalRecord,
    WantedClusterRecord,
    WantedHostRecord,
    WantedServiceRecord,
)


@dataclass
class DesiredHost:
    """A host on which daemons may run."""

    name: str
    fqdn: str
    minion_id: str
    added_at: datetime
    added_by: str
    addr: str = ""
    """Empty: the one that it reports."""
    labels: list[str] = field(default_factory=list)
    location: dict[str, str] = field(default_factory=dict)
    """CRUSH bucket type to name, such as `{"rack": "r1"}`."""
    clusters: list[str] = field(default_factory=list)
    """fsids of those that may place daemons here."""
    maintenance: bool = False
    stopped: list[list[str]] = field(default_factory=list)
    """fsid and name of the daemons that ran when the maintenance began."""
    deleting: bool = False
    kept_empty: list[str] = field(default_factory=list)
    """Disks that no drive group takes: their OSD was removed without replacement."""


@dataclass
class HostReportRow:
    minion_id: str
    report: dict[str, Any]


class DaemonAction(TypedDict):
    """A one-off action on one daemon."""

    verb: str
    """`create`, `restart`, `reconfigure` or `redeploy`"""
    service: str
    host: str
    daemon: NotRequired[str]
    pid: NotRequired[int | None]
    """The daemon's pid when this was queued; another pid means it is done."""
    spec: NotRequired[dict[str, Any]]
    """The service spec, for `create`."""


class DesiredModule(TypedDict):
    state: str
    """`installed`, `leaving` (being removed) or `by_hand` (installed manually)"""
    nonce: str
    """The token is derived from this and the server's private key."""
    former_backend: str
    """The orchestrator that it has replaced."""


class Upgrade(TypedDict):
    """An upgrade of all daemons, or of those that the lists select."""

    version: str
    types: list[str]
    hosts: list[str]
    services: list[str]
    limit: int | None
    paused: str
    """The reason; empty while it runs."""
    paused_by: NotRequired[str]
    """The user who has paused it; empty after a failure."""


class Policy(TypedDict, total=False):
    """What a cluster spec sets besides hosts and services."""

    name: str
    version: str | None
    """The Ceph version to bootstrap with."""
    cradle: str
    """The bootstrap host (`aliases.BOOTSTRAP_HOST`); absent for an adopted cluster."""
    config: dict[str, dict[str, str]]
    replace_after: int | None
    spread: str | None
    arbiter: str | None
    mirroring: list[dict[str, str]]
    preferred: dict[str, list[str]]
    """Service to the hosts that the plan has named."""
    hosts: dict[str, list[str]]
    """The hosts that the spec has listed, with the labels that it gave them."""
    services: list[str]
    wipe_disks: bool


@dataclass
class Declaration:
    """One version of a cluster spec, with its plan."""

    name: str
    version: int
    fsid: str
    document: str
    plan: list[dict[str, Any]]
    changed_at: datetime
    changed_by: str


@dataclass
class DesiredCluster:
    fsid: str
    mons_made: int = 0
    daemon_actions: list[DaemonAction] = field(default_factory=list)
    annotations: dict[str, str] = field(default_factory=dict)
    """What steps have done that no map or report shows (`Step.annotating`)."""
    mgr_module: DesiredModule | None = None
    upgrade: Upgrade | None = None
    policy: Policy = field(default_factory=lambda: Policy())

    def annotate(self, name: str, value: str | None) -> None:
        """In a new dictionary: the database's thread may be reading the old one."""
        recorded = {**self.annotations, name: value}
        self.annotations = {key: kept for key, kept in recorded.items() if kept is not None}


@dataclass
class DesiredService:
    fsid: str
    name: str
    spec: dict[str, Any]
    created_at: datetime
    changed_at: datetime
    changed_by: str
    deleting: bool = False
    """It is dropped once its last daemon is removed."""


@dataclass
class OsdRemoval:
    """`known_disks`: the host's disks when the removal began, to recognize a new one."""

    fsid: str
    osd_id: int
    uuid: str
    host: str
    disk: str
    started_at: datetime
    user: str
    replace: bool = False
    zap: bool = False
    force: bool = False
    """Accept every risk."""
    known_disks: list[str] = field(default_factory=list)
    new_disk: str = ""
    device_class: str = ""
    service: str = ""
    new_identity: str = ""
    """Of `new_disk`, whose name may change"""
    layout: dict[str, Any] | None = None
    """An `OsdLayout`; empty: the host did not know it; None: stored in format 2"""
    accepted_risks: list[str] | None = None

    @property
    def override(self) -> Override:
        return Override(self.force, tuple(self.accepted_risks or ()))

    @property
    def skips_drain(self) -> bool:
        """It does not wait for `safe-to-destroy`."""
        return self.override.accepts_for(NOT_SAFE_TO_DESTROY, f"osd.{self.osd_id}")


Row = TypeVar(
    "Row", DesiredHost, HostReportRow, DesiredCluster, DesiredService, OsdRemoval, Declaration
)

TABLES: dict[type, tuple[type[models.Model], int]] = {
    DesiredHost: (WantedHostRecord, 1),
    HostReportRow: (HostReportRecord, 1),
    DesiredCluster: (WantedClusterRecord, 1),
    DesiredService: (WantedServiceRecord, 2),
    Declaration: (DeclarationRecord, 2),
    OsdRemoval: (OsdRemovalRecord, 2),
}
"""The model of each class, and how many of its first fields are the key."""


def load(kind: type[Row]) -> list[Row]:
    """All rows of a table, in the order of their keys."""
    manager, key = _table(kind)
    columns = [COLUMNS.get(each.name, each.name) for each in fields(kind)]
    return [kind(*(getattr(it, name) for name in columns)) for it in manager.order_by(*key)]


def save(row: Row) -> None:
    """Insert or update."""
    manager, key = _table(type(row))
    values = {COLUMNS.get(name, name): value for name, value in asdict(row).items()}
    manager.update_or_create(**{name: values.pop(name) for name in key}, defaults=values)


def save_all(rows: list[Any]) -> None:
    with transaction.atomic():
        for row in rows:
            save(row)


def drop(row: Row) -> None:
    manager, key = _table(type(row))
    manager.filter(**{name: getattr(row, name) for name in key}).delete()


def _table(kind: type[Row]) -> tuple[models.Manager[models.Model], list[str]]:
    model, length = TABLES[kind]
    return model._default_manager, [each.name for each in fields(kind)][:length]

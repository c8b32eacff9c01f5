"""The services of a cluster: which daemons should run, and where."""

from __future__ import annotations

from functools import partial
from typing import Annotated, Any

import msgspec

from calamari_api.declaration import CREATE, DELETE, NEVER, OR_REQUEST, UPDATE, Operation, Resource
from calamari_api.formats import Time, Uuid, one_of
from calamari_api.inputs import Document
from calamari_api.risks import AcceptsRisks
from calamari_api.scopes import Scope


class DaemonServiceRow(msgspec.Struct):
    """A service: daemons of one kind for one purpose."""

    id: str
    """Type and name, such as `mds.cephfs`"""
    type: str
    service_id: str | None
    placement: str
    """Its placement, in the short form of `ceph orch`"""
    unmanaged: bool
    """Its daemons are not deployed or removed automatically"""
    running: int
    """The number of running daemons, not counting those on hosts that do not report"""
    size: int | None
    """The desired number of daemons; null if there is one for each matching disk"""
    daemons: list[str]
    status: Annotated[str, one_of("ok", "changing", "waiting", "leaving")]
    why: str
    """What the service is waiting for, or what has failed"""
    waiting_since: Time | None
    """When that wait began; null if the service is not waiting"""
    spec: dict[str, Any]
    """The service spec. Secrets are redacted; submitting `(hidden)` keeps the stored value"""
    text: str
    """The service spec in YAML"""
    created_at: Time | None
    """When the spec was first stored; null for daemons that Calamari has not deployed"""
    changed_at: Time | None
    changed_by: str
    commands: list[str] = []
    """The operations that can be used now: its commands, `replace` and `delete`"""
    why_no_commands: str = ""
    """Why cephadm's or Rook's service has no `commands`; empty in all other cases"""
    request: Uuid | None = None
    """The unfinished request that changes one of its daemons through cephadm"""
    checked_at: Time | None = None
    """When cephadm or Rook last listed its daemons; null if they do not run them"""


class ServiceSpecInput(AcceptsRisks):
    spec: Document
    """The service spec in the format of `ceph orch`, as an object or in YAML, such as
    `{"service_type": "mds", "service_id": "cephfs", "placement": {"count": 2}}`"""


_STORED = {200: DaemonServiceRow, 201: DaemonServiceRow, **OR_REQUEST}
_apply = partial(Operation, retry=NEVER, input=ServiceSpecInput, replies=_STORED)
_roll = partial(Operation, needs=UPDATE, retry=NEVER, replies={200: DaemonServiceRow})

RESOURCE = Resource(
    name="service",
    scope=Scope.ORCHESTRATOR,
    help="Service specs: the desired state of daemons, which Calamari maintains automatically. "
    "Deleting one removes its daemons; OSDs stay. `restart` queues a rolling restart. "
    "Daemons that Calamari has not deployed appear as unmanaged services. With cephadm, "
    "applying and deleting reply with a request.",
    row=DaemonServiceRow,
    in_cluster=True,
    id_pattern=r"[a-z-]{1,32}(?:\.[a-zA-Z0-9_.-]{1,255})?",
    identity="created_at",
    written="placement unmanaged changed_at",
    create=_apply("Create a service from its spec. An existing one is not changed", CREATE),
    replace=_apply("Apply the spec of this service", (CREATE, UPDATE)),
    delete=Operation(
        "Delete the service and remove its daemons, except OSDs. With an iSCSI service, cephadm "
        "also deletes the configuration of its targets",
        DELETE,
        NEVER,
        replies={204: None, **OR_REQUEST},
    ),
    commands={
        "restart": _roll("Restart the service's daemons one after another"),
        "redeploy": _roll("Redeploy the service's daemons one after another"),
    },
    own_urls=True,
)

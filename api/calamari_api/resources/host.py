"""Managed hosts: their desired state and status."""

from __future__ import annotations

from functools import partial
from typing import Annotated, Any

import msgspec

from calamari_api import risks
from calamari_api.clusters import Cluster
from calamari_api.declaration import (
    CREATE,
    DELETE,
    NEVER,
    OR_REQUEST,
    UPDATE,
    Detail,
    Operation,
    Resource,
)
from calamari_api.formats import HOST, Time, Uuid, one_of
from calamari_api.inputs import BLANK, UNSET, Unset, at_most, matching
from calamari_api.resources.daemon import AdmissionRow
from calamari_api.resources.orchestrator import CALAMARI, Backend
from calamari_api.risks import AcceptsRisks
from calamari_api.scopes import Scope


class HostRow(msgspec.Struct):
    """A host that may run daemons."""

    name: str
    """Its host name"""
    fqdn: str
    """The id of its `server`"""
    addr: str
    """The address on which its daemons listen, unless a placement names another"""
    labels: list[str]
    """The labels that placements refer to. A host with `_no_schedule` gets no new daemons"""
    location: dict[str, str]
    """The host's CRUSH location, such as `{"rack": "r1"}`"""
    clusters: list[str]
    """The fsids of the clusters that may have daemons on the host"""
    status: Annotated[
        str, one_of("ok", "offline", "unmanaged", "maintenance", "draining", "leaving", "new")
    ]
    """A host is `unmanaged` if its own configuration does not let Calamari run daemons there. One of
    cephadm is `new` until `activate`, if an OSD service would take its disks"""
    why: str
    """What is wrong and how to fix it; empty if nothing is"""
    waiting_since: Time | None
    """When a step on the host began to wait; null if no step is waiting"""
    daemons: list[str]
    """The host's daemons of all clusters, such as `osd.3`"""
    ceph_version: str | None
    """The version of the installed Ceph packages"""
    runs_units_by: str | None
    """What runs the daemons: systemd, or Calamari's own supervisor"""
    facts: dict[str, Any]
    """CPUs, memory, kernel and other facts"""
    added_at: Time | None
    added_by: str
    id: str = ""
    """Stands for the host in URLs. It is the name, to which a host of cephadm or Rook adds a dot and
    the fsid. The name alone will do if no other host has it"""
    backend: Backend = CALAMARI
    """The orchestrator that runs its daemons"""
    commands: list[str] = []
    """The operations that can be used now: its commands, `update` and `delete`"""
    why_no_commands: str = ""
    """Why cephadm's or Rook's host has no `commands`; empty in all other cases"""
    request: Uuid | None = None
    """The unfinished request that changes it through cephadm"""
    checked_at: Time | None = None
    """When cephadm or Rook last listed its daemons; null if they do not run them"""
    still_running: list[str] = []
    """The daemons that a maintenance has not stopped yet, where Calamari runs them"""
    kernel: str | None = None
    """The release of its running kernel; null if it has not reported one"""
    needs_reboot: bool | None = None
    """A package has asked for a reboot, or a kernel was installed since the boot; null if the host
    does not report that now"""


class HostUpdate(AcceptsRisks):
    addr: Annotated[str, at_most(64), BLANK] | Unset = UNSET
    labels: Annotated[list[str], at_most(100)] | Unset = UNSET
    location: dict[str, str] | Unset = UNSET


class HostCreate(HostUpdate, kw_only=True):
    name: Annotated[str, matching(HOST)]
    """The host name, FQDN or minion id of the host"""
    cluster: Cluster | Unset = UNSET
    """The fsid of the cluster to add the host to. It is optional if there is only one cluster"""


class HostActivation(AcceptsRisks):
    """A refusal names the disks that would be formatted."""


class HostDrain(AcceptsRisks):
    forces = (risks.LAST_ADMIN_HOST, risks.NAMED_IN_PLACEMENT)

    force: bool = False
    """Accept `last_admin_host` and `named_in_placement`, as `ceph orch host drain --force` does"""


class HostMaintenance(AcceptsRisks):
    forces = (risks.NO_MONITORING, risks.CLIENTS_DISCONNECTED, risks.LAST_ADMIN_HOST)

    force: bool = False
    """Accept `no_monitoring`, `clients_disconnected` and `last_admin_host`, as `ceph orch host
    maintenance enter --force` does"""


_change = partial(Operation, retry=NEVER, replies={200: HostRow})

RESOURCE = Resource(
    name="host",
    scope=Scope.ORCHESTRATOR,
    help="Managed hosts, on which Calamari, cephadm or Rook deploys daemons. `drain` removes a "
    "host's OSDs; its other daemons move. `enter_maintenance` stops its daemons until "
    "`exit_maintenance`. A drained host can be deleted; `give_up` removes a permanently lost host "
    "and its daemons. With cephadm, adding, changing and deleting reply with a request.",
    row=HostRow,
    is_global=True,
    in_cluster=True,
    serves_limited=True,
    read_only_in_cluster=True,
    id_pattern=HOST,
    identity="fqdn added_at",
    written="clusters status",
    details={
        "ok_to_stop": Detail("Whether the host can be stopped without an outage", AdmissionRow)
    },
    create=Operation(
        "Add a host on which Calamari may deploy daemons",
        CREATE,
        NEVER,
        HostCreate,
        replies={201: HostRow, **OR_REQUEST},
    ),
    update=_change(
        "Change the host's address, labels or location",
        UPDATE,
        input=HostUpdate,
        replies={200: HostRow, **OR_REQUEST},
    ),
    delete=Operation(
        "Remove the host once it is drained", DELETE, NEVER, replies={204: None, **OR_REQUEST}
    ),
    commands={
        "activate": _change(
            "Let cephadm deploy daemons and OSDs on a new host",
            UPDATE,
            input=HostActivation,
            replies={200: HostRow, **OR_REQUEST},
        ),
        "drain": _change("Remove all daemons from the host", UPDATE, input=HostDrain),
        "stop_draining": _change(
            "Stop draining the host",
            UPDATE,
            harmless="The host keeps the daemons and OSDs that it still has, and may get those of its services again.",
        ),
        "enter_maintenance": _change(
            "Stop the host's daemons for maintenance", UPDATE, input=HostMaintenance
        ),
        "exit_maintenance": _change(
            "End the host's maintenance",
            UPDATE,
            harmless="It only starts the daemons that the maintenance has stopped, and unsets its own flags.",
        ),
        "give_up": _change("Remove a permanently lost host and its daemons", DELETE),
    },
    own_urls=True,
)

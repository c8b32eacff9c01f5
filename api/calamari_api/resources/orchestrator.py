"""What Calamari does with the daemons of each cluster, and what it waits for."""

from __future__ import annotations

from functools import partial
from typing import Annotated

import msgspec

from calamari_api.declaration import DELETE, NEVER, UPDATE, Detail, Operation, Resource
from calamari_api.formats import CLUSTER, Time, Uuid, one_of
from calamari_api.inputs import BLANK, UNSET, Input, Name, Unset, at_most, between, matching
from calamari_api.risks import AcceptsRisks
from calamari_api.scopes import Scope

CALAMARI = "calamari"
Backend = Annotated[str, one_of(CALAMARI, "cephadm", "rook")]


class BackendRow(msgspec.Struct):
    """Calamari's mgr module, the backend of `ceph orch`."""

    state: Annotated[str, one_of("absent", "installing", "connected", "silent", "removing")]
    why: str
    """What it waits for, or what has failed"""
    mgr: str | None
    """The manager that called last"""
    last_contact: Time | None
    stale: bool
    """That manager has lost its monitor connection, so its data is old"""
    waiting_since: Time | None = None
    """When the wait in `why` began"""


class WaitRow(msgspec.Struct):
    """A difference from the desired state, and what it is waiting for."""

    about: str
    """The service, host or daemon that waits; empty if the whole cluster waits"""
    why: str
    since: Time
    """When `about` began to wait"""
    progressed_at: Time
    """When one of its steps last succeeded or its PGs last recovered, or else `since`"""
    queued: bool
    """It only waits for its turn on a host"""


class WorkRow(msgspec.Struct):
    """A request that is in progress."""

    request: Uuid
    headline: str
    status: str
    since: Time


class UpgradeRow(msgspec.Struct):
    """A Ceph upgrade in progress."""

    version: str
    done: int
    """The number of daemons that have been restarted"""
    left: list[str]
    """Daemons still to upgrade, in order"""
    paused: bool
    why: str
    """The reason for the pause, or what it waits for"""
    waiting_since: Time | None = None
    """When that wait began; null if the upgrade is not waiting"""
    image: str | None = None
    """The container image to which cephadm upgrades. It is also the `version` until that is known"""
    phase: Annotated[str, one_of("daemons", "keys")] = "daemons"
    """`keys`: all daemons run the new version, and get keys of the type aes256k. Under cephadm it is
    always `daemons`"""
    keys_done: int = 0
    """The number of daemons whose keys have been rotated"""
    keys_left: list[str] = []
    """Daemons whose keys are still to be rotated, in order"""


class OrchestratorRow(msgspec.Struct):
    """A cluster whose daemons Calamari, cephadm or Rook runs."""

    id: str
    """The fsid of the cluster"""
    name: str
    paused: bool
    """Whether the orchestrator is paused: running steps finish, and no new step starts"""
    max_parallel_osds: int
    """The maximum number of OSDs of one failure domain that are restarted together"""
    hosts: int
    hosts_offline: int
    waiting: list[WaitRow]
    working: list[WorkRow]
    upgrade: UpgradeRow | None
    mgr_module: BackendRow
    backend: Backend = CALAMARI
    """The orchestrator that runs the daemons. Calamari acts on cephadm's through `ceph orch`, and
    only lists Rook's"""
    commands: list[str] = []
    """The operations that can be used now: its commands, and `update`"""
    creates: list[str] = []
    """Those of `host`, `service` and `osd_removal` that can be created in this cluster"""
    why_no_commands: str = ""
    """Why cephadm's or Rook's cluster has no `commands`; empty in all other cases"""
    unknown: list[str] = []
    """What cephadm or Rook has not told, and why"""
    checked_at: Time | None = None
    """When cephadm or Rook last answered; null if they do not run the cluster, or have not yet"""
    why_upgrade_unknown: str = ""
    """Why `upgrade` may be null or outdated although an upgrade runs; empty if it is known"""


class CephVersionRow(msgspec.Struct):
    """A version that at least one host has or can install."""

    version: str
    newer: bool
    """At least one daemon runs an older version"""
    offered: bool | None
    """Whether all hosts can install it; null if that depends on hosts that did not answer"""
    missing_on: list[str]
    """The hosts whose package sources do not have it"""
    allowed: bool
    """The cluster may be upgraded to it"""
    why: str
    """Why the upgrade is not allowed, and how to fix that"""
    risks: list[str] = []
    """What is known against an upgrade to it, which then has to be accepted as `risky_version`"""


class HostSourcesRow(msgspec.Struct):
    """What a host's package sources offer."""

    host: str
    versions: list[str] | None
    """The versions that the host can install; null if they are not known"""
    why: str
    """Why they are not known"""
    checked_at: Time | None
    age: int | None
    """The seconds since `checked_at`"""


class CephVersionsRow(msgspec.Struct):
    """The Ceph versions of a cluster. Each list has the newest first."""

    running: list[str]
    available: list[str]
    """The versions that are newer, offered by all hosts, and allowed"""
    versions: list[CephVersionRow]
    hosts: list[HostSourcesRow]


class OrchestratorUpdate(Input):
    paused: bool | Unset = UNSET
    max_parallel_osds: Annotated[int, between(1, 1000)] | Unset = UNSET


class StartUpgrade(AcceptsRisks):
    version: Annotated[str, at_most(16)]
    """The Ceph version to upgrade to, such as 18.2.7"""
    types: Annotated[list[Name], at_most(1000)] = []
    """Upgrade only daemons of these types"""
    hosts: Annotated[list[Name], at_most(1000)] = []
    """Upgrade only daemons on these hosts or in these failure domains"""
    services: Annotated[list[Name], at_most(1000)] = []
    """Upgrade only daemons of these services"""
    limit: Annotated[int, between(1, 10**6)] | None = None
    """Upgrade at most this many daemons"""
    image: Annotated[str, matching(r"[a-zA-Z0-9][a-zA-Z0-9_.:/@-]{0,499}")] | Unset = UNSET
    """Only for cephadm: the container image that has this version, instead of Ceph's official one"""


class InstallModule(Input):
    replace_backend: bool = False
    """Replace cephadm or Rook as the orchestrator backend"""


class ClusterGiveUp(AcceptsRisks):
    """It is refused while a monitor of the cluster is running."""


class LoginTicket(Input):
    token: Annotated[str, BLANK]


_change = partial(Operation, retry=NEVER, replies={200: OrchestratorRow})

RESOURCE = Resource(
    name="orchestrator",
    scope=Scope.ORCHESTRATOR,
    help="Orchestrator status of each cluster that Calamari, cephadm or Rook manages: operations in "
    "progress, and what blocks the desired state. `retry` retries failed steps immediately. "
    "`install_module` makes Calamari the backend of `ceph orch`, and `remove_module` undoes "
    "that. `versions` lists the Ceph versions in the hosts' package repositories. `give_up` "
    "drops the desired state of a cluster that is gone.",
    row=OrchestratorRow,
    is_global=True,
    serves_limited=True,
    id_pattern=CLUSTER,
    written="upgrade.version upgrade.paused",
    details={
        "versions": Detail("The Ceph versions in the hosts' package repositories", CephVersionsRow)
    },
    update=_change(
        "Pause or resume the orchestrator, or change its limits",
        UPDATE,
        input=OrchestratorUpdate,
        harmless="Running steps finish, and each further step passes the admission check, whatever the limit.",
    ),
    commands={
        "start_upgrade": _change("Start an upgrade of Ceph", UPDATE, input=StartUpgrade),
        "pause_upgrade": _change(
            "Pause the upgrade",
            UPDATE,
            harmless="The step in progress finishes, and all daemons keep running.",
        ),
        "resume_upgrade": _change(
            "Resume the upgrade",
            UPDATE,
            harmless="The upgrade goes on with the checks and the accepted risks of its start.",
        ),
        "stop_upgrade": _change(
            "Stop the upgrade",
            UPDATE,
            harmless="The step in progress finishes, and each daemon keeps the version that it has.",
        ),
        "retry": _change(
            "Retry the failed steps now",
            UPDATE,
            harmless="Each step passes the same checks as when it is tried again later.",
        ),
        "install_module": _change(
            "Make Calamari the backend of `ceph orch`",
            UPDATE,
            input=InstallModule,
            harmless="It stops no daemon, and only keys that may already run `ceph orch` can use the module.",
        ),
        "remove_module": _change(
            "Uninstall the mgr module of `ceph orch`",
            UPDATE,
            harmless="It stops no daemon, and no client needs the module.",
        ),
        "give_up": Operation(
            "Drop the desired state of a cluster that is gone",
            DELETE,
            NEVER,
            ClusterGiveUp,
            replies={204: None},
        ),
    },
    own_urls=True,
    internal_commands={
        "redeem": Operation(
            "Redeem a ticket of `ceph calamari login`",
            UPDATE,
            NEVER,
            LoginTicket,
            harmless="It changes nothing in the cluster.",
        )
    },
)

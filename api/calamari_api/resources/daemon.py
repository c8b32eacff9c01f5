"""The daemons of a cluster, on managed and unmanaged hosts."""

from __future__ import annotations

from typing import Annotated

import msgspec

from calamari_api import risks
from calamari_api.declaration import DELETE, UPDATE, WITH_KEY, Detail, Operation, Resource
from calamari_api.formats import Time, Uuid, one_of
from calamari_api.risks import AcceptsRisks, Risk
from calamari_api.scopes import Scope
from calamari_api.verdict import Verdict


class StopRow(msgspec.Struct):
    """The request that stopped a daemon."""

    user: str
    """The user who asked for the stop; empty if that was not recorded"""
    at: Time | None
    reason: Annotated[str, one_of("request", "maintenance", "removal")]
    """What the user asked for: this stop, the maintenance of its host, or the OSD's removal"""
    request: Uuid


class DaemonRow(msgspec.Struct):
    """A daemon, whether or not it runs."""

    id: str
    """Type and name, such as `mds.cephfs.n2`"""
    type: str
    daemon_id: str
    host: str
    service: str | None
    """The service that the daemon belongs to; null if no orchestrator deployed it"""
    state: Annotated[str, one_of("running", "starting", "stopped", "error", "unknown")]
    """The state is `unknown` if the host does not report"""
    why: str
    """The last log lines of a failed daemon"""
    since: Time | None
    """When it was started"""
    version: str | None
    memory: int | None
    """The memory that the daemon uses, in bytes"""
    ports: list[int]
    commands: list[str]
    """The commands that are valid now"""
    stopped: StopRow | None
    """Who stopped it through Calamari; null once it has run again, and for those of cephadm"""
    why_no_commands: str = ""
    """Why cephadm's or Rook's daemon has no `commands`; empty in all other cases"""
    request: Uuid | None = None
    """The unfinished request that changes it through cephadm"""
    checked_at: Time | None = None
    """When cephadm or Rook last saw its state; null if they do not run it"""


class AdmissionRow(msgspec.Struct):
    """The current result of the admission check, which runs again when a change is submitted."""

    ok_to_stop: bool
    reason: str
    """What would be unavailable, and what the check is waiting for; empty if it is ok"""
    verdict: Verdict
    """`unknown` if the check could not be made; `ok_to_stop` is then false"""
    risks: list[Risk] = []
    """What a caller would have to accept to stop it now"""


class Interruption(AcceptsRisks):
    # With `--force`, cephadm does not ask `ok-to-stop`
    forces = (
        risks.CANNOT_CHECK, risks.NO_QUORUM, risks.NO_MANAGER, risks.NO_MDS, risks.NO_GATEWAY,
        risks.PGS_INACTIVE, risks.NO_MONITORING, risks.NO_MIRRORING, risks.CLIENTS_DISCONNECTED,
        risks.GATEWAY_DOWN,
    )  # fmt: skip

    force: bool = False
    """Accept whatever Ceph's `ok-to-stop` would refuse, as `ceph orch daemon --force` does. Any
    other risk still refuses"""


RESOURCE = Resource(
    name="daemon",
    scope=Scope.ORCHESTRATOR,
    help="The cluster's daemons; commands need a managed host, or cephadm. `reconfigure` "
    "rewrites configuration and keyring, `redeploy` also the unit. After `remove`, a managed "
    "service deploys another daemon.",
    row=DaemonRow,
    in_cluster=True,
    id_pattern=r"[a-z-]{1,32}\.[a-zA-Z0-9_.-]{1,255}",
    identity="host service",
    written="stopped",
    details={
        "ok_to_stop": Detail("Whether the daemon can be stopped without an outage", AdmissionRow)
    },
    commands={
        "start": Operation(
            "Start the daemon",
            UPDATE,
            WITH_KEY,
            harmless="It stops nothing, and the daemon starts with the data and the key that it has.",
        ),
        "stop": Operation("Stop the daemon", UPDATE, WITH_KEY, Interruption),
        "restart": Operation("Restart the daemon", UPDATE, WITH_KEY, Interruption),
        "reconfigure": Operation(
            "Rewrite the daemon's configuration and keyring", UPDATE, WITH_KEY, Interruption
        ),
        "redeploy": Operation(
            "Rewrite the daemon's unit, configuration and keyring", UPDATE, WITH_KEY, Interruption
        ),
        "remove": Operation("Remove the daemon", DELETE, WITH_KEY, Interruption),
    },
    own_urls=True,
)

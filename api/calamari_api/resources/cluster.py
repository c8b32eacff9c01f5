"""The clusters that agents have reported."""

from __future__ import annotations

from typing import Annotated, Any

import msgspec

from calamari_api.clusters import LABEL, LabelValue, check_label_names
from calamari_api.declaration import CREATE, DELETE, NEVER, UPDATE, WITH_KEY, Operation, Resource
from calamari_api.formats import CLUSTER, HOST, Time, one_of
from calamari_api.inputs import BLANK, UNSET, Input, IpAddress, Unset, at_most, matching
from calamari_api.risks import AcceptsRisks
from calamari_api.scopes import Scope
from calamari_api.verdict import Verdict


class ClusterRow(msgspec.Struct):
    """A Ceph cluster, and how current Calamari's data about it is."""

    id: str
    """FSID"""
    name: str
    """Ceph's name for the cluster, as in `ceph --cluster`; usually `ceph`"""
    display_name: str
    """The name in pages, requests and events: that of its cluster spec or its connection, or else
    `name`"""
    update_time: Time | None
    """When a monitor last confirmed the cluster's state"""
    age: float | None
    """The seconds since `update_time`"""
    stale: bool
    """The data may be out of date"""
    health: Annotated[str, one_of("HEALTH_OK", "HEALTH_WARN", "HEALTH_ERR")] | None
    """null while `health_verdict` is unknown"""
    health_verdict: Verdict
    """Ceph's health. It is unknown without contact. HEALTH_OK also becomes unknown while the states
    of the PGs are not reported"""
    last_health: Annotated[str, one_of("HEALTH_OK", "HEALTH_WARN", "HEALTH_ERR")] | None
    """What Ceph has said last, however old that is"""
    error: str | None
    """Why the data is not being updated"""
    orchestrated: bool
    """Calamari manages its daemons"""
    client_io: Annotated[str, one_of("ok", "blocked", "unknown")]
    """Whether clients can read and write; `blocked_io` has the causes and the pools"""
    pg_summary_stale: bool
    """PG states, usage and throughput are the last known values"""
    pg_summary_cause: Annotated[str, one_of("no_manager", "no_reports", "slow_manager")] | None
    """Why they are: no manager answers, OSDs that count as up do not report to it, or it lists the
    PGs too slowly"""
    pg_summary_age: float | None
    """While `pg_summary_stale` is true, the seconds since they were last confirmed"""
    release: int | None
    """The release of Ceph that all its monitors have reached, such as 20"""
    release_note: str | None
    """A warning if that release is newer than those that Calamari knows"""
    connected: bool = False
    """It has a `connection`: the server reaches it with a key, and needs no agent on its hosts"""
    read_only: str | None = None
    """Why changes are refused; null if they are not"""
    labels: dict[str, str] = {}
    """Such as `{"site": "berlin"}`. Lists are filtered and notifications are routed by them"""
    unusable_map: str | None = None
    """Why one of its maps cannot be used, so that what rests on it is stale; null if all can"""


class ClusterUpdate(Input):
    labels: dict[str, LabelValue | None] = {}
    """The labels to set, such as site=berlin. null removes one, and the others stay"""

    def check(self) -> None:
        check_label_names(name for name, value in self.labels.items() if value)


class ClusterCreate(AcceptsRisks, kw_only=True):
    host: Annotated[str, matching(HOST)]
    """The host that gets the first monitor and manager"""
    address: IpAddress | Unset = UNSET
    """The address of that host on which the monitor listens"""
    join: Annotated[list[Annotated[str, matching(HOST)]], at_most(1000)] = []
    """Other hosts to add to the cluster"""
    services: Annotated[list[dict[str, Any]], at_most(100)] = []
    """The initial service specs. The default is three monitors and two managers"""
    settings: dict[str, dict[str, Annotated[str, at_most(1000), BLANK]]] = {}
    """Initial Ceph options by section, such as `{"global": {"osd_pool_default_size": "2"}}`"""


RESOURCE = Resource(
    name="cluster",
    scope=Scope.CLUSTER,
    help="Ceph clusters that report to Calamari. DELETE discards a cluster's cached maps; it "
    "reappears when its monitors report again, and keeps its history and desired state (see "
    "`orchestrator`). POST bootstraps a new cluster on a managed host, then adds the other "
    "hosts and deploys its services.",
    row=ClusterRow,
    is_global=True,
    serves_limited=True,
    query=(LABEL,),
    format_suffix=True,
    id_pattern=CLUSTER,
    create=Operation("Bootstrap a new cluster on a managed host", CREATE, WITH_KEY, ClusterCreate),
    update=Operation(
        "Change the labels of the cluster",
        UPDATE,
        NEVER,
        ClusterUpdate,
        replies={200: ClusterRow},
        superuser=True,
        harmless="Labels only filter lists and route notifications, and change nothing in Ceph.",
    ),
    delete=Operation("Discard the cached maps of the cluster", DELETE, NEVER, replies={204: None}),
)

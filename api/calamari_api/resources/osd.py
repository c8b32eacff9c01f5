"""OSDs: the rows come from the OSD map with its CRUSH tree and OSD metadata."""

from __future__ import annotations

from typing import Annotated, Any

import msgspec

from calamari_api.common import AT
from calamari_api.declaration import (
    DELETE,
    UPDATE,
    WITH_KEY,
    Detail,
    Operation,
    Parameter,
    Resource,
)
from calamari_api.formats import Time, one_of
from calamari_api.inputs import UNSET, Input, Int32, InvalidInput, Unset, between, matching
from calamari_api.resources.crush_node import CrushParent
from calamari_api.risks import CANNOT_CHECK, NOT_SAFE_TO_DESTROY, AcceptsRisks
from calamari_api.scopes import Scope
from calamari_api.verdict import Verdict


class OsdRow(msgspec.Struct, gc=False):
    """An OSD."""

    id: int
    uuid: str
    up: bool
    """The daemon is running and answers its peers"""
    in_: bool = msgspec.field(name="in")
    """Data is placed on it"""
    reweight: float
    """Override weight, from 0 to 1"""
    server: str | None
    """FQDN of the host"""
    pools: list[int]
    """Ids of the pools whose CRUSH rule can use this OSD"""
    valid_commands: tuple[str, ...]
    """Commands that can be applied now"""
    public_addr: str
    cluster_addr: str
    crush_node_ancestry: list[list[int]]
    """Paths of CRUSH bucket ids, nearest bucket first"""
    backend_partition_path: str | None
    backend_device_node: str | None
    osd_data: str | None
    osd_journal: str | None
    crush_weight: float | None
    """CRUSH weight, usually in TiB; null if the OSD is not in the CRUSH map"""
    device_class: str | None
    """Device class, such as hdd, ssd or nvme"""
    primary_affinity: float
    """Relative likelihood of being chosen as primary, 0 to 1"""
    destroyed: bool
    """The OSD was destroyed, and its id is kept for a replacement disk"""
    more_commands: tuple[str, ...]
    """Which of lost, destroy, purge and move can be applied now"""


class CounterRow(msgspec.Struct):
    """One performance counter."""

    id: str
    """Group and name, such as osd.op_w"""
    group: str
    name: str
    description: str
    unit: str | None
    """seconds or bytes; null: a plain count"""
    kind: Annotated[str, one_of("counter", "gauge", "average")]
    """counter: only increases while the daemon runs; gauge: goes up and down; average: `value` is
    the sum of `count` samples"""
    value: float
    count: int | None
    """Number of samples of an average"""


class CountersRow(msgspec.Struct):
    """All counters of a daemon at one time. Compute rates from two of these."""

    at: Time
    """By the clock of its host"""
    counters: list[CounterRow]


class SafeToDestroyRow(msgspec.Struct):
    """Whether these OSDs can be destroyed without reducing data durability."""

    osds: list[int]
    """The OSDs checked"""
    safe: bool
    reason: str | None
    """The mgr's reason if it is not safe"""
    verdict: Verdict
    """`unknown` if the mgr lacks current reports; `safe` is then false"""
    safe_to_destroy: list[int] = []
    """OSDs that are safe to destroy"""
    active: list[int] = []
    """OSDs that placement groups are mapped to"""
    missing_stats: list[int] = []
    """OSDs that have not reported statistics"""
    stored_pgs: list[int] = []
    """OSDs that still store placement groups"""


class OkToStopRow(msgspec.Struct):
    """Whether all data stays available while these OSDs and all reserved hosts are stopped. Both
    Ceph and Calamari must agree. The lists of PGs are Ceph's, and may be incomplete."""

    osds: list[int]
    """The OSDs checked"""
    ok_to_stop: bool
    reason: str | None
    """Why they must not be stopped"""
    verdict: Verdict
    """`unknown` if the mgr lacks current reports; `ok_to_stop` is then false"""
    num_ok_pgs: int | None = None
    num_not_ok_pgs: int | None = None
    unknown_pgs: list[str] = []
    """PGs whose state is not known"""
    bad_no_pool_pgs: list[str] = []
    """PGs of a pool that is not known"""
    bad_already_inactive: list[str] = []
    """PGs that are already inactive"""
    bad_become_inactive: list[str] = []
    """PGs that would become inactive"""
    ok_become_degraded: list[str] = []
    """PGs that would become degraded"""
    ok_become_more_degraded: list[str] = []
    """PGs that would become more degraded"""


class OsdUpdate(AcceptsRisks):
    up: bool | Unset = UNSET
    """Set it to false to mark the OSD down. A running OSD comes back up by itself"""
    reweight: Annotated[float, between(0.0, 1.0)] | Unset = UNSET
    crush_weight: Annotated[float, between(0.0, 10000.0)] | Unset = UNSET
    """CRUSH weight, usually the capacity in TiB"""
    device_class: Annotated[str, matching(r"[A-Za-z0-9_.-]{1,64}")] | Unset | None = UNSET
    """Device class to use instead of the detected one; null removes the class"""
    primary_affinity: Annotated[float, between(0.0, 1.0)] | Unset = UNSET
    in_: bool | Unset = msgspec.field(name="in", default=UNSET)
    """Mark the OSD in, so that data is placed on it, or out"""


class OsdLost(Input):
    confirm: bool
    """Confirm that the data stored only on this OSD is lost; must be true"""

    def check(self) -> None:
        if not self.confirm:
            message = "Must be true: declaring an OSD lost can lose data permanently"
            raise InvalidInput.of("confirm", message)


class OsdEnd(AcceptsRisks):
    force: bool = False
    """Proceed even if Ceph reports that data would be lost"""
    forces = (NOT_SAFE_TO_DESTROY, CANNOT_CHECK)


class OsdMove(AcceptsRisks):
    to: CrushParent
    """The destination CRUSH bucket. The OSD keeps its weight, and stays there when it restarts"""


RESOURCE = Resource(
    name="osd",
    scope=Scope.OSD,
    help="OSDs of the cluster, from its OSD map.",
    row=OsdRow,
    in_cluster=True,
    identity="uuid",
    written="destroyed",
    unmeasured=True,
    query=(
        AT,
        Parameter("pool", Int32, "Only OSDs that this pool's rule can use"),
        Parameter("id__in[]", list[Int32], "Only these OSDs"),
    ),
    details={
        "metadata": Detail("What the OSD reports about its host and devices", dict[str, Any]),
        "counters": Detail("The OSD's performance counters", CountersRow),
        "safe_to_destroy": Detail(
            "Whether the OSD can be destroyed without losing data", SafeToDestroyRow
        ),
        "ok_to_stop": Detail("Whether the OSD can be stopped without blocking I/O", OkToStopRow),
    },
    update=Operation(
        "Mark the OSD in, out or down, or change its weights or device class",
        UPDATE,
        WITH_KEY,
        OsdUpdate,
    ),
    commands={
        "scrub": Operation(
            "Scrub the OSD's placement groups",
            UPDATE,
            WITH_KEY,
            harmless="A scrub only reads and compares the replicas.",
        ),
        "deep_scrub": Operation(
            "Deep-scrub the OSD's placement groups",
            UPDATE,
            WITH_KEY,
            harmless="A scrub only reads and compares the replicas.",
        ),
        "repair": Operation("Repair the OSD's placement groups", UPDATE, WITH_KEY),
        "lost": Operation(
            "Declare the data on the OSD lost",
            DELETE,
            WITH_KEY,
            OsdLost,
            harmless="It gives up only the data of the OSD that it names, and needs `confirm`.",
        ),
        "destroy": Operation(
            "Destroy the OSD and keep its id for a replacement", DELETE, WITH_KEY, OsdEnd
        ),
        "purge": Operation("Remove the OSD from the cluster", DELETE, WITH_KEY, OsdEnd),
        "move": Operation("Move the OSD to another CRUSH bucket", UPDATE, WITH_KEY, OsdMove),
    },
)

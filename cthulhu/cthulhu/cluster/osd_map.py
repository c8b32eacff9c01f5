"""The OSD map, typed and immutable: `osd dump` with the CRUSH map, tree and OSD metadata.

`gc=False` saves each garbage collection 50 ms on tens of thousands of acyclic objects.
"""

from __future__ import annotations

from functools import cached_property
from typing import Annotated, Any

import msgspec

from ..base.host_names import is_same_host
from .crush import ONE, Crush, CrushRule
from .reply_types import Always, Bit, Descriptive, Fraction, Shape

REPLICATED, ERASURE = 1, 3
UPMAP_RELEASE = "luminous"
PART_FLAGS = frozenset({"noup", "nodown", "noin", "noout"})
"""The flags that can be set on an OSD, a CRUSH bucket or a device class."""


class PoolSnap(msgspec.Struct, gc=False):
    """A pool snapshot; `stamp` is in the mon's format, `2026-11-21T17:20:28.5+0000`."""

    id: int = msgspec.field(name="snapid")
    name: Always[str] = ""
    stamp: Descriptive[str] = ""


class _HitSet(msgspec.Struct):
    type: str = ""


class _ErasureProfile(msgspec.Struct):
    """Some plugins need no `k` and `m`."""

    k: int = 0
    m: int = 0
    plugin: str = ""


class _StretchMode(msgspec.Struct):
    stretch_mode_enabled: bool
    stretch_bucket_count: int = 0
    stretch_mode_bucket: int = 0
    degraded_stretch_mode: int = 0


class Pool(msgspec.Struct, gc=False):
    """One pool of `osd dump`."""

    id: int = msgspec.field(name="pool")
    name: str = msgspec.field(name="pool_name")
    type: Always[int] = REPLICATED
    size: Always[int] = 0
    min_size: Always[int] = 0
    flags_names: Always[str] = ""
    crush_rule: Always[int] = msgspec.field(name="crush_rule", default=-1)
    crush_ruleset: int = -1
    pg_num: Always[int] = 0
    pg_num_target: int | None = None
    pgp_num: Always[int] = msgspec.field(name="pg_placement_num", default=0)
    pgp_num_target: int | None = msgspec.field(name="pg_placement_num_target", default=None)
    pg_autoscale_mode: Descriptive[str | None] = None
    quota_max_bytes: Always[int] = 0
    quota_max_objects: Always[int] = 0
    crash_replay_interval: Descriptive[int] = 0
    erasure_code_profile: Always[str] = ""
    application_metadata: Always[dict[str, dict[str, Descriptive[str]]]] = {}
    options: Always[
        Annotated[dict[str, Any], Shape(dict[str, Descriptive[int | float | str | bool]])]
    ] = {}
    """Compression, target sizes, bounds of pg_num and the like; only those that are set."""
    fast_read: Descriptive[bool] = False
    pool_snaps: Always[list[PoolSnap]] = []
    tiers: list[int] = []
    tier_of: int = -1
    read_tier: int = -1
    write_tier: int = -1
    cache_mode: str = "none"
    hit_set_params: Descriptive[Annotated[dict[str, Any], Shape(_HitSet)]] = {}
    hit_set_period: Descriptive[int] = 0
    hit_set_count: Descriptive[int] = 0
    target_max_bytes: int = 0
    target_max_objects: int = 0
    peering_crush_bucket_count: int = 0
    """A PG of a stretch pool is active only with OSDs in that many sites; 0 for other pools."""
    peering_crush_bucket_barrier: int = 0
    """The id of the sites' bucket type."""

    @property
    def rule_id(self) -> int:
        """`crush_rule`, or `crush_ruleset` as releases before Luminous called it."""
        return self.crush_rule if self.crush_rule >= 0 else self.crush_ruleset

    @property
    def flags(self) -> frozenset[str]:
        return frozenset(self.flags_names.split(","))

    @property
    def can_hold_images(self) -> bool:
        """Return whether it can hold whole RBD images, and not only their data.

        An image's header needs omap, which an erasure-coded pool can have since Ceph 21.
        """
        has_omap = self.type == REPLICATED or "supports_omap" in self.flags
        return has_omap and self.tier_of < 0

    @property
    def pg_num_goal(self) -> int:
        """The target of pg_num: since Nautilus the mgr approaches it gradually."""
        return self.pg_num if self.pg_num_target is None else self.pg_num_target

    @property
    def pgp_num_goal(self) -> int:
        return self.pgp_num if self.pgp_num_target is None else self.pgp_num_target


class Osd(msgspec.Struct, gc=False):
    """One OSD of `osd dump`. `weight` is the override weight ("reweight"), 0 to 1."""

    id: int = msgspec.field(name="osd")
    uuid: Always[str] = ""
    up: Always[Bit] = 0
    in_: Always[Bit] = msgspec.field(name="in", default=0)
    weight: Always[Fraction] = 0.0
    up_from: Always[int] = 0
    down_at: Always[int] = 0
    """The epoch in which it was last marked down."""
    lost_at: Always[int] = 0
    """The epoch in which an operator declared its data lost."""
    primary_affinity: Always[Fraction] = 1.0
    public_addr: Descriptive[str] = ""
    cluster_addr: Descriptive[str] = ""
    state: Always[tuple[str, ...]] = ()

    @property
    def destroyed(self) -> bool:
        """Its cephx keys are deleted; its id and CRUSH location are kept for a replacement."""
        return "destroyed" in self.state


class TreeNode(msgspec.Struct, gc=False):
    """One node of `osd tree`. OSDs have ids from 0, buckets below 0."""

    id: int
    name: str
    type: str
    type_id: int = 0
    children: list[int] = []
    crush_weight: float = 0.0
    device_class: str = ""


class _DumpedNode(msgspec.Struct, gc=False):
    id: int
    name: str
    type: str
    children: list[int] | None = None

    def __post_init__(self) -> None:
        if self.id < 0 and self.children is None:
            raise ValueError("The bucket has no `children`")


class Tree(msgspec.Struct, gc=False):
    nodes: Always[list[Annotated[TreeNode, Shape(_DumpedNode)]]] = []
    stray: list[TreeNode] = []


def tree_of(crush: Crush) -> Tree:
    """What `osd tree` would say."""
    weights = {item.id: item.weight / ONE for bucket in crush.nodes for item in bucket.items}
    buckets = [
        TreeNode(it.id, it.name, it.type_name, it.type_id, [item.id for item in it.items])
        for it in crush.nodes
    ]
    osds = [
        TreeNode(it.id, it.name, "osd", 0, [], weights.get(it.id, 0), it.device_class)
        for it in crush.devices
    ]
    placed = [it for it in osds if it.id in weights]
    return Tree([*buckets, *placed], [it for it in osds if it.id not in weights])


class OsdMetadata(msgspec.Struct, gc=False):
    """One OSD of `osd metadata`; an OSD that never booted has only its id."""

    id: int
    hostname: Descriptive[str] = ""
    front_addr: Descriptive[str] = ""
    back_addr: Descriptive[str] = ""
    front_iface: Descriptive[str] = ""
    back_iface: Descriptive[str] = ""
    osd_data: Descriptive[str | None] = None
    osd_journal: Descriptive[str | None] = None
    osd_objectstore: Descriptive[str | None] = None
    backend_partition_path: Descriptive[str | None] = msgspec.field(
        name="bluestore_bdev_partition_path", default=None
    )
    backend_device_node: Descriptive[str | None] = msgspec.field(
        name="bluestore_bdev_dev_node", default=None
    )
    bluestore_bdev_access_mode: Descriptive[str] = ""
    bluefs_db_access_mode: Descriptive[str] = ""
    bluefs_wal_access_mode: Descriptive[str] = ""
    ceph_version: Descriptive[str] = ""
    device_ids: Descriptive[str] = ""
    """`sdb=VENDOR_MODEL_SERIAL`, separated by commas."""
    bluestore_bdev_devices: Descriptive[str] = ""
    bluefs_db_devices: Descriptive[str] = ""
    bluefs_wal_devices: Descriptive[str] = ""
    """These three name whole disks, such as `sdb`, separated by commas."""
    mem_total_kb: Descriptive[str] = ""
    """Of its host."""
    bluestore_bdev_size: Descriptive[str] = ""
    bluestore_min_alloc_size: Descriptive[str] = ""
    """Bytes. Early versions of Ceph 16 and 17 do not report it."""
    ceph_version_when_created: Descriptive[str | None] = None
    """Empty for an OSD that is older than this field."""

    @property
    def access_modes(self) -> set[str]:
        """How it opens its devices: `blk`, `file` or `chardevice`; empty for one that it lacks."""
        return {
            self.bluestore_bdev_access_mode,
            self.bluefs_db_access_mode,
            self.bluefs_wal_access_mode,
        }


class OsdMap(msgspec.Struct, dict=True):
    """`osd dump` at `epoch`, with `tree`, `crush` and `osd_metadata` added by the agent."""

    epoch: int
    fsid: str = ""
    flags: Always[str] = ""
    pools: Always[list[Pool]] = []
    osds: Always[list[Osd]] = []
    erasure_code_profiles: Always[dict[str, Annotated[dict[str, Any], Shape(_ErasureProfile)]]] = {}
    nearfull_ratio: Always[Fraction] = 0.85
    backfillfull_ratio: Always[Fraction] = 0.9
    """A fuller OSD accepts no backfill."""
    full_ratio: Always[Fraction] = 0.95
    require_osd_release: str = ""
    """The oldest release allowed for OSDs, such as `pacific`; empty if unknown."""
    stretch_mode: Annotated[dict[str, Any], Shape(_StretchMode)] = {}
    tree: Tree = msgspec.field(default_factory=Tree)
    crush: Crush = msgspec.field(default_factory=Crush)
    crush_version: int = 0
    crush_map_text: Descriptive[str | None] = None
    """The decompiled CRUSH map; None if the reporting host has no crushtool."""
    osd_metadata: Descriptive[list[Descriptive[OsdMetadata]]] = []
    crush_node_flags: dict[str, list[str]] = {}
    """CRUSH bucket to the flags of the OSDs below it (`osd set-group`)."""
    device_class_flags: dict[str, list[str]] = {}
    require_min_compat_client: Descriptive[str | None] = None
    """The oldest release allowed for clients. None in the maps that Calamari 2.4 has stored."""

    def is_same_as(self, other: OsdMap) -> bool:
        """Return whether only the epoch differs in what is kept here, as after a backfill."""
        return msgspec.structs.replace(other, epoch=self.epoch) == self

    def flags_of_part(self, scope: str, target: str) -> frozenset[str]:
        """The flags of one OSD (scope `osd`, target its id), device `class` or CRUSH bucket."""
        if scope == "osd":
            osd = self.osd_by_id.get(int(target))
            return frozenset(osd.state if osd else ()) & PART_FLAGS
        flags = self.device_class_flags if scope == "class" else self.crush_node_flags
        return frozenset(flags.get(target, ()))

    def flags_of_osd(self, osd_id: int) -> frozenset[str]:
        """Return all flags that apply to an OSD, wherever they are set."""
        found = self.flag_names | self.flags_of_part("osd", str(osd_id))
        if node := self.osd_node_by_id.get(osd_id):
            found |= self.flags_of_part("class", node.device_class)
        for name, flags in self.crush_node_flags.items():
            if any(self.bucket_ids.get(name) in path for path in self.ancestry.get(osd_id, ())):
                found = found.union(flags)
        return found

    def osds_on(self, host: str) -> list[int]:
        """Return the OSDs that last ran on a machine, whatever CRUSH calls their host."""
        by_host = self._osds_by_hostname
        return [osd for name in by_host if is_same_host(name, host) for osd in by_host[name]]

    @cached_property
    def hostname_by_osd(self) -> dict[int, str]:
        """The machine on which each OSD last ran. If its metadata names none, it is that of the
        other OSDs in its CRUSH host, or else the name of that bucket."""
        hosts = [node for node in self.tree.nodes if node.type == "host"]
        existing = {osd.id for osd in self.osds if not osd.destroyed}
        known = (it for it in self.osd_metadata if it.hostname and it.id in self.osd_by_id)
        reported = {metadata.id: metadata.hostname for metadata in known}
        names: dict[int, str] = {}
        for host in hosts:
            machines = {reported[osd] for osd in host.children if osd in reported}
            name = machines.pop() if len(machines) == 1 else host.name
            names |= {osd: name for osd in host.children if osd in existing}
        return names | reported

    @cached_property
    def reported_hostnames(self) -> frozenset[str]:
        return frozenset(metadata.hostname for metadata in self.osd_metadata)

    @cached_property
    def _osds_by_hostname(self) -> dict[str, list[int]]:
        found: dict[str, list[int]] = {}
        for osd, hostname in sorted(self.hostname_by_osd.items()):
            found.setdefault(hostname, []).append(osd)
        return found

    @cached_property
    def placement_hash(self) -> int:
        """A hash of what decides where data may be, except upmaps. A snapshot does not change it."""
        pools = tuple(
            (pool.id, pool.size, pool.min_size, pool.rule_id, pool.pg_num, pool.pgp_num)
            for pool in self.pools
        )
        osds = tuple((osd.id, osd.up, osd.state, osd.up_from, osd.weight) for osd in self.osds)
        ratios = self.backfillfull_ratio, self.full_ratio
        noout = "noout" in self.flag_names, self.crush_node_flags, self.device_class_flags
        nested = msgspec.json.encode([self.crush, self.stretch_mode, noout])
        return hash((pools, osds, ratios, nested))

    @cached_property
    def bucket_ids(self) -> dict[str, int]:
        return {node.name: node.id for node in self.tree.nodes if node.id < 0}

    @cached_property
    def bucket_types(self) -> dict[str, str]:
        """Name of a CRUSH bucket to its type, such as `host`."""
        return {node.name: node.type for node in self.tree.nodes if node.id < 0}

    @cached_property
    def osd_node_by_id(self) -> dict[int, TreeNode]:
        """OSD id to its node in the tree, or among the strays. In several roots: the first."""
        nodes = [*self.tree.nodes, *self.tree.stray]
        return {node.id: node for node in reversed(nodes) if node.id >= 0}

    @cached_property
    def flag_names(self) -> frozenset[str]:
        return frozenset(name for name in self.flags.split(",") if name)

    @cached_property
    def osd_by_id(self) -> dict[int, Osd]:
        return {osd.id: osd for osd in self.osds}

    @cached_property
    def pool_by_id(self) -> dict[int, Pool]:
        return {pool.id: pool for pool in self.pools}

    @cached_property
    def pool_by_name(self) -> dict[str, Pool]:
        return {pool.name: pool for pool in self.pools}

    @cached_property
    def metadata_by_id(self) -> dict[int, OsdMetadata]:
        return {metadata.id: metadata for metadata in self.osd_metadata}

    @property
    def allows_upmaps(self) -> bool:
        """Return whether every client that may connect is known to understand upmaps."""
        oldest = self.require_min_compat_client or ""
        return oldest >= UPMAP_RELEASE and oldest != "unknown"

    def is_at_least(self, release: str) -> bool:
        """Whether the whole cluster is of that release (`nautilus`) or a later one."""
        return self.require_osd_release[:1] >= release[:1]

    @cached_property
    def rule_by_name(self) -> dict[str, CrushRule]:
        return {rule.rule_name: rule for rule in self.crush.rules}

    @property
    def rule_by_id(self) -> dict[int, CrushRule]:
        return self.crush.rule_by_id

    @cached_property
    def ancestry(self) -> dict[int, list[list[int]]]:
        """OSD id to its paths of bucket ids, nearest bucket first (an OSD may be in several roots).

        The OSDs of a bucket share one list.
        """
        children = {node.id: node.children for node in self.tree.nodes}
        roots = set(children)
        for node in self.tree.nodes:
            roots.difference_update(node.children)
        found: dict[int, list[list[int]]] = {}

        def descend(node_id: int, path: list[int]) -> None:
            below = [node_id, *path]
            shared = [below]
            for child in children.get(node_id, ()):
                if child >= 0:
                    known = found.get(child)
                    found[child] = shared if known is None else [*known, below]
                else:
                    descend(child, below)

        for root in sorted(roots, reverse=True):
            if root < 0:
                descend(root, [])
        return found

    @property
    def osds_by_rule(self) -> dict[int, frozenset[int]]:
        """CRUSH rule id to the OSDs below the buckets it takes. Computed once per map."""
        return self.crush.osds_by_rule

    @cached_property
    def pools_by_osd(self) -> dict[int, list[int]]:
        """OSD id to the ids of the pools whose CRUSH rule can use it."""
        pools_by_rule: dict[int, list[int]] = {}
        for pool in sorted(self.pools, key=lambda pool: pool.id):
            pools_by_rule.setdefault(pool.rule_id, []).append(pool.id)
        # Most rules take the same root: each set of OSDs is walked once, not once for each rule.
        sets: dict[frozenset[int], list[int]] = {}
        for rule_id, pool_ids in pools_by_rule.items():
            sets.setdefault(self.osds_by_rule.get(rule_id, frozenset()), []).extend(pool_ids)
        within: dict[int, tuple[int, ...]] = {osd.id: () for osd in self.osds}
        for number, osds in enumerate(sets):
            for osd_id in osds & within.keys():
                within[osd_id] += (number,)
        pools_of = list(sets.values())
        members: dict[tuple[int, ...], list[int]] = {}
        result = {}
        for osd_id, numbers in within.items():
            if numbers not in members:
                members[numbers] = sorted(p for number in numbers for p in pools_of[number])
            result[osd_id] = members[numbers]
        return result

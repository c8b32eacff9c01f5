"""Where the pools' CRUSH rules put replicas and shards, and whether those can recover."""

from __future__ import annotations

from collections import Counter, defaultdict
from collections.abc import Iterable, Iterator, Sequence
from dataclasses import dataclass

from calamari_api.scopes import Scope
from calamari_api.unclean_pgs import StepFix

from ...cluster.crush_spread import OSD, Hierarchy, Spread, data_shards, osd_hosts, shape_of
from ...cluster.osd_map import ERASURE, OsdMap, Pool
from ...errors import listed
from ...unclean.shortage import Places
from ...unclean.unmet_rule import cause_of
from ..check import DOCS, ERROR, INFO, WARNING, Fix, Found, Unknown, check
from ..facts import PoolUsage

PROFILES = f"{DOCS}rados/operations/erasure-code/#erasure-code-profiles"


def _shortage(spread: Spread) -> str:
    domain = "OSD" if spread.domain == OSD else spread.domain
    plural = "" if spread.needed == 1 or domain.endswith("s") else "s"
    needed = f"{spread.needed} {domain}{plural}"
    bucket = f"the bucket '{spread.within}'"
    return f"The CRUSH rule needs {needed}, and {bucket} has only {spread.available}"


def _named(pools: Sequence[Pool]) -> str:
    names = listed([it.name for it in pools], 10)
    return f"The pool {names} has" if len(pools) == 1 else f"The pools {names} have"


def _alike(osd_map: OsdMap) -> list[list[Pool]]:
    """Pools with the same rule and sizes share a finding."""
    alike: dict[str, list[Pool]] = defaultdict(list)
    for pool in osd_map.pools:
        alike[_key(osd_map, pool)].append(pool)
    return [*alike.values()]


def _spreads(osd_map: OsdMap) -> Iterator[tuple[list[Pool], Spread] | Unknown]:
    """A single host and a single replica have checks of their own."""
    hierarchy, places = Hierarchy(osd_map), Places(osd_map)
    for pools in _alike(osd_map) if osd_hosts(osd_map) > 1 else ():
        rule, size = osd_map.rule_by_id.get(pools[0].rule_id), pools[0].size
        if size == 1:
            continue
        if (shortage := places.shortage_of(pools[0])) and not shortage.placed:
            yield Unknown(f"{_named(pools)} a rule that finds no OSD")
            continue
        spread = hierarchy.spread(rule, size) if rule else None
        yield (pools, spread) if spread else Unknown(f"{_named(pools)} a rule of an unusual form")


def _as_single_call(fix: StepFix | None) -> Fix | None:
    """Return the fix for a finding, which cannot be a bulk update of several objects."""
    if fix is None:
        return None
    if not isinstance(fix.body, list):
        return Fix(fix.summary, fix.method, fix.path, fix.body)
    if len(fix.body) > 1:
        return None
    changes = dict(fix.body[0])
    return Fix(fix.summary, fix.method, f"{fix.path}/{changes.pop('id')}", changes)


def _key(osd_map: OsdMap, pool: Pool) -> str:
    return f"rule-{pool.rule_id}-{data_shards(osd_map, pool)}-{pool.min_size}-{pool.size}"


@check(
    ERROR,
    "One host holds too much of a PG",
    "The loss of one host blocks clients, and can lose data.",
    PROFILES,
    Scope.POOL,
)
def replicas_share_a_host(osd_map: OsdMap) -> Iterator[Found | Unknown]:
    for each in _spreads(osd_map):
        if isinstance(each, Unknown):
            yield each
            continue
        (pool, *_), spread = each
        left = pool.size - spread.per_host
        if spread.per_host > 1 and left < pool.min_size:
            is_lost = left < data_shards(osd_map, pool)
            where = "the failure domain osd" if spread.domain == OSD else "a rule"
            yield Found(
                f"{_named(each[0])} {shape_of(osd_map, pool)} and {where}, which can put "
                f"{spread.per_host} of them on one host. Without that host, "
                + ("the data cannot be read" if is_lost else "fewer than min_size are left"),
                "Give it a rule with the failure domain host, as a paced movement. That needs at "
                f"least {pool.size} hosts.",
                _key(osd_map, pool),
                severity=ERROR if is_lost else WARNING,
                pools=[it.id for it in each[0]],
            )


@check(
    WARNING,
    "A pool cannot heal after the loss of a host",
    "Its PGs stay degraded until the host is repaired or replaced, and the next failure blocks "
    "clients or loses data sooner.",
    PROFILES,
    Scope.POOL,
    guards=False,
)
def cannot_heal(osd_map: OsdMap) -> Iterator[Found | Unknown]:
    """A pool that lacks replicas already has the finding `rule_finds_too_few_osds` instead."""
    places = Places(osd_map)
    for each in _spreads(osd_map):
        if isinstance(each, Unknown):
            yield each
        elif not each[1].heals and not places.shortage_of(each[0][0]):
            (pool, *_), spread = each
            # Three replicas on three hosts are how small clusters are meant to be built
            is_usual = pool.type != ERASURE and spread.available >= spread.needed
            yield Found(
                f"{_named(each[0])} {shape_of(osd_map, pool)}. {_shortage(spread)}",
                "",
                _key(osd_map, pool),
                severity=INFO if is_usual else WARNING,
                remedy="Add a host.",
            )


@check(
    INFO,
    "All OSDs are on one host",
    "The loss of that host makes all data unavailable.",
    f"{DOCS}rados/operations/crush-map/",
)
def single_host(osd_map: OsdMap) -> Iterator[Found]:
    if osd_hosts(osd_map) == 1:
        advice = "Use at least three hosts for data that must stay available."
        yield Found("The CRUSH map has one host with OSDs", advice)


@check(
    ERROR,
    "A CRUSH rule finds too few OSDs",
    "The PGs cannot become clean, and waiting does not help. Below min_size, clients can be "
    "blocked, even while Ceph still shows the PGs as active.",
    f"{DOCS}rados/operations/crush-map/",
    Scope.POOL,
    guards=False,  # the risk `never_clean` does
)
def rule_finds_too_few_osds(osd_map: OsdMap) -> Iterator[Found]:
    places = Places(osd_map)
    for pools in _alike(osd_map) if osd_map.osds else ():
        pool = pools[0]
        if shortage := places.shortage_of(pool):
            cause = cause_of(places, shortage)
            below = f", and min_size is {pool.min_size}" if shortage.blocks_io else ""
            yield Found(
                f"{_named(pools)} {shortage.parts}s that are missing now, or that cannot leave their "
                f"former OSDs. CRUSH can place {shortage.placed} of {shape_of(osd_map, pool)}{below}. "
                f"The cause is that {cause.text}",
                cause.step or "",
                _key(osd_map, pool),
                fix=_as_single_call(cause.fix),
                severity=ERROR if shortage.blocks_io else WARNING,
                pools=[it.id for it in pools],
            )


@check(
    WARNING,
    "There is no room to heal after the loss of a host",
    "The recovery stops at backfillfull_ratio, and PGs stay degraded until the host is back.",
    f"{DOCS}rados/configuration/mon-config-ref/#storage-capacity",
    Scope.POOL,
    guards=False,
)
def no_room_to_heal(osd_map: OsdMap, usage: PoolUsage) -> Iterator[Found | Unknown]:
    """Find the buckets that a recovery would overfill, with the data of all pools on their OSDs.

    It assumes a perfect balance, so the real need is higher.
    """
    needs: dict[tuple[int, bool], float] = defaultdict(float)
    for each in _spreads(osd_map):
        if isinstance(each, Unknown):
            yield each
            continue
        pools, spread = each
        raw = sum(_raw_bytes(osd_map, usage, pool) for pool in pools)
        for bucket in spread.regions if raw else ():
            needs[bucket, spread.heals] += raw / len(spread.regions)
    hierarchy, loads = Hierarchy(osd_map), []
    for (bucket, heals), need in needs.items():
        osds = frozenset(hierarchy.members(bucket))
        if sizes := _sizes_by_machine(osd_map, osds):
            loads.append(_Load(hierarchy.name(bucket), osds, sizes, need, heals))
        elif heals:
            yield Unknown("Some OSDs have not reported their size")
    # Buckets with the same OSDs, such as `default` and `default~hdd`, are named once
    healing = {load.osds: load for load in reversed(loads) if load.heals}
    too_full = []
    for load in reversed(healing.values()):
        ((host, _),) = load.sizes.most_common(1)
        fill = _fill_without(osd_map, host, load, loads)
        if fill > (osd_map.backfillfull_ratio or 1):
            too_full.append(f"{load.bucket} to {fill:.0%} without {host}")
    if too_full:
        advice = "Add disks there, or delete data."
        yield Found(f"A recovery would have to fill {listed(too_full, 3)}", advice)


@dataclass(frozen=True)
class _Load:
    """The raw bytes that pools keep in one bucket."""

    bucket: str
    osds: frozenset[int]
    sizes: Counter[str]
    """The bytes of those OSDs, by machine."""
    raw_bytes: float
    heals: bool
    """Whether the other OSDs take over what a lost host had."""

    def size_without(self, host: str) -> int:
        return self.sizes.total() - self.sizes[host]


def _fill_without(osd_map: OsdMap, host: str, judged: _Load, loads: Iterable[_Load]) -> float:
    """Return the mean fill of the OSDs of `judged` after the recovery from the loss of a host.

    Each load is spread over its own OSDs by their size, and counts as far as it shares them.
    """
    used = 0.0
    for load in loads:
        shared = _sizes_by_machine(osd_map, load.osds & judged.osds) or Counter()
        if shared_size := shared.total() - shared[host]:
            spread_over = load.size_without(host) if load.heals else load.sizes.total()
            used += load.raw_bytes * shared_size / spread_over
    return used / judged.size_without(host) if used else 0


def _raw_bytes(osd_map: OsdMap, usage: PoolUsage, pool: Pool) -> float:
    """The lower of two figures: one ignores compression, and the other can include former OSDs."""
    plain = usage.stored.get(pool.id, 0) * pool.size / data_shards(osd_map, pool)
    return min(plain, usage.allocated.get(pool.id) or plain)


def _sizes_by_machine(osd_map: OsdMap, osds: Iterable[int]) -> Counter[str] | None:
    """Rook gives each OSD on a portable volume a CRUSH host of its own, so those are no machines."""
    sizes = Counter[str]()
    for osd in map(osd_map.metadata_by_id.get, osds):
        if osd is None or not osd.bluestore_bdev_size.isdigit():
            return None
        sizes[osd.hostname] += int(osd.bluestore_bdev_size)
    return sizes

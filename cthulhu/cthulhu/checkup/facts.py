"""What checks can ask for, beside OsdMap, MonMap and MdsMap. `gap` says what a fact leaves out,
and `unread` which objects those are."""

from __future__ import annotations

from collections.abc import Mapping, Sequence
from dataclasses import dataclass, field
from datetime import date, datetime
from functools import cached_property

import msgspec

from ..cluster.maps import Health
from ..cluster.osd_map import OsdMap
from ..cluster.releases import numbers
from ..cluster.reply_types import Descriptive
from ..monitoring.health.scrub_advice import late_pools


@dataclass(frozen=True)
class Today:
    date: date


@dataclass(frozen=True)
class Versions:
    by_type: Mapping[str, Mapping[str, int]]
    """How many daemons of a type run each version: `{"osd": {"18.2.7": 12}}`."""
    gap: str = ""

    @property
    def running(self) -> list[str]:
        """Oldest first."""
        return sorted({it for counts in self.by_type.values() for it in counts}, key=numbers)


@dataclass(frozen=True)
class MonitorHosts:
    by_name: Mapping[str, str]
    """The host's name, or its address if that is not known."""


@dataclass(frozen=True)
class Managers:
    standbys: int


@dataclass(frozen=True)
class IntendedFlags:
    ids: frozenset[str]
    """Of the flags that Calamari has set with a reason or an end."""


@dataclass(frozen=True)
class WorkUnderWay:
    """What the work in the register declares. It passes, so it is no finding."""

    flags: frozenset[str] = frozenset()
    """As `Objects.flags` names them."""
    absent_managers: int = 0
    absent_mds: int = 0
    """These two count the daemons that it has stopped, and that will be standbys again."""
    is_upgrading: bool = False


NO_WORK = WorkUnderWay()


@dataclass(frozen=True)
class PoolUsage:
    stored: Mapping[int, int]
    """Bytes by pool id, without replicas."""
    allocated: Mapping[int, int] = field(default_factory=dict)
    """The same with replicas, after compression."""


@dataclass(frozen=True)
class KeptOsdMaps:
    at_least: int
    """How many epochs the monitors store."""


@dataclass(frozen=True)
class LateScrubs:
    pgs: int
    """Those of PG_NOT_DEEP_SCRUBBED, even if it is muted."""
    pools: frozenset[int] = frozenset()
    """The ids of those whose PGs it lists."""

    @classmethod
    def of(cls, health: Health) -> LateScrubs:
        late = health.checks.get("PG_NOT_DEEP_SCRUBBED")
        return cls(late.summary.count, late_pools(late)) if late else cls(0)


@dataclass(frozen=True)
class Setting:
    """An entry of the configuration database, or with `is_local` of one OSD's ceph.conf."""

    who: str
    """Such as `global`, `osd/class:hdd` or `osd.3`."""
    name: str
    value: str
    is_known: bool = True
    is_local: bool = False


@dataclass(frozen=True)
class Options:
    settings: Sequence[Setting]
    defaults: Mapping[str, str]
    """What one OSD runs with where the database does not set it."""
    gap: str = ""

    @cached_property
    def _stored(self) -> dict[str, dict[str, str]]:
        found: dict[str, dict[str, str]] = {}
        for it in self.settings:
            if not it.is_local:
                found.setdefault(it.name, {})[it.who] = it.value
        return found

    def of_osd(self, osd_map: OsdMap, osd: int, name: str) -> str | None:
        """The most specific section wins, and within it a mask."""
        stored, masks = self._stored.get(name, {}), [""]
        if any("/" in who for who in stored):
            node, crush = osd_map.osd_node_by_id.get(osd), osd_map.crush
            above = (crush.node_by_id[it] for it in crush.ancestors(osd))
            of_class = [f"/class:{node.device_class}"] if node else []
            masks = [*(f"/{it.type_name}:{it.name}" for it in above), *of_class, ""]
        places = (section + mask for section in (f"osd.{osd}", "osd", "global") for mask in masks)
        return next((stored[who] for who in places if who in stored), self.defaults.get(name))


class PgSums(msgspec.Struct):
    num_bytes: int = 0


class ScrubbedPg(msgspec.Struct):
    """A row of `pg ls`."""

    pgid: str
    stat_sum: PgSums
    last_scrub_stamp: str
    last_deep_scrub_stamp: str
    last_scrub_duration: Descriptive[float] = 0
    """Seconds. Ceph 16 does not measure it."""


@dataclass(frozen=True)
class Scrubs:
    by_osd: Mapping[int, Sequence[ScrubbedPg]]
    """Of the OSDs that have the most PGs in their device class."""
    when: datetime


class SmartTrend(msgspec.Struct):
    """The agent's summary of a disk's readings (docs/dev/agent.md)."""

    first: str | None = None
    last: str | None = None
    """The times of the readings that are compared."""
    before: dict[str, int] = {}
    now: dict[str, int] = {}
    passed: bool | None = None
    error: str | None = None
    """Of the newest reading, if that failed."""


@dataclass(frozen=True)
class Disk:
    id: str
    daemons: Sequence[str]
    hosts: Sequence[str]
    trend: SmartTrend
    read_at: datetime


@dataclass(frozen=True)
class Disks:
    read: Sequence[Disk]
    gap: str = ""
    unread: frozenset[str] | None = None


@dataclass(frozen=True)
class AdminClients:
    hosts: Sequence[str]
    """Of the clients that have had one session as client.admin for a minute or more."""
    gap: str = ""


@dataclass(frozen=True)
class PublicBuckets:
    by_id: Mapping[str, Sequence[str]]
    """What makes each public: acl, policy."""
    gap: str = ""
    unread: frozenset[str] | None = None


@dataclass(frozen=True)
class OpenExport:
    id: str
    pseudo_path: str
    read_only: bool
    allows_root: bool


@dataclass(frozen=True)
class OpenExports:
    found: Sequence[OpenExport]


@dataclass(frozen=True)
class Certificate:
    fingerprint: str
    """The beginning of its SHA-256."""
    urls: Sequence[str]
    issued: date
    expires: date


@dataclass(frozen=True)
class Certificates:
    found: Sequence[Certificate]
    gap: str = ""


@dataclass(frozen=True)
class MirroredImages:
    clones: Sequence[str]
    """The clones that are mirrored by snapshots, whether they are primaries or copies."""
    copies: int
    """How many images are copies of another cluster's primaries."""
    gap: str = ""
    snapshot_content: str = ""
    """What the complete mirror snapshots of the copies hold. Empty: no copy is made by snapshots."""
    with_own_delay: int = 0
    """How many of the copies are in a pool that sets its own delay for deletions."""
    flattened: Sequence[tuple[str, str]] = ()
    """The former clones whose copies are damaged, each with the cause and the repair."""

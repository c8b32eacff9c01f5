"""What cthulhu and the model's process say to each other."""

from __future__ import annotations

import zlib
from collections.abc import Iterable

import msgspec

from calamari_api.resources.capacity import CapacityRow
from calamari_api.resources.failure_domain import FailureDomainRow
from calamari_api.resources.movement import AutomaticPace
from calamari_api.resources.movement_plan import MovementPlanInput, MovementPlanRow
from calamari_api.risks import Risk

from ..unclean.facts import Placed

Pairs = list[tuple[int, int]]
"""An entry of `pg-upmap-items`: from and to."""
MOST_NAMED = 1000
"""PGs that a reply names."""


class Changes(msgspec.Struct):
    """New values by OSD or pool. Weights are 16.16 fixed point."""

    crush_weights: dict[int, int] = {}
    reweights: dict[int, int] = {}
    rules: dict[int, int] = {}

    def __bool__(self) -> bool:
        return bool(self.crush_weights or self.reweights or self.rules)


class OldClient(msgspec.Struct):
    name: str
    release: str
    has_upmaps: bool
    """Linux reports an older release than it can work with."""


class Reading(msgspec.Struct):
    """The reply of `ceph.placement`. The first four are Ceph's JSON, compressed with zlib."""

    osd_map: bytes
    crush: bytes
    pgs: bytes
    usage: bytes
    is_balancer_on: bool = False
    old_clients: list[OldClient] = []
    when: str = ""
    pg_ready: bool | None = None
    """Whether all OSDs that are up have reported to this manager. None here and below: not known."""
    monitors: bytes | None = None
    """`quorum_status`, compressed. cthulhu adds this and the next two for surveys and plans."""
    monitor_hosts: dict[str, str] | None = None
    """By the monitor's name, from `mon metadata`."""
    monitor_options: dict[str, str] | None = None
    """The values in force of those options that decide whether OSDs are marked down and out."""
    doubt: str = ""
    """Why cthulhu does not trust the states of the PGs now."""
    load: bytes | None = None
    """`model.dumps.Load`, compressed."""

    def osds_with_size(self) -> set[int]:
        nodes = msgspec.json.decode(zlib.decompress(self.usage))["nodes"]
        return {it["id"] for it in nodes if it["kb"]}


class Surveyed(msgspec.Struct):
    capacity: CapacityRow
    domains: list[FailureDomainRow]
    doubt: str = ""
    """Why the safe capacity cannot be calculated."""
    shares: dict[int, tuple[float, int | None]] = {}
    """By OSD, as in `cluster.space_left.Share`. Empty while too little is stored to tell."""


class Evaluation(msgspec.Struct):
    plan: MovementPlanRow
    early: Changes = msgspec.field(default_factory=Changes)
    """Made before the PGs move, because only then may they go there."""
    late: Changes = msgspec.field(default_factory=Changes)
    """Made after they have moved, because then they may not stay where they are."""

    @property
    def is_impossible(self) -> bool:
        """Return whether the plan has a refusal that nobody can accept."""
        return bool(self.plan.refusal) and not self.plan.risks

    def add_risks(self, risks: Iterable[Risk]) -> None:
        """Add risks to a plan that is possible."""
        self.plan.risks = [*self.plan.risks, *risks]
        self.plan.refusal = ". ".join(risk.detail for risk in self.plan.risks) or None


class Remembered(msgspec.Struct):
    home: bytes
    """Where the data of each PG is."""
    hindrance: str
    """Why that is not known of all."""
    is_at_home: bool = False
    """The map puts every PG where its data is."""


class Spared(msgspec.Struct):
    """The shares of the OSDs' capacity that backfills may take, in percent."""

    percent: dict[int, int]
    """Of the OSDs that need a limit now, for their own clients or for those of their targets."""
    of_targets: dict[int, int]
    """By primary, the lowest share of the OSDs to which it sends."""
    involved: list[int]
    """The OSDs that a PG is leaving or reaching, or is yet to, and the primaries."""


class Paced(msgspec.Struct):
    """What the automatic pace has found in one pass."""

    shown: AutomaticPace
    memory: bytes
    """For the next pass."""
    seconds_of_work: float | None
    next_place_in: float
    """Seconds until a backfill is expected to be so near its end that the next may be released."""
    spared: Spared | None = None


class Writes(msgspec.Struct, kw_only=True):
    """Entries to write, each with the one that it replaces. `ledger` must be stored first."""

    ledger: bytes
    entries: dict[str, tuple[Pairs, Pairs]] = {}
    unpinned: list[str] = []


class Released(Writes, kw_only=True):
    pgs_moving: int
    bytes_moving: int
    pgs_left: int
    bytes_left: int
    """The first two include this release, and the last two do not."""
    is_planned: bool
    """Otherwise the last two are not known yet."""
    is_counted: bool = True
    """Otherwise some PGs have no known state, and the first two are too low."""
    bytes_of_others: int = 0
    """The part of `bytes_moving` that Calamari has not released."""
    bytes_released: int = 0
    hindrance: str = ""
    """Why nothing may be released now."""
    is_peering: bool = False
    """That is only because some PGs are not yet active where they belong."""
    blocked: str = ""
    """Why nothing can, although nothing is moving."""
    stop: str = ""
    """Why the goal cannot be reached any more."""
    has_arrived: bool = False
    """Nothing moves, and nothing is left to release. Only then are the next two set."""
    shortfall: str = ""
    """Why Ceph's report of the PGs does not show the goal."""
    remarks: list[str] = []
    pgs_held_back: int = 0
    """They would depend on hosts that may go down."""
    bytes_on_drained: int = 0
    """It falls while they delete the PGs that have left them."""
    paced: Paced | None = None


class Survey(msgspec.Struct, tag=True):
    pass


class Evaluate(msgspec.Struct, tag=True):
    goal: MovementPlanInput


class Remember(msgspec.Struct, tag=True):
    pass


class Pin(msgspec.Struct, tag=True):
    home: bytes


class Release(msgspec.Struct, tag=True, kw_only=True):
    balances: bool
    budget: int | None
    """Bytes that balancing may still release."""
    least_gain: float = 0.0
    """Of the usable space, below which balancing does nothing."""
    late: Changes
    per_osd: int
    most: int | None
    """PGs that may move at once."""
    plan: str
    """With another value than last time, a new plan is made."""
    drained: list[int] = []
    added: list[int] = []
    pools: list[int] = []
    """Those that get another rule."""
    absent: list[int] = []
    """The OSDs of hosts that may go down."""
    pace_memory: bytes | None = None
    """If given, the pace is automatic, and `per_osd` does not count. It is empty at first."""
    clock: float = 0.0
    """Monotonic seconds at the time of the reading."""
    limited: list[int] | None = None
    """If given, the clients are spared, and these OSDs have a limit now."""


class Locate(msgspec.Struct, tag=True):
    """Its reading has only the OSD map and the CRUSH map."""

    pgs: list[str]
    going_out: list[int]
    """The OSDs that the monitors will mark out."""
    fillable_pools: list[int]
    """Those whose rule has enough failure domains, so that more tries may fill their PGs."""


class Located(msgspec.Struct):
    placed: dict[str, Placed]


Job = Survey | Evaluate | Remember | Pin | Release | Locate


class Task(msgspec.Struct):
    job: Job
    reading: Reading
    ledger: bytes
    """Which upmaps are Calamari's (`model.ledger`); empty if it has made none."""


class Outcome(msgspec.Struct):
    """A result, why the job's input is invalid, or why the cluster's state is not known."""

    result: bytes = b""
    """As MessagePack."""
    error: str = ""
    field: str | None = None
    unknown: str = ""

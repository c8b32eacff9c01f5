"""What a movement would do, and what new disks would give."""

from __future__ import annotations

from typing import Annotated

import msgspec

from calamari_api.declaration import ALWAYS, READ, Operation, Resource
from calamari_api.formats import CRUSH_NAME, Time, one_of
from calamari_api.inputs import Bytes, Input, Int32, InvalidInput, Name, at_most, between, matching
from calamari_api.risks import Risk
from calamari_api.scopes import Scope
from calamari_api.verdict import Verdict

BALANCE, CHANGE, TAKE_OVER = KINDS = "balance", "change", "take_over"
Item = Annotated[str, matching(CRUSH_NAME), at_most(255)]
MOST_NEW_DISKS = 10_000


class WeightChange(Input):
    osd: Int32
    """The id of the OSD"""
    weight: Annotated[float, between(0, 1000)]
    """Its new CRUSH weight"""


class RuleChange(Input):
    pool: Name
    """The name of the pool"""
    rule: Name
    """The name of its new CRUSH rule"""


class Goal(Input, kw_only=True):
    kind: Annotated[str, one_of(*KINDS)]
    """balance: even out the OSDs by bytes. change: add, drain, or change weights and rules.
    take_over: pace the backfills that are already running"""
    max_bytes: Bytes | None = None
    """The most data that balancing may move. If it is continuous, this limits each round"""
    add: Annotated[list[Item], at_most(10_000)] = []
    """OSDs (osd.3) or buckets. Each of their OSDs that is out is marked in, and each with the CRUSH
    weight 0 gets its size as weight"""
    drain: Annotated[list[Item], at_most(10_000)] = []
    """OSDs or buckets to empty. They end with the CRUSH weight 0"""
    mark_out: bool = False
    """Drained OSDs keep their CRUSH weight and end marked out, as for a replacement"""
    weights: Annotated[list[WeightChange], at_most(10_000)] = []
    """New CRUSH weights"""
    rules: Annotated[list[RuleChange], at_most(1000)] = []
    """New CRUSH rules of pools"""

    def check_kind(self, **more: object) -> None:
        """`more` has a subclass's fields that describe a change."""
        changes = {"add": self.add, "drain": self.drain, "weights": self.weights}
        given = [name for name, it in (changes | {"rules": self.rules} | more).items() if it]
        if self.kind == CHANGE and not given:
            raise InvalidInput.of("kind", "A change needs something to add, drain or change")
        if self.kind != CHANGE and given:
            raise InvalidInput.of(given[0], "This needs the kind change")
        if self.kind != BALANCE and self.max_bytes is not None:
            raise InvalidInput.of("max_bytes", "This needs the kind balance")
        if self.mark_out and not self.drain:
            raise InvalidInput.of("mark_out", "This needs something to drain")


class NewDisks(Input):
    host: Item
    """An existing host, or the name of a new one"""
    count: Annotated[int, between(1, 200)]
    """The number of disks"""
    size: Annotated[Bytes, between(2**24, 2**50)]
    """The size of each disk"""
    device_class: Item = "hdd"
    """Their device class"""
    parent: Item | None = None
    """The bucket of a new host. It can be left out if all hosts have the same"""


class MovementPlanInput(Goal, kw_only=True):
    new_disks: Annotated[list[NewDisks], at_most(1000)] = []
    """Disks that do not exist yet"""

    def check(self) -> None:
        self.check_kind(new_disks=self.new_disks)
        if sum(each.count for each in self.new_disks) > MOST_NEW_DISKS:
            raise InvalidInput.of("new_disks", f"At most {MOST_NEW_DISKS} disks can be added")


class OsdFill(msgspec.Struct, gc=False):
    """How full an OSD is."""

    id: int
    host: str
    device_class: str
    percent: float
    percent_after: float


class MovementPlanRow(msgspec.Struct, kw_only=True):
    """The result of a movement. Usable and safe bytes are as in `capacity`."""

    when: Time
    """Time of the maps and statistics used"""
    pgs: int
    """Placement groups that move"""
    bytes_to_move: int
    """Over all replicas and shards"""
    usable_bytes: int | None
    usable_bytes_after: int | None
    safe_bytes_after: int | None = None
    """Only for a change, as the next three"""
    host_verdict: Verdict | None = None
    """What the loss of the worst host does afterwards"""
    survives_host_after: bool | None = None
    heals_host_after: bool | None = None
    osds: list[OsdFill]
    """All whose size is known"""
    pgs_unpinned: int = 0
    """PGs that cannot be held in place, and backfill as soon as the CRUSH map changes"""
    unpinned: list[str] = []
    """The ids of the first 1,000"""
    refusal: str | None = None
    """Why the movement would not start"""
    risks: list[Risk] = []
    """If the refusal is only about these, a movement that accepts them starts"""
    lacks_upmaps: bool = False
    """The refusal is that the cluster admits clients that do not know upmaps"""
    warnings: list[str]


RESOURCE = Resource(
    name="movement_plan",
    scope=Scope.OSD,
    help="Calculates what a movement would do: each OSD's fill afterwards, the usable and safe "
    "capacity, and the bytes to move. It also takes disks that do not exist yet. Nothing is changed.",
    row=MovementPlanRow,
    in_cluster=True,
    post_only=True,
    timeout=300,
    create=Operation(
        "Calculate a movement",
        READ,
        ALWAYS,
        MovementPlanInput,
        replies={200: MovementPlanRow},
        harmless="It only calculates.",
    ),
)

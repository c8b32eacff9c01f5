"""Previews the data movement of changes."""

from __future__ import annotations

from typing import Annotated, Any

import msgspec

from calamari_api.catalogue import declarations
from calamari_api.declaration import ALWAYS, UPDATE, Operation, Resource
from calamari_api.formats import Time, one_of
from calamari_api.inputs import Input, InvalidInput, between, matching
from calamari_api.risks import Risk
from calamari_api.scopes import Scope
from calamari_api.validation import validated
from calamari_api.verdict import Verdict


class Fullest(msgspec.Struct):
    """The OSD that will be the fullest."""

    osd: int
    percent_before: float
    percent_after: float


class PoolMoves(msgspec.Struct):
    """The data movement in one pool."""

    id: int
    name: str
    pgs_remapped: int
    bytes_to_move: int
    pgs_undersized: int
    pgs_below_min_size: int


class Warned(msgspec.Struct, frozen=True):
    """A warning about a value that Ceph accepts but that is risky."""

    field: str
    message: str


class Preview(msgspec.Struct):
    """The predicted data movement of a change."""

    when: Time
    """Time of the maps and statistics used"""
    pgs_total: int
    pgs_remapped: int
    """Placement groups that are mapped to other OSDs"""
    bytes_to_move: int
    """Bytes to backfill, over all replicas; estimated from each pool's average PG size"""
    at_most: bool
    """`bytes_to_move` is an upper bound: an OSD that is marked in may still hold some replicas"""
    pgs_undersized: int
    """Remapped PGs that lose a replica because CRUSH finds no other OSD"""
    pgs_below_min_size: int
    """PGs that fall below min_size and stop serving I/O: remapped ones, and those of a pool whose
    min_size is raised. For the latter, reserved hosts count as down"""
    pgs_staying: int
    """PGs that keep a replica on an OSD that it should leave, because CRUSH finds no other"""
    fullest_after: Fullest | None
    """The OSD that will be the fullest"""
    nearfull_after: list[int]
    """OSDs that get fuller and end above nearfull_ratio"""
    too_full_after: list[int]
    """OSDs that would exceed backfillfull_ratio: backfill stops, and the change cannot complete"""
    pools: list[PoolMoves]
    """Pools in which data moves"""
    uncounted: bool
    """A pool's size, rule or pg_num changes too, which moves an unpredictable amount of data"""
    warnings: list[Warned]
    """Risky settings that Ceph accepts without a warning"""
    verdict: Verdict
    """Whether all data stays available and fits. `unknown` if the movement is `uncounted`, or if
    the manager lacks the sizes of PGs; bytes and fill levels are then too low"""
    why_not_clean: str | None = None
    """Why PGs could not become clean after the changes. The verdict is then not `ok`"""
    risks: list[Risk] = []
    """The risks `never_clean` of all changes together. `warnings` has their words too"""


class Estimate(msgspec.Struct):
    """Estimated duration of the data movement."""

    seconds: int
    bytes_per_second: int
    """Mean rate of the latest recovery"""
    measured_at: Time
    """When that recovery was last observed"""


class PreviewRow(Preview, kw_only=True):
    """The combined impact of the changes."""

    estimate: Estimate | None
    """Duration at the rate of the latest recovery; null if no data moves, or if there was too
    little recent recovery for an estimate"""


class ChangeInput(Input):
    method: Annotated[str, one_of("PATCH", "POST")]
    """HTTP method of the call"""
    path: Annotated[
        str,
        matching(
            r"(?:(?:osd|crush_node)/-?[0-9]{1,10}(?:/command/[a-z_]{1,64})?|pool(?:/[0-9]{1,10})?)"
        ),
    ]
    """Path of the call below the cluster, such as osd/3, osd/3/command/purge or pool"""
    body: Any = {}
    """Body of the call"""

    def check(self) -> None:
        """Checks the body as the call itself would."""
        name, *rest = self.path.split("/")
        if (self.method == "PATCH") != (len(rest) == 1):
            raise InvalidInput.of("method", f"{self.method} is not supported on this path")
        operation = declarations()[name].operation(self.method, "".join(rest[2:]))
        try:
            validated((operation and operation.input) or Input, self.body, self.method)
        except InvalidInput as error:
            problems = [(("body", *path), text, code) for path, text, code in error.problems]
            raise InvalidInput(problems) from None


class PreviewInput(Input):
    changes: Annotated[list[ChangeInput], between(1, 1000)]
    """The API calls to simulate; their impact is computed together"""


RESOURCE = Resource(
    name="preview",
    scope=Scope.OSD,
    help="Previews the data movement that changes to OSDs and CRUSH buckets would cause. The "
    "changes are given as API calls and simulated on a copy of the OSD map; nothing is "
    "changed. For new or updated pools, `warnings` lists risky settings. Returns 400 for a "
    "change that cannot be simulated, such as a new bucket type.",
    row=PreviewRow,
    in_cluster=True,
    post_only=True,
    timeout=60,
    create=Operation(
        "Preview the data movement of changes",
        UPDATE,
        ALWAYS,
        PreviewInput,
        replies={200: PreviewRow},
        harmless="It changes nothing.",
    ),
)

"""OSDs that are being removed or replaced."""

from __future__ import annotations

from enum import StrEnum
from typing import Annotated

import msgspec

from calamari_api.declaration import CREATE, DELETE, NEVER, UPDATE, Operation, Resource
from calamari_api.formats import Time, Uuid, one_of
from calamari_api.inputs import UNSET, Int32, InvalidInput, Unset, at_most, matching
from calamari_api.resources.movement import MovementRow
from calamari_api.risks import NOT_SAFE_TO_DESTROY, AcceptsRisks
from calamari_api.scopes import Scope


class Phase(StrEnum):
    DRAINING = "draining"
    STOPPING = "stopping"
    ENDING = "ending"
    CLEANING = "cleaning"
    WAITING_FOR_DISK = "waiting_for_disk"
    CREATING = "creating"
    GONE = "gone"


class OsdRemovalRow(msgspec.Struct):
    """An OSD that is being removed or replaced."""

    osd: int
    host: str
    disk: str
    """The current path of the disk that the OSD is or was on; empty if it is not known"""
    replace: bool
    """Keep the OSD's id and CRUSH position, and recreate it on a new disk"""
    zap: bool
    """Wipe the disk after the OSD is removed"""
    force: bool
    """Remove the OSD without waiting until it is safe to destroy. As an input, it accepts the risk
    `not_safe_to_destroy`. The admission check still applies"""
    phase: Annotated[str, one_of(*map(str, Phase))]
    status: str
    """What the removal is waiting for"""
    waiting_since: Time | None
    """When that wait began; null if the removal is not waiting"""
    pgs: int | None
    """Placement groups that are still on it, while it is draining"""
    new_disk: str
    """The disk chosen for the replacement. If none is chosen, the host's new disk is used"""
    new_disks: list[str]
    """The empty disks added since the removal began, or else the spare disk that will be used"""
    started_at: Time | None
    user: str
    """The user who asked for the removal"""
    encrypted: bool
    """Its replacement is encrypted"""
    commands: list[str] = []
    """The operations that can be used now: `update` and `delete`. With cephadm, `update` takes only
    `new_disk`"""
    request: Uuid | None = None
    """The unfinished request that changes the OSD through cephadm"""


class OsdRemovalCreate(AcceptsRisks):
    forces = (NOT_SAFE_TO_DESTROY,)

    osd: Int32
    """The id of the OSD to remove"""
    others: Annotated[list[Int32], at_most(10000)] = []
    """More OSDs to remove in the same way. If one is refused, none is removed"""
    replace: bool = False
    zap: bool = False
    force: bool = False
    paced: bool = False
    """Empty the OSDs with a `movement` first, which is the reply. The removal begins when that is
    complete"""

    def check(self) -> None:
        super().check()
        if self.paced and any(map(self.skips_drain, (self.osd, *self.others))):
            raise InvalidInput.of("paced", "A forced removal does not wait for the data to move")

    @property
    def emptied_for_good(self) -> list[int]:
        """Return the OSDs whose PGs need a lasting place elsewhere before they can be removed."""
        osds = () if self.replace else (self.osd, *self.others)
        return [osd for osd in osds if not self.skips_drain(osd)]

    def skips_drain(self, osd: int) -> bool:
        return self.override.accepts_for(NOT_SAFE_TO_DESTROY, f"osd.{osd}")


class OsdRemovalUpdate(AcceptsRisks):
    forces = (NOT_SAFE_TO_DESTROY,)

    new_disk: Annotated[str, matching(r"/dev/[!-~]{1,250}")] | Unset = UNSET
    """The path of the disk on which to recreate the OSD"""
    force: bool | Unset = UNSET
    zap: bool | Unset = UNSET
    """Set this to false to stop trying to wipe the disk. It cannot be set to true"""

    def check(self) -> None:
        super().check()
        if self.zap:
            raise InvalidInput.of("zap", "To wipe the disk later, use the disk's `zap`")


RESOURCE = Resource(
    name="osd_removal",
    scope=Scope.ORCHESTRATOR,
    help="OSD removals: the OSD is drained, stopped and removed from the cluster. With `replace` "
    "it keeps its id and is recreated when its host has a new disk, however long that takes. "
    "DELETE cancels a removal and keeps the OSD, if it still exists.",
    row=OsdRemovalRow,
    in_cluster=True,
    identity="started_at",
    create=Operation(
        "Drain an OSD and remove or replace it",
        CREATE,
        NEVER,
        OsdRemovalCreate,
        replies={201: OsdRemovalRow, 200: MovementRow},
    ),
    update=Operation(
        "Change the removal", UPDATE, NEVER, OsdRemovalUpdate, replies={200: OsdRemovalRow}
    ),
    delete=Operation(
        "Cancel the removal",
        DELETE,
        NEVER,
        replies={204: None},
        harmless="It keeps the OSD. Marking it in again is refused while that could stop I/O.",
    ),
)

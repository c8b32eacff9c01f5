"""OSDs that are being removed or replaced."""

from __future__ import annotations

from enum import StrEnum
from typing import Annotated

import msgspec

from calamari_api.declaration import CREATE, DELETE, NEVER, UPDATE, Operation, Resource
from calamari_api.formats import Time, one_of
from calamari_api.inputs import UNSET, Input, Int32, InvalidInput, Unset, at_most, matching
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
    """The disk that it is or was on, by its name now; empty: not known"""
    replace: bool
    """It keeps its id and CRUSH position, and is recreated on a new disk"""
    zap: bool
    """The disk is wiped"""
    force: bool
    """The removal does not wait until the OSD is safe to destroy"""
    phase: Annotated[str, one_of(*map(str, Phase))]
    status: str
    """What the removal is waiting for"""
    waiting_since: Time | None
    """When that wait began; null: nothing is waited for"""
    pgs: int | None
    """Placement groups that are still on it, while it is draining"""
    new_disk: str
    """The disk that was chosen for it; empty: the one that is new in its host"""
    new_disks: list[str]
    """Empty disks added since the removal began; without any, the spare that it takes"""
    started_at: Time | None
    user: str
    """Who asked for it"""
    encrypted: bool
    """Its replacement is encrypted"""


class OsdRemovalCreate(Input):
    osd: Int32
    others: Annotated[list[Int32], at_most(10000)] = []
    """More OSDs to remove in the same way: all of them, or none"""
    replace: bool = False
    zap: bool = False
    force: bool = False


class OsdRemovalUpdate(Input):
    new_disk: Annotated[str, matching(r"/dev/[!-~]{1,250}")] | Unset = UNSET
    force: bool | Unset = UNSET
    zap: bool | Unset = UNSET
    """Only false is allowed: stop trying to zap a disk that cannot be wiped"""

    def check(self) -> None:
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
        replies={201: OsdRemovalRow},
    ),
    update=Operation(
        "Change the removal", UPDATE, NEVER, OsdRemovalUpdate, replies={200: OsdRemovalRow}
    ),
    delete=Operation("Cancel the removal", DELETE, NEVER, replies={204: None}),
)

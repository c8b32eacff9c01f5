"""The interface's methods for OSDs and their disks.

A disk is replaced in two phases, since somebody has to change it in between: `remove_osds` with
`replace`, and `create_osds` with the ids in `osd_id_claims`.
"""

from __future__ import annotations

from datetime import datetime
from typing import Any

import msgspec

from ..specs import DriveGroupSpec
from ..times import to_text
from .completion import Completion
from .inventory import DeviceLightLoc


class OsdRemovalStatus(msgspec.Struct):
    """An OSD that is being removed, and how far that is."""

    osd_id: int
    hostname: str
    replace: bool
    force: bool
    zap: bool
    drain_started_at: datetime | None
    phase: str
    """Such as `draining`"""
    pgs: int | None = None
    """Placement groups that still need it; None: not known"""

    def drain_status_human(self) -> str:
        return self.phase

    def get_pg_count(self) -> int | None:
        return self.pgs

    def to_json(self) -> dict[str, Any]:
        since = self.drain_started_at
        return msgspec.structs.asdict(self) | {"drain_started_at": since and to_text(since)}


class OsdMethods:
    def create_osds(self, drive_group: DriveGroupSpec) -> Completion[str]:
        """Create OSDs on the matching disks once; later disks are left alone."""
        raise NotImplementedError

    def apply_drivegroups(self, specs: list[DriveGroupSpec]) -> Completion[list[str]]:
        """Create OSDs on the matching disks, now and later."""
        raise NotImplementedError

    def set_unmanaged_flag(
        self,
        unmanaged_flag: bool,
        service_type: str = "osd",
        service_name: str | None = None,
    ) -> Completion[str]:
        """Whether new disks are left alone from now on."""
        raise NotImplementedError

    def preview_osdspecs(
        self, osdspec_name: str | None = "osd", osdspecs: list[DriveGroupSpec] | None = None
    ) -> Completion[list[dict[str, Any]]]:
        """Which disk would become what."""
        raise NotImplementedError

    def remove_osds(
        self,
        osd_ids: list[str],
        replace: bool = False,
        force: bool = False,
        zap: bool = False,
        no_destroy: bool = False,
        *,
        destroy: bool = False,
    ) -> Completion[str]:
        """Move their data elsewhere, then take them out.

        With `replace` (`destroy` means the same), ids and places in CRUSH are kept for new disks.
        `force` does not wait for the data. `zap` wipes the disks; with `no_destroy`, LVM's volumes
        stay.
        """
        raise NotImplementedError

    def stop_remove_osds(self, osd_ids: list[str]) -> Completion[str]:
        raise NotImplementedError

    def remove_osds_status(self) -> Completion[list[OsdRemovalStatus]]:
        """Those that are being removed, and how far."""
        raise NotImplementedError

    def zap_device(self, host: str, path: str) -> Completion[str]:
        """Wipe a disk that no daemon uses."""
        raise NotImplementedError

    def blink_device_light(
        self, ident_fault: str, on: bool, locations: list[DeviceLightLoc]
    ) -> Completion[list[str]]:
        """`ident_fault`: which light, `ident` or `fault`."""
        raise NotImplementedError

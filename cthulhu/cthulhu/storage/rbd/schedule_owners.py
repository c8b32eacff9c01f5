"""Snapshot schedules and the volumes of Kubernetes and OpenStack."""

from __future__ import annotations

from calamari_api.resources.rbd_schedule import RbdScheduleCreate

from ...errors import Conflict
from ...persistence.rbd_schedules import Schedule
from ...risk_check import require_accepted
from ..owner_risks import Unsafe
from .inventory import RbdInventory
from .owners import owner_of
from .reports import Image
from .restrictions import why_owned
from .schedule_plans import covers
from .targets import Target

MAX_FOR_CSI = 400
"""By default Ceph CSI neither snapshots nor clones a volume that has over 450, its own included."""
TOO_MANY = (
    f"A volume of Kubernetes may have {MAX_FOR_CSI} snapshots in all, or its VolumeSnapshots "
    "begin to fail: lower `keep`"
)


def has_too_many(image: Image, count: int) -> bool:
    owner = owner_of(image) if count > MAX_FOR_CSI else None
    return owner is not None and owner.kind == "kubernetes"


def require_allowed(target: Target, new: RbdScheduleCreate) -> None:
    """Check a new schedule of this one image. Raises Conflict."""
    if why_owned(target.image) and not new.include_owned:
        risks = target.risks_for_owner([Unsafe.SNAPSHOT])
        require_accepted(new.override, risks, field="include_owned")
    if has_too_many(target.image, new.keep):
        raise Conflict(TOO_MANY, field="keep")


def warning_of(schedule: Schedule, inventory: RbdInventory) -> str | None:
    count = sum(covers(schedule, each) for each in inventory.owned)
    if not count:
        return None
    why = f"Kubernetes or OpenStack owns {count} of its images, and cannot delete one that has"
    skipped = "" if schedule.include_owned else ". They get none unless `include_owned` is set"
    return f"{why} scheduled snapshots{skipped}"

"""RBD mirroring."""

from __future__ import annotations

from collections.abc import Iterator

from calamari_agent.protocol.rbd import DELETE_DELAY
from calamari_agent.protocol.rbd_copy_content import EARLIER_DATA, NOT_KNOWN
from calamari_api.scopes import Scope

from ...rados.configuration.options import option_id
from ...storage.rbd.mirror_damage import CLONE_REPAIR
from ...storage.rbd.mirror_deletions import ADVISED_DELAY_SECONDS, deciding_section, is_delayed
from ..check import DOCS, ERROR, INFO, WARNING, Fix, Found, check
from ..facts import MirroredImages, Options


@check(
    ERROR,
    "A clone is mirrored by snapshots",
    "After a write to the clone, the rest of that object is zeros in its copy, which Ceph still "
    "reports as healthy. A failover then promotes corrupt data. No version of Ceph is known to "
    "have a fix.",
    "https://tracker.ceph.com/issues/61891",
    Scope.RBD,
)
def mirrored_clone(images: MirroredImages) -> Iterator[Found]:
    for spec in images.clones:
        yield Found(
            f"{spec} is a clone, and is mirrored by snapshots",
            f"{CLONE_REPAIR}.",
            spec,
        )
    for spec, damage in images.flattened:
        yield Found(f"{spec} was a mirrored clone, and its copy is damaged", f"{damage}.", spec)


@check(
    WARNING,
    "Ceph's own forced promotion can lose one more interval",
    "If the primary's site is lost in the middle of a copy, Ceph rolls the image back to its "
    "complete mirror snapshot. Where that holds the copy before the last, writes are lost that "
    "were reported as copied, and an image that was in its second copy is empty.",
    f"{DOCS}rbd/rbd-mirroring/#image-promotion-and-demotion",
    Scope.RBD,
)
def forced_promotion_loses_more(images: MirroredImages) -> Iterator[Found]:
    evidence = {
        EARLIER_DATA: "The mirror snapshots of this cluster's copies lack their last interval",
        NOT_KNOWN: "It is not known whether the mirror snapshots of this cluster's copies have "
        "their last interval",
    }
    if images.snapshot_content in evidence:
        yield Found(
            evidence[images.snapshot_content],
            "Fail over with `calamari recovery failover` or `calamari rbd mirror promote --force`. "
            "`rbd`, the Dashboard, ceph-csi and Cinder all use Ceph's own promotion.",
        )


@check(
    INFO,
    "rbd-mirror deletes copies at once",
    "Deletions are mirrored too. If a primary image is deleted by mistake, its copy cannot be "
    "restored from the trash.",
    f"{DOCS}rbd/rbd-mirroring/",
    Scope.RBD,
)
def copies_deleted_at_once(images: MirroredImages, options: Options) -> Iterator[Found]:
    if images.copies == images.with_own_delay:
        return
    stored = {
        setting.who: setting.value
        for setting in options.settings
        if setting.name == DELETE_DELAY and not setting.is_local
    }
    if is_delayed(stored):
        return
    section = deciding_section(stored)
    who = section if section and section != "global" else "client"
    body = {"value": str(ADVISED_DELAY_SECONDS)}
    path = f"config_option/{option_id(who, '', DELETE_DELAY)}"
    yield Found(
        f"{DELETE_DELAY} is 0, and this cluster has copies of mirrored images",
        "Keep deleted copies in the trash for a day, if there is space for them: "
        f"`ceph config set {who} {DELETE_DELAY} {ADVISED_DELAY_SECONDS}`.",
        fix=Fix("Keep them for a day", "PUT", path, body),
    )

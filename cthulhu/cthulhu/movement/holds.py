"""The flags and settings that a movement holds."""

from __future__ import annotations

from collections.abc import Iterable, Sequence
from typing import Final

from ..errors import listed
from ..rados.flags.scopes import ScopedFlag
from ..rados.holds.backfill_limit import BackfillLimit
from ..rados.holds.hold import Hold
from ..rados.holds.settings import Balancer, Flag, Option, Setting

BALANCER: Final = Balancer()
NOREBALANCE: Final = Flag(ScopedFlag("norebalance", "cluster", ""))
"""Unlike nobackfill, it lets degraded PGs recover, even if cthulhu stays down for days."""
INITIAL_WEIGHT: Final = Option("osd", "osd_crush_initial_weight", "0")
_LABELS: Final[dict[Setting, str]] = {
    BALANCER: "Ceph's balancer is off",
    NOREBALANCE: "The flag norebalance is set",
    INITIAL_WEIGHT: "New OSDs get the CRUSH weight 0",
}


def of_replacements(osds: Iterable[int]) -> list[Setting]:
    return [Flag(ScopedFlag("noin", "osd", str(osd))) for osd in osds]


def turns_balancer_on(holds: Iterable[Hold]) -> bool:
    return any(hold.setting == BALANCER for hold in holds)


def limits_in(holds: Iterable[Hold]) -> dict[int, int]:
    """Return the share in percent of each OSD whose backfills are limited."""
    return {
        hold.setting.osd: hold.setting.percent
        for hold in holds
        if isinstance(hold.setting, BackfillLimit) and hold.holders and hold.is_in_effect
    }


def labels_of(holds: Sequence[Hold]) -> list[str]:
    """Return a sentence for each change that will be restored, and one for all limits."""
    changed = [hold for hold in holds if hold.has_changed_value]
    limited = [hold.setting.osd for hold in changed if isinstance(hold.setting, BackfillLimit)]
    labels = [_label_of(hold) for hold in changed if not isinstance(hold.setting, BackfillLimit)]
    if limited:
        osds = listed([f"osd.{osd}" for osd in sorted(limited)], 10)
        labels.append(f"Backfills are limited on {osds}")
    return labels


def _label_of(hold: Hold) -> str:
    if hold.setting in _LABELS:
        return _LABELS[hold.setting]
    if isinstance(hold.setting, Flag):
        return f"The replacement of osd.{hold.setting.scoped.target} stays out (noin)"
    return f"The autoscaler only warns for pool {hold.claim.name}"

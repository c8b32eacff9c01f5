"""Hold: one changed setting with its holders, and the rules for it. Times are epoch seconds."""

from __future__ import annotations

import time
from collections.abc import Sequence
from dataclasses import replace

import msgspec

from ...cluster.osd_map import OsdMap
from ...work.claims import Claim
from ...work.table import Stored
from .backfill_limit import BackfillLimit
from .settings import Flag, Reading, Setting

PERSON = ""
"""In place of the id of work, for a flag that a user has set, or a ratio that a user has raised."""
MAX_OVERRIDES = 3
OVERRIDE_MEMORY_SECONDS = 3600.0
"""After so many changes by others within this time, Calamari stops setting the value again."""


class Holder(msgspec.Struct, frozen=True):
    work: str
    user: str
    reason: str
    is_needed: bool = True
    """Otherwise this holder ends when a person changes the setting."""
    since: float = 0.0
    expires_at: float | None = None

    @property
    def kind(self) -> str:
        return self.work.partition(".")[0]


class Hold(Stored, kw_only=True):
    """
    The value is read, set, watched, and restored when the last holder has left. `next_value`
    derives the step from Ceph's present value, so it is right after any crash or change by hand.
    """

    setting: Setting
    holders: list[Holder] = []
    last_holder: Holder | None = None
    before: str | None = None
    """The value to restore; None until it has been read."""
    name: str = ""
    """Of the pool or file system."""
    bucket_id: int | None = None
    """A flag stays on its CRUSH bucket if that is renamed."""
    is_in_effect: bool = False
    overridden_at: list[float] = []
    """When somebody else has changed the value."""
    request: str = ""
    """The id of the request that sets or restores it. It is stored before that is submitted."""
    is_restoring: bool = False
    failure: str = ""
    is_changing: bool = False
    """Its holder wants another value than the one that is in effect."""

    @property
    def claim(self) -> Claim:
        return self.setting.claim(self.name)

    @property
    def owner(self) -> Holder | None:
        """Return the holder that lists and requests name."""
        return self.holder(PERSON) or next(iter(self.holders), self.last_holder)

    @property
    def has_changed_value(self) -> bool:
        return self.before is not None and self.before not in self.setting.values

    @property
    def is_contested(self) -> bool:
        """Return whether Calamari leaves the setting to somebody who keeps changing it."""
        if self.is_in_effect or not self.holders:
            return False
        if not self.setting.is_set_again:
            return bool(self.overridden_at)
        earliest = time.time() - OVERRIDE_MEMORY_SECONDS
        return sum(when > earliest for when in self.overridden_at) >= MAX_OVERRIDES

    @property
    def is_pending(self) -> bool:
        is_done = self.is_in_effect and not self.is_changing
        return not (self.holders and (is_done or self.is_contested))

    @property
    def status(self) -> str:
        if self.is_contested:
            return f"Somebody keeps changing {self.claim}, so Calamari has stopped setting it"
        action = f"{'Setting' if self.holders else 'Restoring'} {self.claim}"
        return f"{action}: {self.failure}" if self.failure else action

    def holder(self, work: str) -> Holder | None:
        return next((holder for holder in self.holders if holder.work == work), None)

    def concerns(self, work: str) -> bool:
        """Return whether this work holds the setting, or waits until it is restored."""
        if self.holders:
            return self.holder(work) is not None
        return self.last_holder is not None and self.last_holder.work == work

    def claim_of(self, work: str) -> Claim:
        holder = self.holder(work)
        yields = holder is None or not holder.is_needed
        return replace(self.claim, tolerates=self.setting.values, yields_to_people=yields)

    def add(self, holder: Holder) -> None:
        """Add a holder, or replace it in its place."""
        by_work = {other.work: other for other in (*self.holders, holder)}
        self.holders = list(by_work.values())

    def remove(self, holders: Sequence[Holder]) -> None:
        if holders:
            self.last_holder = holders[-1]
            self.holders = [holder for holder in self.holders if holder not in holders]

    def follow_holder(self, wanted: Setting) -> None:
        """Take over another share for a limit, unless a request is writing the last one."""
        held = self.setting
        if not (isinstance(held, BackfillLimit) and isinstance(wanted, BackfillLimit)):
            return
        if held.percent != wanted.percent and not self.request:
            self.setting = held.changed_to(wanted.percent, is_written=not self.is_pending)
            self.is_changing = True

    def follow_bucket(self, osd_map: OsdMap) -> None:
        """Take over the new name of a flag's bucket."""
        if not isinstance(self.setting, Flag) or not self.setting.scoped.is_of_bucket:
            return
        scoped = self.setting.scoped
        if self.bucket_id is None or scoped.is_set(osd_map):
            self.bucket_id = osd_map.bucket_ids.get(scoped.target)
            return
        # Ceph reuses the id of a deleted bucket, so only one that has the flag counts
        for name, flags in osd_map.crush_node_flags.items():
            if osd_map.bucket_ids.get(name) == self.bucket_id and scoped.flag in flags:
                self.setting = Flag(scoped._replace(target=name))

    def observe(self, reading: Reading) -> bool:
        """Note what Ceph has now. Return whether somebody else has undone the change."""
        self.name = reading.name
        serves = reading.value in self.setting.values
        is_overridden = self.is_in_effect and not serves and bool(self.holders)
        self.is_in_effect = serves
        self.is_changing &= reading.value != self.setting.values[0]
        if self.before is None:
            self.before = reading.value
        self.before = self.setting.chosen_by_others(self.before, reading.value)
        if is_overridden:
            self.overridden_at = [*self.overridden_at, time.time()][-MAX_OVERRIDES:]
        if not serves:
            self.remove([holder for holder in self.holders if not holder.is_needed])
        return is_overridden

    def next_value(self, reading: Reading) -> str | None:
        """Return the value to send, after `observe`. Without one and without holders, it has ended."""
        if self.holders:
            wanted = self.setting.values[0]
            return self.setting.to_send(wanted, reading) if self.is_pending else None
        if self.before is None:
            return None
        value = self.setting.to_restore(self.before, reading)
        return None if reading.value == value else self.setting.to_send(value, reading)


def why_pending(holds: Sequence[Hold]) -> str:
    """Return which of these settings is still to be set or restored; empty if none is."""
    return next((hold.status for hold in holds if hold.is_pending), "")


def why_contested(holds: Sequence[Hold]) -> str:
    return next((hold.status for hold in holds if hold.is_contested), "")

"""The settings that can be held. Each has one value while it is held, so holders never disagree."""

from __future__ import annotations

from contextlib import suppress
from typing import Any

import msgspec

from ...cluster import replies
from ...cluster.config_dump import options_in
from ...cluster.maps import MdsMap
from ...cluster.osd_map import OsdMap
from ...cluster.sync_objects import SyncType
from ...cluster.view import ClusterView
from ...requests.plan import Command
from ...work import claims
from ...work.claims import Claim
from ...work.objects import Objects, flag_name
from ..flags.scopes import ScopedFlag
from .backfill_limit import BackfillLimit
from .setting import BaseSetting
from .setting import Reading as Reading

SET = "true"
UNSET = "false"


class Flag(BaseSetting, frozen=True, tag="flag"):
    scoped: ScopedFlag

    @property
    def values(self) -> tuple[str, ...]:
        return (SET,)

    def read(self, view: ClusterView) -> Reading | None:
        if self.scoped.is_set(view.osd_map):
            return Reading(SET)
        return Reading(UNSET) if self._has_target(view.osd_map) else None

    def _has_target(self, osd_map: OsdMap) -> bool:
        if self.scoped.scope == "osd":
            return int(self.scoped.target) in osd_map.osd_by_id
        return not self.scoped.is_of_bucket or self.scoped.target in osd_map.bucket_ids

    def command(self, name: str, value: str) -> Command:
        return self.scoped.plan(value == SET, "").commands[0]

    def claim(self, name: str) -> Claim:
        scoped = self.scoped
        target = f"osd.{scoped.target}" if scoped.scope == "osd" else scoped.target
        flags = Objects.of(flags=[flag_name(scoped.flag, target)])
        return Claim(claims.FLAG, scoped.label, acts_on=flags)


class Autoscaler(BaseSetting, frozen=True, tag="autoscaler"):
    """That of one pool, because the flag noautoscale of some releases overwrites all pools' modes."""

    pool_id: int

    @property
    def values(self) -> tuple[str, ...]:
        return "warn", "off"

    def read(self, view: ClusterView) -> Reading | None:
        pool = view.osd_map.pool_by_id.get(self.pool_id)
        return Reading(pool.pg_autoscale_mode or "off", pool.name) if pool else None

    def command(self, name: str, value: str) -> Command:
        return "osd pool set", {"pool": name, "var": "pg_autoscale_mode", "val": value}

    def claim(self, name: str) -> Claim:
        return Claim(claims.POOL, name or str(self.pool_id), "pg_autoscale_mode")


class OfFileSystem(BaseSetting, frozen=True, tag="fs"):
    """`max_mds` or `allow_standby_replay`, held so that one MDS serves the file system."""

    source = SyncType.MDS_MAP
    fs_id: int
    name: str

    @property
    def values(self) -> tuple[str, ...]:
        # A file system with max_mds 0 is down, and stays so
        return ("1", "0") if self.name == "max_mds" else ("false",)

    def read(self, view: ClusterView) -> Reading | None:
        return self.read_map(view.object(SyncType.MDS_MAP).data)

    def read_map(self, mds_map: MdsMap) -> Reading | None:
        for system in mds_map.filesystems:
            if system.id == self.fs_id:
                value = str(getattr(system.mdsmap, self.name)).lower()
                return Reading(value, system.mdsmap.fs_name)
        return None

    def command(self, name: str, value: str) -> Command:
        return "fs set", {"fs_name": name, "var": self.name, "val": value}

    def claim(self, name: str) -> Claim:
        return Claim(claims.FILE_SYSTEM, name or str(self.fs_id), self.name)


class Option(BaseSetting, frozen=True, tag="option"):
    """An option in the monitors' database. The empty value stands for none."""

    source = None
    who: str
    name: str
    value: str

    @property
    def values(self) -> tuple[str, ...]:
        return (self.value,)

    def read(self, view: ClusterView) -> Reading | None:
        for row in options_in(_ask(view, "config dump")):
            if (row.section, row.name, row.mask) == (self.who, self.name, ""):
                with suppress(ValueError):  # Ceph stores 0 as 0.000000
                    if float(row.value) == float(self.value):
                        return Reading(self.value)
                return Reading(str(row.value))
        return Reading("")

    def command(self, name: str, value: str) -> Command:
        option = {"who": self.who, "name": self.name}
        if not value:
            return "config rm", option
        # Before an upgrade, the monitors may not know the option yet
        return "config set", {**option, "value": value, "force": True}

    def claim(self, name: str) -> Claim:
        return Claim(claims.OPTIONS, self.who, self.name)


class _BalancerStatus(msgspec.Struct):
    active: bool


class Balancer(BaseSetting, frozen=True, tag="balancer"):
    source = None
    is_set_again = False
    """It may have removed pins by then, so its movement has to notice it."""

    @property
    def values(self) -> tuple[str, ...]:
        return ("off",)

    def read(self, view: ClusterView) -> Reading | None:
        status = replies.read(_ask(view, "balancer status"), _BalancerStatus, "balancer status")
        return Reading("on" if status.active else "off")

    def command(self, name: str, value: str) -> Command:
        return f"balancer {value}", {}

    def claim(self, name: str) -> Claim:
        return claims.BALANCER


class FullRatio(BaseSetting, frozen=True, tag="full_ratio"):
    """A cluster has at most one hold of it (`full_ratio.py`)."""

    is_set_again = False
    value: str
    former: str = ""
    """That of the raise before, which Ceph keeps if this one fails."""

    @staticmethod
    def text_of(ratio: float) -> str:
        return f"{ratio:.6g}"

    @property
    def values(self) -> tuple[str, ...]:
        return (self.value, self.former) if self.former else (self.value,)

    def is_own(self, value: str) -> bool:
        return value in self.values

    def to_restore(self, before: str, reading: Reading) -> str:
        """Somebody may have raised the other ratios meanwhile, and Ceph needs them in order."""
        return self.text_of(max(float(before), min(reading.least, float(reading.value))))

    def read(self, view: ClusterView) -> Reading | None:
        osd_map = view.osd_map
        least = max(osd_map.nearfull_ratio, osd_map.backfillfull_ratio)
        return Reading(self.text_of(osd_map.full_ratio), least=least)

    def command(self, name: str, value: str) -> Command:
        return "osd set-full-ratio", {"ratio": float(value)}

    def claim(self, name: str) -> Claim:
        return claims.FULL_RATIO


Setting = Flag | Autoscaler | OfFileSystem | Option | Balancer | FullRatio | BackfillLimit


def _ask(view: ClusterView, prefix: str) -> Any:
    return view.asker.ask([(prefix, {})], resume=False)[0]


def active_autoscalers(osd_map: OsdMap) -> list[Setting]:
    return [Autoscaler(pool.id) for pool in osd_map.pools if pool.pg_autoscale_mode == "on"]

"""A simulated cluster's state, as its monitors would hold it. Independent of Salt and JSON."""

from __future__ import annotations

import uuid
from collections.abc import Iterable
from contextlib import suppress
from dataclasses import dataclass, field

FIRST_ELECTION = 4
"""An election epoch is even once the election is over."""


class NoSuch(Exception):
    """There is no OSD, monitor, host or pool of that name."""


@dataclass
class Osd:
    """`weight` is the override weight, 0 (out) to 1. A `running` OSD that is marked down comes back
    up within a second."""

    id: int
    host: str
    running: bool = True
    up: bool = True
    weight: float = 1.0
    up_from: int = 1
    up_thru: int = 1
    down_at: int = 0

    @property
    def in_(self) -> bool:
        return self.weight > 0


@dataclass
class Pool:
    """A replicated pool. `options` are further fields of `osd dump`, from `osd pool set`."""

    id: int
    name: str
    pg_num: int
    size: int = 3
    min_size: int = 2
    quota_max_bytes: int = 0
    quota_max_objects: int = 0
    options: dict[str, object] = field(default_factory=dict)


@dataclass
class Mon:
    name: str
    rank: int
    running: bool = True


class SimulatedCluster:
    """A cluster of `hosts` (short name to FQDN), all directly under the CRUSH root `default`.

    `changed` counts changes of any kind, so that caches can be invalidated.
    """

    def __init__(
        self, name: str, hosts: dict[str, str], mons: int, osds_per_host: int, pools: int = 3
    ) -> None:
        self.name = name
        self.fsid = str(uuid.uuid5(uuid.NAMESPACE_DNS, f"{name}.sim"))
        self.hosts = hosts
        self.changed = 0
        self.epoch = 1
        self.mon_epoch = 1
        self.election = FIRST_ELECTION
        self.flags: set[str] = {"sortbitwise", "recovery_deletes", "purged_snapdirs"}
        names = list(hosts)
        self.mons = {host: Mon(host, rank) for rank, host in enumerate(names[:mons])}
        self.osds = {
            number: Osd(number, names[number // osds_per_host])
            for number in range(len(names) * osds_per_host)
        }
        self.osds_by_host: dict[str, list[Osd]] = {host: [] for host in hosts}
        for osd in self.osds.values():
            self.osds_by_host[osd.host].append(osd)
        self.pools: dict[int, Pool] = {}
        self._next_pool = 1
        for number in range(pools):
            pool = self.create_pool(f"pool-{number}", 128)
            if number == 0:
                pool.options["application_metadata"] = {"rbd": {}}
        self.quorum = self._running_majority()

    # Reading

    @property
    def leader(self) -> Mon | None:
        return self.quorum[0] if self.quorum else None

    def running_mon(self, host: str) -> Mon | None:
        mon = self.mons.get(host)
        return mon if mon is not None and mon.running else None

    def osd(self, number: int) -> Osd:
        """Raises NoSuch."""
        if number not in self.osds:
            raise NoSuch(f"osd.{number} does not exist")
        return self.osds[number]

    def pool(self, name: str) -> Pool:
        """Raises NoSuch."""
        for pool in self.pools.values():
            if pool.name == name:
                return pool
        raise NoSuch(f"unrecognized pool '{name}'")

    def acting(self, pool: Pool, number: int) -> list[int]:
        """The up OSDs among a PG's `size` in OSDs, one per host. Not CRUSH, but as even."""
        hosts = list(self.hosts)
        start = (number * 7919 + pool.id * 104729) % len(hosts)
        chosen: list[Osd] = []
        for step in range(len(hosts)):
            here = [osd for osd in self.osds_by_host[hosts[(start + step) % len(hosts)]] if osd.in_]
            if here:
                chosen.append(here[(number + pool.id) % len(here)])
            if len(chosen) == pool.size:
                break
        return [osd.id for osd in chosen if osd.up]

    # Changing the OSD map

    def _new_epoch(self) -> None:
        self.epoch += 1
        self.changed += 1

    def add_osd(self, host: str) -> int:
        self._new_epoch()
        osd = Osd(len(self.osds), host, up_from=self.epoch)
        self.osds[osd.id] = osd
        self.osds_by_host[host].append(osd)
        return osd.id

    def mark_down(self, numbers: Iterable[int]) -> None:
        """`osd down`, in one epoch. Running OSDs come back up. Raises NoSuch."""
        self._set_up([osd for osd in map(self.osd, numbers) if osd.up], up=False)

    def set_osds_running(self, numbers: Iterable[int], running: bool) -> None:
        """Start their daemons, or kill them and mark them down at once. Raises NoSuch."""
        osds = [self.osd(number) for number in numbers]
        for osd in osds:
            osd.running = running
        if running:
            self.tick()
        else:
            self._set_up([osd for osd in osds if osd.up], up=False)

    def tick(self) -> None:
        """Called each second: running OSDs that are marked down come back up."""
        if "noup" not in self.flags:
            returning = [osd for osd in self.osds.values() if osd.running and not osd.up]
            self._set_up(returning, up=True)

    def _set_up(self, osds: list[Osd], up: bool) -> None:
        if osds:
            self._new_epoch()
        for osd in osds:
            osd.up = up
            if up:
                osd.up_from = osd.up_thru = self.epoch
            else:
                osd.down_at = self.epoch

    def reweight(self, numbers: Iterable[int], weight: float) -> None:
        """1 is in, 0 is out. Raises NoSuch."""
        changing = [osd for osd in map(self.osd, numbers) if osd.weight != weight]
        if changing:
            self._new_epoch()
        for osd in changing:
            osd.weight = weight

    def set_flag(self, name: str, on: bool) -> None:
        names = {"pauserd", "pausewr"} if name == "pause" else {name}
        after = self.flags | names if on else self.flags - names
        if after != self.flags:
            self._new_epoch()
            self.flags = after

    def create_pool(self, name: str, pg_num: int, size: int = 3) -> Pool:
        """Idempotent, as in Ceph."""
        try:
            return self.pool(name)
        except NoSuch:
            self._new_epoch()
        pool = Pool(self._next_pool, name, pg_num, size, size - size // 2)
        self.pools[pool.id] = pool
        self._next_pool += 1
        return pool

    def delete_pool(self, name: str) -> None:
        """Idempotent, as in Ceph."""
        with suppress(NoSuch):
            del self.pools[self.pool(name).id]
            self._new_epoch()

    def change_pool(self, pool: Pool, **values: object) -> None:
        """Attributes of the pool; others become `options`."""
        self._new_epoch()
        for name, value in values.items():
            if name != "options" and name in Pool.__dataclass_fields__:
                setattr(pool, name, value)
            else:
                pool.options[name] = value

    # Changing the quorum

    def set_mons_running(self, names: Iterable[str], running: bool) -> None:
        """Each change of the quorum is a new election. Raises NoSuch."""
        for name in names:
            if name not in self.mons:
                raise NoSuch(f"mon.{name} does not exist")
            self.mons[name].running = running
        quorum = self._running_majority()
        if quorum != self.quorum:
            self.quorum = quorum
            self.election += 2
            self.changed += 1

    def _running_majority(self) -> list[Mon]:
        running = [mon for mon in self.mons.values() if mon.running]
        return running if len(running) * 2 > len(self.mons) else []

"""Objects: the parts of a cluster that work acts on, or that a problem is about."""

from __future__ import annotations

from collections.abc import Iterable, Sequence

import msgspec


class Objects(msgspec.Struct, frozen=True, kw_only=True):
    """Notification targets store it with their problems, so a new field needs a default."""

    hosts: frozenset[str] = frozenset()
    """Each host stands for all daemons on it."""
    daemons: frozenset[str] = frozenset()
    """Such as `osd.3` or `rgw.s3.ceph1.abcdef`."""
    pools: frozenset[str] = frozenset()
    """Their names. Work that acts on a pool moves its PGs."""
    pgs: frozenset[str] = frozenset()
    file_systems: frozenset[str] = frozenset()
    flags: frozenset[str] = frozenset()
    """Such as `noout`, or `noout on node1` for a CRUSH bucket, a class or an OSD."""

    @classmethod
    def of(
        cls,
        *,
        hosts: Iterable[str] = (),
        daemons: Iterable[str] = (),
        pools: Iterable[str] = (),
        pgs: Iterable[str] = (),
        file_systems: Iterable[str] = (),
        flags: Iterable[str] = (),
    ) -> Objects:
        return cls(
            hosts=frozenset(hosts),
            daemons=frozenset(daemons),
            pools=frozenset(pools),
            pgs=frozenset(pgs),
            file_systems=frozenset(file_systems),
            flags=frozenset(flags),
        )

    def __bool__(self) -> bool:
        return any(msgspec.structs.astuple(self))

    def overlaps(self, other: Objects) -> bool:
        pairs = zip(msgspec.structs.astuple(self), msgspec.structs.astuple(other), strict=True)
        return any(not own.isdisjoint(others) for own, others in pairs)

    def __or__(self, other: Objects) -> Objects:
        return self.union([other])

    def union(self, others: Sequence[Objects]) -> Objects:
        return Objects(
            hosts=self.hosts.union(*(other.hosts for other in others)),
            daemons=self.daemons.union(*(other.daemons for other in others)),
            pools=self.pools.union(*(other.pools for other in others)),
            pgs=self.pgs.union(*(other.pgs for other in others)),
            file_systems=self.file_systems.union(*(other.file_systems for other in others)),
            flags=self.flags.union(*(other.flags for other in others)),
        )


NO_OBJECTS = Objects()


def flag_name(flag: str, target: str = "") -> str:
    """Return how `Objects.flags` names a flag. `target` is as Ceph's health has it: `node1`, `osd.3`."""
    return f"{flag} on {target}" if target else flag

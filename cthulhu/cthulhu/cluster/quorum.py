"""Which mons are in quorum, from mon_status reports of different ages.

The cluster's mon_status comes from one mon. Each mon's own comes from the agent on its host, even
without quorum.
"""

from __future__ import annotations

from dataclasses import dataclass

from .maps import MonMap, MonStatus


@dataclass(frozen=True)
class Quorum:
    """Names of the monitors in quorum, and of their leader (None without a quorum)."""

    members: frozenset[str]
    leader: str | None = None


def quorum_of(
    mon_map: MonMap,
    cluster: MonStatus | None,
    own: dict[str, MonStatus | None],
    known_leader: str | None = None,
) -> Quorum:
    """`own`: mon name to its own mon_status, None if it is stopped, absent if unknown.
    `known_leader` is the leader in the held quorum_status.

    - A newer election supersedes the cluster's mon_status.
    - If reports of the same election differ, only each mon's report of itself counts.
    - A mon that is stopped or has taken part in no election is out.
    - Without a majority of the monmap there is no quorum.
    """
    names = {mon.rank: mon.name for mon in mon_map.mons}
    elected = _newest_election(cluster, own)
    if elected is None:
        # No election was reported: use the quorum in the monmap.
        members = {names[rank] for rank in mon_map.quorum if rank in names}
    elif _contested(elected, own):
        members = {
            mon.name
            for mon in mon_map.mons
            if (status := own.get(mon.name)) is not None and mon.rank in status.quorum
        }
    else:
        members = {names[rank] for rank in elected.quorum if rank in names}
    epoch = elected.election_epoch if elected else 0
    members -= {name for name, status in own.items() if _is_out(status, epoch)}
    if len(members) * 2 <= len(mon_map.mons):
        return Quorum(frozenset())
    return Quorum(frozenset(members), _leader(members, mon_map, own, epoch, known_leader))


def _newest_election(
    cluster: MonStatus | None, own: dict[str, MonStatus | None]
) -> MonStatus | None:
    """The report of the newest successful election. An isolated mon raises its epoch by retrying,
    which says nothing about the others."""
    candidates = [status for status in [cluster, *own.values()] if status and status.quorum]
    return max(candidates, key=lambda status: status.election_epoch, default=None)


def _contested(elected: MonStatus, own: dict[str, MonStatus | None]) -> bool:
    return any(
        status is not None
        and status.quorum
        and status.election_epoch == elected.election_epoch
        and sorted(status.quorum) != sorted(elected.quorum)
        for status in own.values()
    )


def _is_out(status: MonStatus | None, epoch: int) -> bool:
    """By the mon's own report, unless that predates election `epoch`."""
    if status is None or status.election_epoch == 0:
        return True
    return not status.quorum and status.election_epoch >= epoch


def _leader(
    members: set[str],
    mon_map: MonMap,
    own: dict[str, MonStatus | None],
    epoch: int,
    known_leader: str | None,
) -> str | None:
    """The mon that reports itself as leader; else the last known leader; else the lowest rank, as
    in Ceph's classic election strategy."""
    claims = [
        name
        for name, status in own.items()
        if name in members
        and status
        and status.state == "leader"
        and status.election_epoch >= epoch
    ]
    ranks = {mon.name: mon.rank for mon in mon_map.mons}
    if not claims and known_leader in members:
        return known_leader
    return min(claims or members, key=lambda name: ranks[name])

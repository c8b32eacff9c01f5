"""The risk that a change uses up the standby MDS daemons on which running ranks rely."""

from __future__ import annotations

from calamari_api.resources.filesystem import FilesystemUpdate
from calamari_api.risks import NO_MDS, Risk

from ...cluster import rank_states
from ...cluster.maps import MdsMap
from ...errors import listed
from . import ranks


def risks_of(mds_map: MdsMap, name: str, change: FilesystemUpdate) -> list[Risk]:
    """Return the risk of creating or changing the file system `name`."""
    given, systems = change.given(), ranks.by_name(mds_map)
    own = systems[name].mdsmap if name in systems else None
    held = rank_states.ranks_of(own) if own else []
    count = given.get("max_mds", own.max_mds if own else 1)
    replays = given.get("standby_replay", bool(own and own.allow_standby_replay))
    if own and count <= own.max_mds and replays <= own.allow_standby_replay:
        return []
    spare = len(mds_map.ready_standbys)
    # New ranks get their daemons first, and the rest may follow a rank's journal
    busy = sum(bool(it.daemon) + bool(it.standby_replay) for it in held)
    left = spare + busy - count
    if not spare or left - count * replays > 0:
        return []
    exposed = [
        other
        for other, system in systems.items()
        if other != name and system.mdsmap.standby_count_wanted
        if any(it.daemon and not it.standby_replay for it in rank_states.ranks_of(system.mdsmap))
    ]
    is_followed = replays and left >= count
    if own and held and not is_followed:
        exposed += [name] * bool(given.get("standby_count_wanted", own.standby_count_wanted))
    if not exposed:
        return []
    detail = (
        f"This takes the last standby MDS, so {listed(exposed, 5)} would stop if an MDS failed. "
        "Deploy another MDS first"
    )
    return [Risk.of(NO_MDS, detail, [f"standby of {each}" for each in exposed])]

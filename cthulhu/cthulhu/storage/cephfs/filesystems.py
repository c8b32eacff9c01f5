"""File systems: their rows, and the plans that create and change them."""

from __future__ import annotations

from typing import Any

from calamari_agent.protocol.checks import FILESYSTEM
from calamari_api.resources import filesystem as api
from calamari_api.resources.filesystem import (
    FilesystemCreate,
    FilesystemRemove,
    FilesystemRow,
    FilesystemUpdate,
)
from calamari_api.resources.preview import Warned

from ...cluster import rank_states
from ...cluster.confirmation import require_confirmed
from ...cluster.maps import FileSystem, MdsMap
from ...cluster.view import ClusterView
from ...errors import Conflict, Invalid
from ...requests.factory import RequestFactory
from ...requests.plan import Command, Plan
from . import pools, ranks, removal, standbys
from .kinds import NO_MDS, Creating, MapChange
from .verdicts import verdict_of

_SETTINGS = {
    "max_mds": "max_mds",
    "standby_replay": "allow_standby_replay",
    "standby_count_wanted": "standby_count_wanted",
}


def current(view: ClusterView) -> list[FilesystemRow]:
    """The rows from the maps alone, without usage and clients. Raises NotReady."""
    mds_map = ranks.mirrored(view)
    return [_row(view, mds_map, system) for system in ranks.by_name(mds_map).values()]


def _row(view: ClusterView, mds_map: MdsMap, system: FileSystem) -> FilesystemRow:
    own = system.mdsmap
    return FilesystemRow(
        id=own.fs_name,
        name=own.fs_name,
        fscid=system.id,
        state=ranks.state_of(own),
        verdict=verdict_of(view, own),
        max_mds=own.max_mds,
        standby_replay=own.allow_standby_replay,
        standby_count_wanted=own.standby_count_wanted,
        ranks=rank_states.ranks_of(own),
        standbys=ranks.standbys_of(mds_map, system),
        metadata_pool=pools.name_of(view, own.metadata_pool),
        data_pools=[pools.name_of(view, pool) for pool in own.data_pools],
    )


class FilesystemRequestFactory(RequestFactory):
    commands = api.RESOURCE.commands

    def create(self, new: FilesystemCreate) -> Plan:
        """This avoids `fs volume create`, which deploys daemons if there is an orchestrator."""
        name, mds_map = new.name, ranks.live(self.view)
        if name in ranks.by_name(mds_map):
            raise Conflict(f"The file system {name} already exists", field="name")
        if mds_map.filesystems and not mds_map.feature_flags.get("enable_multiple", True):
            raise Conflict(
                "This cluster allows only one file system. To allow more: "
                "`ceph fs flag set enable_multiple true`"
            )
        (metadata, data), creations = pools.for_new(self.view, mds_map, new)
        return Plan(
            kind=Creating.name,
            headline=f"Creating the file system {name}",
            commands=[
                *creations,
                ("fs new", {"fs_name": name, "metadata": metadata, "data": data}),
                *_setting(name, new.given()),
            ],
            about=["filesystem", name],
            note={"filesystem": name},
            risks=standbys.risks_of(mds_map, name, new),
            warnings=[] if mds_map.standbys else [Warned("name", NO_MDS.format(name=name))],
        )

    def update(self, name: str, change: FilesystemUpdate) -> Plan | None:
        mds_map = ranks.live(self.view)
        row = _row(self.view, mds_map, ranks.named(mds_map, name))
        changes = {key: it for key, it in change.given().items() if it != getattr(row, key)}
        if not changes:
            return None
        if change.max_mds == 0 != row.max_mds:  # It is 0 while the file system is down.
            raise Invalid("Must be at least 1", field="max_mds")
        told = ", ".join(f"{key}={str(value).lower()}" for key, value in changes.items())
        return Plan(
            kind=MapChange.name,
            headline=f"Modifying the file system {name} ({told})",
            commands=_setting(name, changes),
            identities=[(FILESYSTEM, name, row.fscid)],
            risks=standbys.risks_of(mds_map, name, change),
            note={"filesystem": name},
        )

    def delete(self, name: str) -> Plan:
        return self.remove(name, FilesystemRemove())

    def remove(self, name: str, arguments: FilesystemRemove) -> Plan:
        found = removal.examine(self.view, name)
        plan = removal.plan_of(found, arguments.keep_pools)
        require_confirmed(found.deletion, arguments.confirm, found.unknown)
        return plan


def _setting(name: str, values: dict[str, Any]) -> list[Command]:
    return [
        ("fs set", {"fs_name": name, "var": variable, "val": str(values[key]).lower()})
        for key, variable in _SETTINGS.items()
        if key in values
    ]

"""File systems: their rows, and the plans that create and change them."""

from __future__ import annotations

import re
from collections.abc import Iterable
from typing import Any

from calamari_agent.protocol.checks import FILESYSTEM
from calamari_api.resources.filesystem import FilesystemRow
from calamari_api.resources.preview import Warned

from ...cluster.maps import FileSystem, MdsMap
from ...cluster.view import ClusterView
from ...errors import Conflict, Invalid
from ...requests.factory import RequestFactory
from ...requests.plan import Command, Plan
from ..confirmation import require_confirmed
from . import pools, ranks, removal
from .inputs import whole
from .kinds import NO_MDS, Creating, MapChange

COMMANDS = ("remove",)
MAX_RANKS = 256
_NAME = re.compile(r"[A-Za-z_][A-Za-z0-9_.-]{0,99}")
_SETTINGS = {
    "max_mds": "max_mds",
    "standby_replay": "allow_standby_replay",
    "standby_count_wanted": "standby_count_wanted",
}


def current(view: ClusterView) -> list[FilesystemRow]:
    """From the maps alone, so without usage and clients. Raises NotReady."""
    mds_map = ranks.mirrored(view)
    return [_row(view, mds_map, system) for system in ranks.by_name(mds_map).values()]


def _row(view: ClusterView, mds_map: MdsMap, system: FileSystem) -> FilesystemRow:
    own = system.mdsmap
    return FilesystemRow(
        id=own.fs_name,
        name=own.fs_name,
        fscid=system.id,
        state=ranks.state_of(own),
        max_mds=own.max_mds,
        standby_replay=own.allow_standby_replay,
        standby_count_wanted=own.standby_count_wanted,
        ranks=ranks.ranks_of(own),
        standbys=ranks.standbys_of(mds_map, system),
        metadata_pool=pools.name_of(view, own.metadata_pool),
        data_pools=[pools.name_of(view, pool) for pool in own.data_pools],
    )


class FilesystemRequestFactory(RequestFactory):
    def create(self, attributes: dict[str, Any]) -> Plan:
        """Not by `fs volume create`, which deploys daemons if there is an orchestrator."""
        name = attributes.get("name")
        if not isinstance(name, str) or not _NAME.fullmatch(name):
            raise Invalid(
                "Must be up to 100 letters, digits or _ . -, and begin with a letter or _",
                field="name",
            )
        mds_map = ranks.live(self.view)
        if name in ranks.by_name(mds_map):
            raise Conflict(f"The file system {name} exists already", field="name")
        if mds_map.filesystems and not mds_map.feature_flags.get("enable_multiple", True):
            raise Conflict(
                "This cluster allows only one file system. To allow more: "
                "`ceph fs flag set enable_multiple true`"
            )
        (metadata, data), creations = pools.for_new(self.view, mds_map, name, attributes)
        return Plan(
            kind=Creating.name,
            headline=f"Creating the file system {name}",
            commands=[
                *creations,
                ("fs new", {"fs_name": name, "metadata": metadata, "data": data}),
                *_setting(name, _settings_in(attributes)),
            ],
            about=["filesystem", name],
            note={"filesystem": name},
            warnings=[] if mds_map.standbys else [Warned("name", NO_MDS.format(name=name))],
        )

    def update(self, name: str, attributes: dict[str, Any]) -> Plan | None:
        mds_map = ranks.live(self.view)
        row = _row(self.view, mds_map, ranks.named(mds_map, name))
        # What it has is valid, such as max_mds 0 while it is down
        changes = _settings_in(
            {key: value for key, value in attributes.items() if value != getattr(row, key, None)}
        )
        if not changes:
            return None
        told = ", ".join(f"{key}={str(value).lower()}" for key, value in changes.items())
        return Plan(
            kind=MapChange.name,
            headline=f"Modifying the file system {name} ({told})",
            commands=_setting(name, changes),
            identities=[(FILESYSTEM, name, row.fscid)],
            note={"filesystem": name},
        )

    def delete(self, name: str) -> Plan:
        return self.apply(name, "remove", {})

    def apply(self, name: str, command: str, arguments: dict[str, Any]) -> Plan:
        found = removal.examine(self.view, name)
        plan = removal.plan_of(found, arguments.get("keep_pools") is True)
        require_confirmed(found.deletion, arguments.get("confirm"))
        return plan

    def valid_commands(self, names: Iterable[str]) -> dict[str, list[str]]:
        return {name: list(COMMANDS) for name in names}


def _settings_in(attributes: dict[str, Any]) -> dict[str, Any]:
    whole(attributes, "max_mds", 1, MAX_RANKS)
    whole(attributes, "standby_count_wanted", 0, MAX_RANKS)
    return {key: attributes[key] for key in _SETTINGS if attributes.get(key) is not None}


def _setting(name: str, values: dict[str, Any]) -> list[Command]:
    return [
        ("fs set", {"fs_name": name, "var": _SETTINGS[key], "val": str(value).lower()})
        for key, value in values.items()
    ]

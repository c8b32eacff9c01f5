"""The risk `owned` for changes that reach a subvolume through its file system or its directory."""

from __future__ import annotations

from calamari_api.resources.filesystem import FilesystemRemove
from calamari_api.resources.fs_directory import FsDirectoryUpdate
from calamari_api.risks import CANNOT_CHECK, OWNED, Risk

from ...cluster import rank_states
from ...errors import CalamariError, listed
from ...requests.plan import Plan
from ..cephfs import paths, ranks
from ..cephfs.directories import FsDirectoryRequestFactory
from ..cephfs.filesystems import FilesystemRequestFactory
from ..owner_risks import Unsafe, risks_for
from . import groups, inventory
from .rows import named


class FilesystemWithSubvolumes(FilesystemRequestFactory):
    def remove(self, name: str, arguments: FilesystemRemove) -> Plan:
        plan = super().remove(name, arguments)
        if arguments.confirm:  # otherwise it is known to be empty
            plan.risks += self._risks_to_owners(name)
        return plan

    def _risks_to_owners(self, name: str) -> list[Risk]:
        if rank_states.never_started(ranks.named(ranks.live(self.view), name).mdsmap):
            return []
        try:
            members = groups.of_filesystem(self.view, name)
        except CalamariError as error:
            detail = f"It is not known whether {name} has volumes of Kubernetes or OpenStack"
            return [Risk.of(CANNOT_CHECK, f"{detail}: {error.detail}", [f"{name} by any owner"])]
        rows = (named(f"{name}/{group}/{it}") for group in members for it in members[group])
        owned = [row.id for row in rows if row.owner]
        detail = (
            f"{name} has volumes of Kubernetes or OpenStack, which would still list them: "
            f"{listed(owned, 3)}"
        )
        return [Risk.of(OWNED, detail, [f"{it} remove" for it in owned])] if owned else []


class DirectoryOfSubvolume(FsDirectoryRequestFactory):
    def update(self, identifier: str, change: FsDirectoryUpdate) -> Plan | None:
        plan = super().update(identifier, change)
        name, path = paths.split(identifier)
        if plan and (subvolume := paths.subvolume_at(name, path)) and named(subvolume).owner:
            for row in inventory.measured(self.view, [subvolume]):
                if f"{row.path}/".startswith(f"{path}/"):
                    plan.risks += risks_for(row.owner, row.id, [Unsafe.QUOTA])
        return plan

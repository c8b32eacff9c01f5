"""Snapshots of subvolumes: their rows, and plans that create and delete them."""

from __future__ import annotations

from collections.abc import Sequence

from calamari_agent.protocol.subvolumes import PREFIX
from calamari_api.resources import subvolume_snapshot as api
from calamari_api.resources.subvolume_snapshot import SubvolumeSnapshotCreate, SubvolumeSnapshotRow

from ...cluster.command_output import typed
from ...cluster.view import ClusterView
from ...errors import Conflict, Invalid, NotFound, listed
from ...requests.factory import RequestFactory
from ...requests.plan import Plan
from ..owner_risks import Unsafe, risks_for
from . import inventory
from .command_lines import line
from .names import parse_subvolume, parts_of
from .plans import answers, plan
from .rows import is_owners_snapshot


def of(view: ClusterView, subvolumes: Sequence[str], **only: str) -> list[SubvolumeSnapshotRow]:
    """Read now. A subvolume that does not exist has none."""
    asked = [
        (f"{PREFIX} snapshots", {"id": str(parse_subvolume(each)), **only}) for each in subvolumes
    ]
    replies = view.asker.ask(asked, resume=False) if asked else []
    rows = [
        {**each, "id": f"{subvolume}/{each['name']}", "subvolume": subvolume}
        for subvolume, found in zip(subvolumes, replies, strict=True)
        for each in found or ()
    ]
    return sorted(typed(rows, list[SubvolumeSnapshotRow]), key=lambda row: row.id)


def one(view: ClusterView, identifier: str) -> SubvolumeSnapshotRow:
    """Read now. Raises NotFound."""
    *subvolume, name = parts_of("subvolume_snapshot", identifier)
    for row in of(view, [inventory.one(view, "/".join(subvolume)).id], name=name):
        return row
    raise NotFound.of("subvolume_snapshot", identifier)


class SubvolumeSnapshotRequestFactory(RequestFactory):
    commands = api.RESOURCE.commands

    def create(self, new: SubvolumeSnapshotCreate) -> Plan:
        name = new.name
        try:
            row = inventory.one(self.view, new.subvolume)
        except NotFound as error:
            raise Invalid(error.detail, field="subvolume") from None
        if row.path is None:
            raise Conflict(f"{row.id} is {row.state}, not complete", field="subvolume")
        if of(self.view, [row.id], name=name):
            raise Conflict(f"{row.id}/{name} exists already", field="name")
        place = parse_subvolume(row.id)
        planned = plan(
            f"Creating the snapshot {name} of the subvolume {place}",
            "create_snapshot",
            place,
            {"path": row.path, "name": name},
            line("subvolume snapshot create", place, name),
            [answers("contents", place, {"path": row.path, "snapshots": [name]})],
            ["subvolume_snapshot", f"{place}/{name}"],
        )
        planned.risks = risks_for(row.owner, row.id, [Unsafe.SNAPSHOT])
        return planned

    def delete(self, identifier: str) -> Plan:
        return self.remove(identifier)

    def remove(self, identifier: str) -> Plan:
        row = one(self.view, identifier)
        if row.has_pending_clones:
            clones = listed(row.pending_clones, 3) or "its clones"
            raise Conflict(f"{row.id} is being cloned: wait for {clones}, or cancel the cloning")
        place = parse_subvolume(row.subvolume)
        planned = plan(
            f"Deleting the snapshot {row.name} of the subvolume {place}",
            "remove_snapshot",
            place,
            {"name": row.name, "created": row.created},
            line("subvolume snapshot rm", place, row.name, force=True),
            [answers("contents", place, {"snapshots": [row.name]}, False)],
        )
        if is_owners_snapshot(row.name):
            owner = inventory.one(self.view, row.subvolume).owner
            planned.risks = risks_for(owner, row.subvolume, [Unsafe.CHANGE_SNAPSHOT])
        return planned

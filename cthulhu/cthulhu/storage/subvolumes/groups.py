"""Subvolume groups: their rows, and plans that create and delete them."""

from __future__ import annotations

from collections.abc import Mapping

from calamari_agent.protocol.subvolumes import PREFIX, not_serving
from calamari_api.resources import subvolume_group as api
from calamari_api.resources.subvolume_group import SubvolumeGroupRow

from ...cluster import dependents
from ...cluster.command_output import typed
from ...cluster.view import ClusterView
from ...errors import Conflict, Invalid, NotFound
from ...requests.factory import RequestFactory
from ...requests.plan import Plan
from ...requests.query_expectations import AnswerHas
from . import inventory
from .names import NO_GROUP, SubvolumeId, parts_of
from .plans import plan


def rows_of(listed: inventory.SubvolumeList) -> list[SubvolumeGroupRow]:
    return [
        SubvolumeGroupRow(identifier, place.filesystem, place.group, count)
        for identifier, count in sorted(listed.groups.items())
        if (place := SubvolumeId.of(identifier)).group != NO_GROUP
    ]


def current(view: ClusterView) -> list[SubvolumeGroupRow]:
    return rows_of(inventory.complete(view))


def of_filesystem(view: ClusterView, filesystem: str) -> Mapping[str, list[str]]:
    """The names of the subvolumes by group, read now. Raises Invalid and Unreadable."""
    names = typed(inventory.ask(view, "ls"), inventory.Names)
    if filesystem not in names:
        raise Invalid(f"There is no file system {filesystem}", field="filesystem")
    groups = names[filesystem]
    if groups is None:
        raise inventory.Unreadable(not_serving(filesystem))
    return groups


class SubvolumeGroupRequestFactory(RequestFactory):
    commands = api.RESOURCE.commands

    def create(self, new: api.SubvolumeGroupCreate) -> Plan:
        place = SubvolumeId(new.filesystem, new.name)
        if place.group in of_filesystem(self.view, place.filesystem):
            raise Conflict(f"{place} exists already", field="name")
        return _plan("Creating", "create_group", "create", place)

    def delete(self, identifier: str) -> Plan:
        return self.remove(identifier)

    def remove(self, identifier: str) -> Plan:
        place = SubvolumeId(*parts_of("subvolume_group", identifier))
        try:
            members = of_filesystem(self.view, place.filesystem).get(place.group)
        except Invalid:
            members = None
        if members is None or place.group == NO_GROUP:
            raise NotFound.of("subvolume_group", identifier)
        if members:
            raise Conflict(f"{place} is not empty: delete its subvolumes first")
        planned = _plan("Deleting", "remove_group", "rm", place)
        planned.risks = dependents.risks_of_deleting(
            self.view, "subvolume_group", identifier, identifier
        )
        return planned


def _plan(doing: str, verb: str, word: str, place: SubvolumeId) -> Plan:
    def lists(group: str, present: bool) -> AnswerHas:
        return AnswerHas((f"{PREFIX} ls", {}), {place.filesystem: {group: []}}, present)

    return plan(
        f"{doing} the subvolume group {place}",
        verb,
        place,
        {},
        ["ceph", "fs", "subvolumegroup", word, place.filesystem, place.group],
        [lists(NO_GROUP, True), lists(place.group, word == "create")],
        ["subvolume_group", str(place)],
    )

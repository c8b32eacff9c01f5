"""Incidents, with their timeline, graphs, evidence and report."""

from __future__ import annotations

from collections.abc import Collection
from functools import partial
from typing import Any

from calamari_api.resources.incident import IncidentReport, IncidentRow, SavedGraph, TimelineEntry
from calamari_api.scopes import Scope
from cthulhu.errors import NotFound
from cthulhu.incidents.anonymous import Anonymizer
from cthulhu.incidents.evidence import Round
from cthulhu.incidents.record import GRAPHS, ROUND, TIMELINE
from cthulhu.incidents.report import Report
from cthulhu.listing.parameters import Filter, parse
from cthulhu.listing.rows import query_rows
from cthulhu.manager import Manager
from cthulhu.resource import Caller, Query, Result, ServiceResource
from cthulhu.wire import HIDDEN_SCOPES

SCOPES_OF_ENTRY = {
    "request": {Scope.TASK},
    "option": {Scope.CONFIG},
    "map": {Scope.OSD, Scope.POOL},
    "crash": {Scope.HEALTH},
}
"""The others need `log`."""
OF_ROUNDS = {Scope.OSD, Scope.PG, Scope.LOG}


def _timeline(manager: Manager, number: int, hidden: Collection[str]) -> list[TimelineEntry]:
    return [
        it
        for entries in manager.incidents.evidence(number, TIMELINE, list[TimelineEntry])
        for it in entries
        if SCOPES_OF_ENTRY.get(it.kind, {Scope.LOG}).isdisjoint(hidden)
    ]


def _graphs(manager: Manager, number: int, hidden: Collection[str]) -> list[SavedGraph]:
    stored = manager.incidents.evidence(number, GRAPHS, list[SavedGraph])
    return [] if Scope.METRICS in hidden or not stored else stored[0]


def _rounds(manager: Manager, number: int, hidden: Collection[str]) -> list[Round]:
    rounds = (
        manager.incidents.evidence(number, ROUND, Round) if OF_ROUNDS.isdisjoint(hidden) else []
    )
    for it in rounds:
        if Scope.RBD in hidden:
            it.images = {}
        for osd in it.osds.values() if Scope.CONFIG in hidden else ():
            osd.overrides, osd.ignored = {}, []
    return rounds


def _selects_open(condition: Filter) -> bool:
    return (condition.path, condition.operator, condition.values) == (
        ("ended_at",),
        "eq",
        ("null",),
    )


PARTS = {"timeline": _timeline, "evidence": _rounds, "graphs": _graphs}


class IncidentResource(ServiceResource):
    queries_itself = True

    def id_of(self, row: IncidentRow) -> int:
        return -row.id

    def list(self, manager: Manager, fsid: str | None, query: Query) -> Any:
        """Return the incidents. For a first page or the open one, it decodes no others."""
        own, listing = manager.cluster(fsid or "").fsid, parse(query)
        rows = partial(manager.incidents.rows, own, query.get(HIDDEN_SCOPES, ()))
        if listing is None:
            return rows()
        numbers = manager.incidents.numbers(own, only_open=any(map(_selects_open, listing.filters)))
        if listing.limit is None or listing.filters or listing.sort or listing.cursor:
            return query_rows(listing, rows(numbers), self.id_of, None)
        # One more row tells whether there is a next page
        page = query_rows(listing, rows(numbers[: listing.limit + 1]), self.id_of, None)
        return page | {"count": len(numbers)}

    def one(self, manager: Manager, fsid: str | None, identifier: str, query: Query) -> IncidentRow:
        number = self.numeric_id(identifier, 9)
        return manager.incidents.get(fsid or "", number).row(number, query.get(HIDDEN_SCOPES, ()))

    def detail(
        self, manager: Manager, fsid: str | None, identifier: str, name: str, query: Query
    ) -> Any:
        number, hidden = self.numeric_id(identifier, 9), query.get(HIDDEN_SCOPES, ())
        incident = manager.incidents.get(fsid or "", number)
        if name in PARTS:
            return PARTS[name](manager, number, hidden)
        if name != "report":
            raise NotFound.of(self.name, f"{identifier}/{name}")
        cluster = manager.cluster(fsid or "")
        title = f"Incident {number} of the Ceph cluster {cluster.name} ({cluster.fsid})"
        names = (
            {**incident.names, cluster.name: "cluster"}
            if cluster.name != "ceph"
            else incident.names
        )
        is_anonymous = query.get("anonymize", [""])[-1].lower() in ("true", "1")
        text = Report(title, Anonymizer(names) if is_anonymous else None).markdown(
            incident.row(number, hidden),
            _timeline(manager, number, hidden),
            _rounds(manager, number, hidden),
            _graphs(manager, number, hidden),
        )
        return IncidentReport(f"incident-{number}{'-anonymous' * is_anonymous}.md", text)

    def apply(
        self,
        manager: Manager,
        fsid: str | None,
        identifier: str,
        command: str,
        arguments: None,
        caller: Caller,
    ) -> Result:
        manager.incidents.close(fsid or "", self.numeric_id(identifier, 9), caller.user)
        return Result(204)


RESOURCE = IncidentResource()

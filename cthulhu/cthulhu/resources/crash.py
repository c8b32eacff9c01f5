"""Crash reports, from the mgr's crash module."""

from __future__ import annotations

from collections.abc import Iterable, Sequence
from typing import Any

from calamari_api.resources.crash import CrashReportRow, CrashRow
from cthulhu.cluster.command_output import typed
from cthulhu.cluster.sync_objects import SyncType
from cthulhu.cluster.view import ClusterView
from cthulhu.requests.factory import RequestFactory
from cthulhu.requests.plan import Plan
from cthulhu.resources.shared.bases import NamedResource

COMMANDS = ("archive",)


class CrashRequestFactory(RequestFactory):
    """Archives crashes, which clears their health warning."""

    def apply(self, crash_id: str, command: str, arguments: dict[str, Any]) -> Plan | None:
        if report_of(self.view, crash_id).archived:
            return None
        return Plan(
            kind="rados",
            headline=f"Archiving the crash {crash_id} of {self.view.name}",
            commands=[("crash archive", {"id": crash_id})],
        )

    def valid_commands(self, crash_ids: Iterable[str]) -> dict[str, list[str]]:
        return {crash_id: list(COMMANDS) for crash_id in crash_ids}


class CrashResource(NamedResource):
    name = "crash"
    # A new crash raises a health check.
    maps = (SyncType.HEALTH,)
    max_age = 10.0
    factory = CrashRequestFactory
    commands = COMMANDS

    def rows(self, view: ClusterView) -> Sequence[CrashRow]:
        (reply,) = view.ask([("crash ls", {})])
        return typed([_with_id(crash) for crash in reply or []], list[CrashRow])

    def one(self, view: ClusterView, row: CrashRow) -> CrashReportRow:
        return report_of(view, row.id)


def report_of(view: ClusterView, crash_id: str) -> CrashReportRow:
    (reply,) = view.ask([("crash info", {"id": crash_id})])
    return typed(_with_id(reply), CrashReportRow)


def _with_id(crash: dict[str, Any]) -> dict[str, Any]:
    return {**crash, "id": crash["crash_id"]}


RESOURCE = CrashResource()

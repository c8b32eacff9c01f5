"""Crash reports, from the mgr's crash module."""

from __future__ import annotations

from collections.abc import Sequence
from typing import Any

from calamari_api.resources import crash as api
from cthulhu.cluster.command_output import typed
from cthulhu.cluster.sync_objects import SyncType
from cthulhu.cluster.view import ClusterView
from cthulhu.requests.factory import RequestFactory
from cthulhu.requests.plan import Plan
from cthulhu.resource import ClusterResource


class CrashRequestFactory(RequestFactory):
    """Archives crashes, which clears their health warning."""

    commands = api.RESOURCE.commands

    def archive(self, crash_id: str) -> Plan | None:
        if report_of(self.view, crash_id).archived:
            return None
        return Plan(
            kind="rados",
            headline=f"Archiving the crash {crash_id} of {self.view.name}",
            commands=[("crash archive", {"id": crash_id})],
        )


class CrashResource(ClusterResource):
    # A new crash raises a health check.
    maps = (SyncType.HEALTH,)
    max_age = 10.0
    factory = CrashRequestFactory

    def rows(self, view: ClusterView) -> Sequence[api.CrashRow]:
        (reply,) = view.ask([("crash ls", {})])
        return typed([_with_id(crash) for crash in reply or []], list[api.CrashRow])

    def one(self, view: ClusterView, row: api.CrashRow) -> api.CrashReportRow:
        return report_of(view, row.id)


def report_of(view: ClusterView, crash_id: str) -> api.CrashReportRow:
    (reply,) = view.ask([("crash info", {"id": crash_id})])
    return typed(_with_id(reply), api.CrashReportRow)


def _with_id(crash: dict[str, Any]) -> dict[str, Any]:
    return {**crash, "id": crash["crash_id"]}


RESOURCE = CrashResource()

"""Previews of service specs."""

from __future__ import annotations

from typing import Any

from cthulhu.errors import MethodNotAllowed
from cthulhu.manager import Manager
from cthulhu.orchestrator.actions import specs
from cthulhu.orchestrator.actions.services import checked
from cthulhu.orchestrator.preview import ServicePlanRow, drained, preview
from cthulhu.resource import Caller, Query, Result, ServiceResource

__all__ = ["RESOURCE", "ServicePlanRow"]


class ServicePlanResource(ServiceResource):
    name = "service_plan"

    def list(self, manager: Manager, fsid: str | None, query: Query) -> Any:
        raise MethodNotAllowed("service_plan can only be posted to")

    def get(self, manager: Manager, fsid: str | None, identifier: str) -> Any:
        raise MethodNotAllowed("service_plan can only be posted to")

    def create(
        self, manager: Manager, fsid: str | None, attributes: dict[str, Any], caller: Caller
    ) -> Result:
        """200: nothing is changed. Without `specs` it is about all services that there are."""
        engine, without = manager.orchestrator, attributes.get("without") or ()
        if given := [checked(spec) for spec in attributes.get("specs") or ()]:
            return Result(200, specs.plan(engine, fsid or "", given, caller, without))
        snapshot = drained(engine.snapshot(fsid or ""), set(without))
        return Result(200, [preview(snapshot, applied.spec) for applied in snapshot.services])


RESOURCE = ServicePlanResource()

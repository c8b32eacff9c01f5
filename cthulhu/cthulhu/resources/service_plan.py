"""Previews of service specs."""

from __future__ import annotations

from typing import Any

from calamari_api.resources.service_plan import ServicePlanRow
from cthulhu.manager import Manager
from cthulhu.orchestrator.actions import specs
from cthulhu.orchestrator.actions.services import check_types, checked
from cthulhu.orchestrator.preview import drained, preview
from cthulhu.resource import Caller, Result
from cthulhu.resources.shared.bases import PostOnlyResource

__all__ = ["RESOURCE", "ServicePlanRow"]


class ServicePlanResource(PostOnlyResource):
    name = "service_plan"

    def create(
        self, manager: Manager, fsid: str | None, attributes: dict[str, Any], caller: Caller
    ) -> Result:
        """200: nothing is changed. Without `specs` it is about all services that there are."""
        engine, without = manager.orchestrator, attributes.get("without") or ()
        if "text" in attributes:
            read, explicit = specs.read_file(engine, attributes["text"], caller)
            return Result(200, specs.plan(engine, fsid or "", read, caller, without, explicit))
        check_types(attributes.get("specs") or ())
        if given := [checked(spec) for spec in attributes.get("specs") or ()]:
            return Result(200, specs.plan(engine, fsid or "", given, caller, without))
        snapshot = drained(engine.snapshot(fsid or ""), set(without))
        return Result(200, [preview(snapshot, applied.spec) for applied in snapshot.services])


RESOURCE = ServicePlanResource()

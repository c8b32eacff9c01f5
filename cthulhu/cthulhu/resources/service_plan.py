"""Previews of service specs."""

from __future__ import annotations

from calamari_api.inputs import UNSET
from calamari_api.resources.service_plan import ServicePlanInput
from cthulhu.foreign_orchestrator.specs import ForeignPlans
from cthulhu.manager import Manager
from cthulhu.orchestrator.actions import specs
from cthulhu.orchestrator.actions.services import check_types, checked
from cthulhu.orchestrator.preview import drained, preview
from cthulhu.resource import Caller, Result
from cthulhu.resources.shared.bases import PostOnlyResource
from cthulhu.resources.shared.dispatch import or_foreign


@or_foreign(ForeignPlans)
class ServicePlanResource(PostOnlyResource):
    def create(
        self, manager: Manager, fsid: str | None, attributes: ServicePlanInput, caller: Caller
    ) -> Result:
        """Changes nothing. Without `specs`, it previews the stored services."""
        engine, without = manager.orchestrator, attributes.without
        if attributes.text is not UNSET:
            read, explicit = specs.read_file(engine, attributes.text, caller)
            return Result(200, specs.plan(engine, fsid or "", read, caller, without, explicit))
        check_types(attributes.specs)
        if given := [checked(spec) for spec in attributes.specs]:
            return Result(200, specs.plan(engine, fsid or "", given, caller, without))
        snapshot = drained(engine.snapshot(fsid or ""), set(without))
        return Result(200, [preview(snapshot, applied.spec) for applied in snapshot.services])


RESOURCE = ServicePlanResource()

"""A file of host and service specs, applied as a whole."""

from __future__ import annotations

from calamari_api.resources.service_file import AppliedSpecRow, ServiceFileInput
from cthulhu.manager import Manager
from cthulhu.orchestrator.actions import specs
from cthulhu.resource import Caller, Result
from cthulhu.resources.shared.bases import PostOnlyResource


class ServiceFileResource(PostOnlyResource):
    def create(
        self, manager: Manager, fsid: str | None, attributes: ServiceFileInput, caller: Caller
    ) -> Result:
        engine = manager.orchestrator
        given, explicit = specs.read_file(engine, attributes.text, caller)
        done = specs.apply(engine, fsid or "", given, caller, explicit=explicit)
        return Result(200, [AppliedSpecRow(*each) for each in done])


RESOURCE = ServiceFileResource()

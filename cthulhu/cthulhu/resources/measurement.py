"""Closer looks at pools, which cost too much to run unasked."""

from __future__ import annotations

from calamari_api.breakdown import Measurement
from calamari_api.resources.measurement import MeasurementCreate
from cthulhu.errors import Invalid
from cthulhu.manager import Manager
from cthulhu.resource import Caller, Query, Result, ServiceResource
from cthulhu.storage.breakdown.measuring import Measurements


class MeasurementResource(ServiceResource):
    def list(self, manager: Manager, fsid: str | None, query: Query) -> list[Measurement]:
        view = manager.cluster(fsid or "").view
        found = map(view.state(Measurements).of, sorted(view.osd_map.pool_by_id))
        return [measurement for measurement in found if measurement]

    def get(self, manager: Manager, fsid: str | None, identifier: str) -> Measurement:
        found: Measurement = self.row_among(
            self.list(manager, fsid, {}), self.numeric_id(identifier)
        )
        return found

    def create(
        self, manager: Manager, fsid: str | None, new: MeasurementCreate, caller: Caller
    ) -> Result:
        view = manager.cluster(fsid or "").view
        pool = view.osd_map.pool_by_name.get(new.pool)
        if pool is None:
            raise Invalid(f"There is no pool {new.pool}", field="pool")
        return Result(201, view.state(Measurements).start(view, pool, new.seconds))

    def delete(self, manager: Manager, fsid: str | None, identifier: str, caller: Caller) -> Result:
        view = manager.cluster(fsid or "").view
        view.state(Measurements).cancel(view, self.numeric_id(identifier))
        return Result(204)


RESOURCE = MeasurementResource()

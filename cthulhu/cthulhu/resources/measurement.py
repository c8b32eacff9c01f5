"""Closer looks at pools, which cost too much to run unasked."""

from __future__ import annotations

from typing import Any

from cthulhu.manager import Manager
from cthulhu.resource import Query, ServiceResource


class MeasurementResource(ServiceResource):
    def list(self, manager: Manager, fsid: str | None, query: Query) -> Any:
        return []


RESOURCE = MeasurementResource()

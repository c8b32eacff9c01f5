"""Base classes and helpers that several resources share."""

from __future__ import annotations

from datetime import datetime
from typing import Any

from cthulhu.clock import iso
from cthulhu.errors import MethodNotAllowed, NotFound
from cthulhu.manager import Manager
from cthulhu.resource import ClusterResource, Query, ServiceResource


class NamedResource(ClusterResource):
    """Its ids are strings."""

    def parse_id(self, text: str) -> str:
        return text


class ListedResource(ServiceResource):
    """`get` searches the list."""

    def get(self, manager: Manager, fsid: str | None, identifier: str) -> Any:
        for row in self.list(manager, fsid, {}):
            if row.id == identifier:
                return row
        raise NotFound.of(self.name, identifier)


class PostOnlyResource(ServiceResource):
    def list(self, manager: Manager, fsid: str | None, query: Query) -> Any:
        raise MethodNotAllowed(f"{self.name} can only be posted to")

    def get(self, manager: Manager, fsid: str | None, identifier: str) -> Any:
        return self.list(manager, fsid, {})


def ceph_time(text: str) -> str | None:
    """Ceph's `2026-11-21T17:20:22.230570+0000` in the API's format; None for anything else."""
    try:
        return iso(datetime.strptime(text, "%Y-%m-%dT%H:%M:%S.%f%z"))
    except ValueError:
        return None

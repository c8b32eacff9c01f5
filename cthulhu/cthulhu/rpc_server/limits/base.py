"""Limit: what a caller that is limited to some clusters may see and change of one resource."""

from __future__ import annotations

from abc import ABC, abstractmethod
from contextlib import suppress
from dataclasses import dataclass
from typing import Any

from ...errors import ClusterLimited, Invalid, NotFound
from ...manager import Manager
from ...orchestrator.share import Share
from ...resource import Query, ServiceResource


@dataclass(frozen=True)
class Change:
    method: str
    id: str | None
    """None: a POST to the list."""
    command: str
    attributes: dict[str, Any]
    """The body before it is checked, so a value can be any JSON. A Limit may fill in the cluster."""


@dataclass
class Limit(ABC):
    """For one call. By default there are no details, and nothing can be changed."""

    manager: Manager
    resource: ServiceResource
    fsid: str | None
    share: Share

    @abstractmethod
    def shown(self, row: Any) -> Any:
        """The row without what belongs to other clusters; None hides it."""

    def list(self, query: Query) -> Any:
        """Before the generic filters and paging."""
        rows = self.resource.list(self.manager, self.fsid, query)
        return [row for row in map(self.shown, rows) if row is not None]

    def get(self, identifier: str) -> Any:
        """Raises the same NotFound for a hidden object as for a missing one."""
        with suppress(NotFound):
            row = self.shown(self.resource.get(self.manager, self.fsid, identifier))
            if row is not None:
                return row
        raise NotFound.of(self.resource.name, identifier)

    def check_detail(self, identifier: str, name: str) -> None:
        self.get(identifier)
        raise ClusterLimited.of(f"{self.resource.name}/{identifier}/{name}")

    def check_change(self, change: Change) -> None:
        if change.id is not None:
            self.get(change.id)
        raise ClusterLimited.of(f"This change to `{self.resource.name}`")

    def choose_cluster(self, attributes: dict[str, Any], field: str) -> None:
        """The field must name one of the caller's clusters, unless it has only one."""
        if field not in attributes and len(self.share.clusters) == 1:
            (attributes[field],) = self.share.clusters
        fsid = attributes.get(field)
        if not isinstance(fsid, str) or fsid not in self.share.clusters:
            raise Invalid("Must be the fsid of one of your clusters", field=field)


class Everything(Limit):
    """Its rows say nothing about any cluster."""

    def shown(self, row: Any) -> Any:
        return row

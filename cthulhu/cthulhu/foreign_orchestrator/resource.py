"""The base class of the resources' second backends, for clusters of cephadm and Rook."""

from __future__ import annotations

from collections.abc import Mapping, Sequence
from dataclasses import dataclass
from typing import Any, ClassVar

from ..errors import NotFound
from ..requests.caller import Caller
from .cluster import ForeignCluster
from .clusters import ForeignClusters

UNCHANGED = object()


@dataclass(frozen=True)
class Call:
    """A verb of a `ServiceResource`, as far as it tells which cluster is meant."""

    verb: str
    fsid: str | None
    arguments: Sequence[Any]
    """Those after `fsid`. The first is the id, or the input of `create`."""


@dataclass(frozen=True)
class ForeignResource:
    """The verbs of a `ServiceResource`, without its `manager` and `fsid`. A change returns the row
    to reply with, the id of its request, UNCHANGED or None. What is not overridden is
    refused."""

    cluster: ForeignCluster

    name: ClassVar[str]
    instead: ClassVar[Mapping[str, str]] = {}
    """For a verb or command that is refused: the words after `ceph orch`, with `{}` for the id."""
    falls_back: ClassVar[bool] = False
    """While the orchestrator does not answer, maps and agents tell enough for the lists."""

    @classmethod
    def cluster_of(cls, clusters: ForeignClusters, call: Call) -> ForeignCluster | None:
        """None: the call is for Calamari's own orchestrator. Raises as `ForeignClusters.of`."""
        return None if call.fsid is None else clusters.of(call.fsid)

    def rows(self) -> list[Any]:
        raise NotImplementedError

    def get(self, identifier: str) -> Any:
        for row in self.rows():
            if row.id == identifier:
                return row
        raise NotFound.of(self.name, identifier)

    def detail(self, identifier: str, name: str, query: object) -> Any:
        raise NotFound.of(self.name, f"{identifier}/{name}")

    def create(self, given: Any, caller: Caller) -> Any:
        raise self._refusal("create", "")

    def update(self, identifier: str, given: Any, caller: Caller) -> Any:
        raise self._refusal("update", identifier)

    def replace(self, identifier: str, given: Any, caller: Caller) -> Any:
        raise self._refusal("replace", identifier)

    def delete(self, identifier: str, caller: Caller) -> Any:
        raise self._refusal("delete", identifier)

    def apply(self, identifier: str, command: str, arguments: Any, caller: Caller) -> Any:
        raise self._refusal(command, identifier)

    def _refusal(self, verb: str, identifier: str) -> Exception:
        return self.cluster.refusal(self.instead.get(verb, "--help").format(identifier))

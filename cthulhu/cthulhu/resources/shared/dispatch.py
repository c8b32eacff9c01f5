"""Sends each call to the backend of its cluster: Calamari's own orchestrator, or `ceph orch`."""

from __future__ import annotations

from collections.abc import Callable
from functools import wraps
from typing import Any, TypeVar

from calamari_api.catalogue import declarations
from calamari_api.declaration import ALWAYS
from cthulhu.cluster.single_flight import is_unavailable
from cthulhu.errors import CalamariError
from cthulhu.foreign_orchestrator.resource import UNCHANGED, Call, ForeignResource
from cthulhu.manager import Manager
from cthulhu.resource import Result, ServiceResource

R = TypeVar("R", bound=type[ServiceResource])

READS = ("list", "get", "detail")
CHANGES = ("create", "update", "replace", "delete", "apply")


def or_foreign(foreign: type[ForeignResource]) -> Callable[[R], R]:
    """The decorated class serves all clusters except those of cephadm and Rook. A list of all
    clusters has the rows of both backends."""

    def decorate(own: R) -> R:
        for verb in (*READS, *CHANGES):
            if getattr(own, verb) is not getattr(ServiceResource, verb):
                setattr(own, verb, _dispatching(getattr(own, verb), verb, foreign))
        return own

    return decorate


def _dispatching(own: Any, verb: str, foreign: type[ForeignResource]) -> Callable[..., Any]:
    @wraps(own)
    def call(resource: ServiceResource, manager: Manager, fsid: str | None, *more: Any) -> Any:
        cluster = None
        try:
            if cluster := foreign.cluster_of(manager.foreign, Call(verb, fsid, more)):
                return _reply(foreign(cluster), verb, more)
        except CalamariError as error:
            # A change never goes to the wrong backend
            has_other = verb in ("list", "get") and (cluster is None or foreign.falls_back)
            if not (has_other and is_unavailable(error)):
                raise
        operation = declarations()[resource.name].operations.get(verb)
        if verb in ("create", "replace") and fsid and operation and operation.retry is not ALWAYS:
            manager.cluster(fsid).require_writable()  # it would store desired state
        found = own(resource, manager, fsid, *more)
        if verb == "list" and fsid is None:
            return found + manager.foreign.gather(lambda each: foreign(each).rows())
        return found

    return call


def _reply(backend: ForeignResource, verb: str, arguments: tuple[Any, ...]) -> Any:
    if verb == "list":
        return backend.rows()
    outcome = getattr(backend, verb)(*arguments)
    if verb in READS:
        return outcome
    if isinstance(outcome, str):
        return Result.accepted(outcome)
    if outcome is UNCHANGED:
        return Result(304)
    is_new = verb == "create" and not isinstance(outcome, list)
    return Result(204 if outcome is None else 201 if is_new else 200, outcome)

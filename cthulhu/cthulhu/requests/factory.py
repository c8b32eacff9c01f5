"""RequestFactory: turns an operation on an object into a plan for a UserRequest."""

from __future__ import annotations

from collections.abc import Iterable, Mapping
from typing import Any

from ..cluster.view import ClusterView
from ..errors import MethodNotAllowed
from .plan import Opening, Plan


class RequestFactory:
    """One per modifiable resource. Plans commands from the maps, and changes nothing itself.

    Each verb returns a Plan, or None if there is nothing to do (304), and raises NotFound, Invalid,
    Conflict or CommandNotValid. A verb that is not overridden returns 405.
    """

    def __init__(self, view: ClusterView) -> None:
        self.view = view

    @staticmethod
    def openings(held: Mapping[str, Any], given: Mapping[str, Any]) -> list[Opening]:
        """`Plan.opens` for setting the fields `given` on an object that has the fields `held`,
        which are empty if it is new or cannot be read. It must not query the cluster: a cluster
        spec is planned before the objects that this one needs exist."""
        return []

    def create(self, attributes: dict[str, Any]) -> Plan | None:
        raise MethodNotAllowed("This resource cannot be created")

    def update(self, identifier: Any, attributes: dict[str, Any]) -> Plan | None:
        raise MethodNotAllowed("This resource cannot be modified")

    def replace(self, identifier: Any, attributes: dict[str, Any]) -> Plan | None:
        """Create or replace the object with this id."""
        raise MethodNotAllowed("This resource cannot be replaced")

    def delete(self, identifier: Any) -> Plan | None:
        raise MethodNotAllowed("This resource cannot be deleted")

    def apply(self, identifier: Any, command: str, arguments: dict[str, Any]) -> Plan | None:
        """The caller has checked `command` against `valid_commands`; `arguments` is the body."""
        raise MethodNotAllowed("This resource has no commands")

    def valid_commands(self, identifiers: Iterable[Any]) -> dict[Any, list[str]]:
        """Object id to the commands that can be applied to it now."""
        return {identifier: [] for identifier in identifiers}

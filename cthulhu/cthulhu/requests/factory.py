"""RequestFactory: turns an operation on an object into a plan for a UserRequest."""

from __future__ import annotations

from collections.abc import Callable, Collection, Iterable, Mapping
from typing import Any, ClassVar

from calamari_api.catalogue import declarations
from calamari_api.inputs import InvalidInput
from calamari_api.risks import Override, RisksOnly, accepted_in
from calamari_api.validation import decoded

from ..cluster.view import ClusterView
from ..errors import CommandNotValid, Invalid, MethodNotAllowed
from .plan import Opening, Plan


class RequestFactory:
    """One per modifiable resource. Plans commands from the maps, and changes nothing itself.

    Each verb returns a Plan, or None if there is nothing to do (304), and raises NotFound, Invalid,
    Conflict or CommandNotValid. A verb that is not overridden returns 405.

    `attributes` and `arguments` are the checked body: the Input that the operation declares, or None
    if it declares none. A resource outside the source tree gets a dictionary.
    """

    commands: ClassVar[Collection[str]] = ()
    """Those that `valid_commands` allows unless it is overridden: `RESOURCE.commands` of the
    declaration."""

    def __init__(self, view: ClusterView) -> None:
        self.view = view

    @staticmethod
    def openings(held: Mapping[str, Any], given: Mapping[str, Any]) -> list[Opening]:
        """Return who gains access if the fields `given` are set on an object with the fields `held`,
        which are empty if it is new or cannot be read. It must not query the cluster: a cluster
        spec is planned before the objects that this one needs exist."""
        return []

    def create(self, attributes: Any) -> Plan | None:
        raise MethodNotAllowed("This resource cannot be created")

    def update(self, identifier: Any, attributes: Any) -> Plan | None:
        raise MethodNotAllowed("This resource cannot be modified")

    def replace(self, identifier: Any, attributes: Any) -> Plan | None:
        """Create or replace the object with this id."""
        raise MethodNotAllowed("This resource cannot be replaced")

    def delete(self, identifier: Any) -> Plan | None:
        raise MethodNotAllowed("This resource cannot be deleted")

    def apply(self, identifier: Any, command: str, arguments: Any) -> Plan | None:
        """Calls the method with the command's name, with `arguments` if the command takes any. The
        caller has checked `command` against `valid_commands`."""
        if command not in self.commands:
            raise MethodNotAllowed("This resource has no commands")
        method: Callable[..., Plan | None] = getattr(self, command)
        return method(identifier) if arguments is None else method(identifier, arguments)

    def valid_commands(self, identifiers: Iterable[Any]) -> dict[Any, list[str]]:
        """Object id to the commands that can be applied to it now."""
        return {identifier: list(self.commands) for identifier in identifiers}

    def why_not_valid(self, identifier: Any, command: str) -> str | None:
        """Return the reason to add when a command is refused as not valid, or None for none."""
        return None


def input_of(
    resource: str, method: str, command: str, body: Mapping[str, Any], exact: bool = False
) -> Any:
    """What a backend gets for the body of a call. Every entry point passes here. Raises Invalid,
    or CommandNotValid for the arguments of an undeclared command, which would otherwise be lost."""
    given = checked_input(resource, method, command, body, exact)
    return None if isinstance(given, RisksOnly) else given


def accepted_by(resource: str, method: str, command: str, body: Mapping[str, Any]) -> Override:
    """Return the risks that the body of a call accepts. Raises as `input_of`."""
    return accepted_in(checked_input(resource, method, command, body))


def checked_input(
    resource: str, method: str, command: str, body: Mapping[str, Any], exact: bool = False
) -> Any:
    """Return the declared input of a call, even if it has only risks. Raises as `input_of`."""
    declared = declarations().get(resource)
    if declared is None:
        return body
    operation = declared.operation(method, command)
    if operation is None and command and body:
        raise CommandNotValid(f"{resource} has no command {command} that takes arguments")
    if operation is None or operation.input is None:
        return None
    try:
        return decoded(operation.input, body, method, exact)
    except InvalidInput as error:
        errors = {".".join(path): [message] for path, message, _ in error.problems}
        field = next(iter(errors))
        raise Invalid(f"{field}: {errors[field][0]}", field=field, errors=errors) from None

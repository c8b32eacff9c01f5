"""The daemon types that hosts can run, as the agent declares them."""

from __future__ import annotations

from collections.abc import Iterable

from calamari_agent.managing.daemon_type import CephDaemonType, DaemonType
from calamari_agent.managing.types import TYPES

from ..errors import Invalid
from .specs import ServiceSpec

__all__ = ["TYPES", "CephDaemonType", "DaemonType", "cannot_run", "options_of", "type_of"]


def type_of(name: str) -> DaemonType:
    """Raises Invalid."""
    try:
        return TYPES[name]
    except KeyError:
        raise cannot_run([name]) from None


def cannot_run(names: Iterable[str]) -> Invalid:
    return Invalid(
        f"Calamari cannot run {', '.join(map(repr, names))}: it knows {', '.join(sorted(TYPES))}",
        field="service_type",
    )


def options_of(spec: ServiceSpec, port: int | None = None) -> dict[str, object]:
    """The options that a daemon is deployed with; `port` if that is not the spec's own."""
    kind = type_of(spec.service_type)
    options = {name: value for name, value in spec.options().items() if name in kind.options}
    return options | ({kind.port_option: port} if port else {})

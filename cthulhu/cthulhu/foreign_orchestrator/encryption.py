"""Whether an OSD is encrypted, which cephadm does not say, and whether its replacement would be."""

from __future__ import annotations

from collections.abc import Collection, Sequence

from calamari_agent.protocol.orchestrator import ENCRYPTED
from calamari_api.risks import NOT_ENCRYPTED

from ..cluster.command_output import typed
from ..cluster.view import ClusterView
from ..errors import CommandRefused
from ..orchestrator.refusal import Objection
from .inventory import Inventory
from .osd_services import applies_to
from .state import Host, State, named

DEFAULT_SERVICE = "osd.default"
"""That of all OSDs which were added by their path. Its spec says nothing about them."""


def of_osds(
    view: ClusterView, state: State, disks: Inventory, ids: Collection[int]
) -> dict[int, bool | None]:
    """For OSDs of the map; None if it is not known. Raises as `ClusterView.ask`."""
    uuids = {osd: view.osd_map.osd_by_id[osd].uuid for osd in ids}
    has_key = _keys_at_monitors(view, sorted(uuids.values()))
    return {osd: _judge(state, disks, osd, has_key.get(uuid)) for osd, uuid in uuids.items()}


def _judge(state: State, disks: Inventory, osd: int, has_key: bool | None) -> bool | None:
    if has_key:
        return True
    if disks.is_directly_on_disk(osd):
        return False
    daemon = state.daemon_by_name.get(f"osd.{osd}")
    service = state.service_by_name.get(daemon.service or "") if daemon else None
    # With a TPM, an encrypted OSD has no key at the monitors
    if service and service.is_stored and service.name != DEFAULT_SERVICE:
        return service.sets("encrypted")
    return has_key


def _keys_at_monitors(view: ClusterView, uuids: Sequence[str]) -> dict[str, bool]:
    """Without the OSDs about which our caps do not let us ask."""
    try:
        (answer,) = view.asker.ask([(ENCRYPTED, {"uuids": list(uuids)})], resume=False)
    except CommandRefused:  # an older agent lacks the command
        return {}
    return typed(answer, dict[str, bool])


def plain_services(state: State, host: Host) -> list[str]:
    """Return the OSD services that could create an unencrypted OSD on the host. Their filters do not
    count, because the new disk is not known yet."""
    return sorted(
        service.name
        for service in state.services
        if service.is_stored and applies_to(service, host) and not service.sets("encrypted")
    )


def plain_replacement(osd: str, is_encrypted: bool | None, services: Sequence[str]) -> Objection:
    what = (
        f"{osd} {'is' if is_encrypted else 'may be'} encrypted, but {named(services)} could replace"
        " it with an unencrypted OSD: make that service unmanaged, or let it encrypt"
    )
    return Objection(NOT_ENCRYPTED, what, [osd])

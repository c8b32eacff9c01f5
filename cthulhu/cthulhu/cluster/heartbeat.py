"""The `ceph/server` event of a minion, typed and checked (docs/dev/agent.md)."""

from __future__ import annotations

import logging
import re
from typing import Annotated, Any, NamedTuple

import msgspec

from calamari_api.resources.server import AgentProblem

from . import replies
from .maps import MonStatus

log = logging.getLogger(__name__)

DEFAULT_PERIOD = 60.0

# Server names must be safe in a URL, as Salt's minion ids are.
_HOST_NAME = re.compile(r"[A-Za-z0-9][A-Za-z0-9._-]{0,254}")

Epoch = Annotated[float, msgspec.Meta(ge=0, le=32503680000)]
"""Epoch seconds up to the year 3000: within the range of datetime, and not NaN."""


class BadHeartbeat(Exception):
    """An agent sent an invalid heartbeat."""


class ServiceKey(NamedTuple):
    """One daemon of one cluster, wherever it runs."""

    fsid: str
    type: str
    id: str


class ServiceReport(msgspec.Struct):
    """One running daemon, from its admin socket. `status` is the mon_status of a mon."""

    type: str
    id: str
    fsid: str | None = None
    status: dict[str, Any] | None = None
    version: str | None = None
    deployed_by: str | None = None


class ServerHeartbeat(msgspec.Struct):
    fqdn: str = ""
    hostname: str = ""
    addresses: Annotated[list[str], msgspec.Meta(max_length=1000)] = []
    boot_time: Epoch | None = None
    ceph_version: str | None = None
    agent_version: str | None = None
    services: dict[str, ServiceReport] | None = None
    """None: the agent could not list them, so the last known ones are kept."""
    problems: list[AgentProblem] = []
    manage: bool = False
    period: Annotated[float, msgspec.Meta(gt=0, le=86400)] = DEFAULT_PERIOD
    sent_at: Epoch = 0.0

    def running(self) -> dict[ServiceKey, ServiceReport]:
        """The daemons whose fsid is known."""
        return {
            ServiceKey(service.fsid, service.type, service.id): service
            for service in (self.services or {}).values()
            if service.fsid
        }


def parse(minion_id: str, payload: Any) -> ServerHeartbeat:
    """Raises BadHeartbeat. The minion id replaces an FQDN that is not safe in a URL."""
    try:
        heartbeat = msgspec.convert(payload, ServerHeartbeat, strict=False)
    except msgspec.ValidationError as error:
        raise BadHeartbeat(str(error)) from error
    if not _HOST_NAME.fullmatch(heartbeat.fqdn):
        heartbeat.fqdn = minion_id
    if not _HOST_NAME.fullmatch(heartbeat.fqdn):
        raise BadHeartbeat(f"neither fqdn nor minion id {minion_id!r} is a host name")
    if not heartbeat.hostname:
        heartbeat.hostname = heartbeat.fqdn.split(".")[0]
    return heartbeat


def parse_mon_status(key: ServiceKey, status: dict[str, Any] | None) -> MonStatus | None:
    """A mon's own mon_status, typed; None if it is missing or invalid."""
    if status is None or key.type != "mon":
        return None
    try:
        return replies.read(status, MonStatus, "mon_status")
    except replies.BadReply as error:
        log.warning("Invalid mon_status of mon.%s (%s): %s", key.id, key.fsid, error)
        return None

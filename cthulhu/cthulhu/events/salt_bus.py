"""Forwards events to Salt's event bus, for reactors written for the original Calamari."""

from __future__ import annotations

import logging
from collections import deque

import gevent

from ..errors import GatewayError, GatewayUnavailable
from ..persistence.events import NewEvent
from ..remote.gateway import Gateway
from .event import Severity

log = logging.getLogger(__name__)

MAX_QUEUED = 1000
TAGS = ("fsid", "fqdn", "service_type", "service_id")


class SaltBus:
    """Sends events in order from its own greenlet, and drops those that cannot be sent."""

    def __init__(self, gateway: Gateway, prefix: str) -> None:
        self._gateway = gateway
        self._prefix = prefix
        self._waiting: deque[tuple[str, NewEvent]] = deque()
        self._sender: gevent.Greenlet[[], None] | None = None

    def send(self, topic: str, event: NewEvent) -> None:
        """`topic` is the end of the tag, such as `ceph/server/added`. Never blocks."""
        if len(self._waiting) >= MAX_QUEUED:
            log.warning("Not sent to Salt's event bus: %s", event.message)
            return
        self._waiting.append((topic, event))
        if self._sender is None or self._sender.dead:
            self._sender = gevent.spawn(self._send_all)

    def _send_all(self) -> None:
        while self._waiting:
            topic, event = self._waiting.popleft()
            tags = {name: getattr(event, name) for name in TAGS}
            data = {
                "message": event.message,
                "severity": Severity(event.severity).name,
                "tags": {name: value for name, value in tags.items() if value is not None},
            }
            try:
                self._gateway.call("fire", tag=self._prefix + topic, data=data)
            except (GatewayUnavailable, GatewayError) as error:
                log.warning("Not sent to Salt's event bus: %s (%s)", event.message, error)

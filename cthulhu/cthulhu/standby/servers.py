"""ManagementServers: lists the Calamari servers, and hands over to the standby if necessary."""

from __future__ import annotations

import logging
import socket
import time
from collections.abc import Callable
from typing import Final

import gevent
from django.db import Error as DatabaseError

from calamari_api.resources.management_server import ManagementServerRow

from .. import __version__
from ..base.clock import iso, now
from ..base.hooks import Hooks
from ..config import Config, Standby
from ..events.eventer import Eventer, Severity
from ..persistence import management_servers as table
from ..persistence.store import Store
from ..remote.gateway import Gateway
from .lease import Lease
from .minion_keys import KeyCopies

log = logging.getLogger(__name__)

CHECK_EVERY: Final = 2.0
WITHOUT_ADDRESS: Final = 10.0
WITHOUT_SALT: Final = 180.0
"""Seconds until it hands over. A salt-master answers nothing while a thousand hosts reconnect, and
handing over would start that again."""
WARN_AFTER: Final = 60.0
"""Seconds for which the standby cannot take over: longer than its restart."""


def has_address(address: str) -> bool:
    """Whether it is an address of this machine. With `ip_nonlocal_bind`, only `connect` tells."""
    family = socket.AF_INET6 if ":" in address else socket.AF_INET
    try:
        with socket.socket(family, socket.SOCK_DGRAM) as probe:
            probe.bind((address, 0))
            probe.connect((address, 9))  # sends nothing
    except OSError:
        return False
    return True


class ManagementServers:
    """Without `[standby]` it only lists this server."""

    def __init__(
        self,
        config: Config,
        store: Store,
        eventer: Eventer,
        gateway: Gateway,
        lease: Lease | None,
        monotonic: Callable[[], float] = time.monotonic,
    ) -> None:
        self._own = config.standby if lease else None
        self._store = store
        self._eventer = eventer
        self._gateway = gateway
        self._lease = lease
        self._monotonic = monotonic
        self._started = now()
        self.addresses: list[str] = []
        """Of all servers, this one included; empty without a standby."""
        self._had_address = False
        self._had_address_at = self._had_salt_at = self._had_standby_at = monotonic()
        self._has_warned = False

    def register(self, hooks: Hooks) -> None:
        own, lease = self._own, self._lease
        if own is None or lease is None:
            return
        self._gateway.may_act = lease.is_held
        KeyCopies(self._store, self._gateway, lease).register(hooks)
        hooks.on_restore.append(self.rows)
        hooks.on_start.append(lambda: gevent.spawn(self._watch_forever, own, lease))

    def rows(self) -> list[ManagementServerRow]:
        if self._own is None:
            since = iso(self._started)
            name, problem = socket.gethostname(), self._gateway.error
            return [
                ManagementServerRow(name, "active", None, __version__, since, iso(now()), problem)
            ]
        rows = self._store.run(table.rows)
        self.addresses = sorted({str(row.address) for row in rows})
        return rows

    def _watch_forever(self, own: Standby, lease: Lease) -> None:
        self._report_takeover(lease)
        while True:
            try:
                self.check(own, lease)
            except DatabaseError as error:
                log.info("The standby was not checked: %s", error)
            gevent.sleep(CHECK_EVERY)

    def _report_takeover(self, lease: Lease) -> None:
        before = lease.previous.record if lease.previous else None
        if before is not None and before.server not in ("", lease.server):
            planned = before.successor == lease.server
            self._eventer.emit(
                Severity.INFO if planned else Severity.WARNING,
                f"Calamari server {lease.server} has taken over from {before.server}"
                + (" (switchover)" if planned else ""),
            )

    def check(self, own: Standby, lease: Lease) -> None:
        """Hand over if the hosts cannot reach this server, and warn if nobody could take over."""
        at, is_here = self._monotonic(), has_address(own.virtual_address)
        problem = self._gateway.error or (
            "" if is_here else f"keepalived has not brought up {own.virtual_address}"
        )
        self._store.run(table.announce, own.name, own.address, problem)
        others = [row for row in self.rows() if row.id != own.name]
        ready = [row.id for row in others if row.can_take_over]

        # Where keepalived runs on neither server, they must not hand over back and forth
        self._had_address |= is_here
        if is_here or not self._had_address:
            self._had_address_at = at
        if self._gateway.error is None:
            self._had_salt_at = at
        if ready and (
            at - self._had_address_at > WITHOUT_ADDRESS or at - self._had_salt_at > WITHOUT_SALT
        ):
            self._eventer.emit(
                Severity.WARNING, f"Calamari server {own.name} hands over: {problem}"
            )
            lease.change(successor=ready[0])

        if ready or not others:
            self._had_standby_at = at
        if ready and self._has_warned:
            self._has_warned = False
            message = f"Standby server {ready[0]} can take over again"
            self._eventer.emit(Severity.RECOVERY, message, matter="standby")
        elif at - self._had_standby_at > WARN_AFTER and not self._has_warned:
            self._has_warned = True
            why = others[0].problem or "no contact"
            message = f"Standby server {others[0].id} cannot take over: {why}"
            self._eventer.emit(Severity.WARNING, message, matter="standby")

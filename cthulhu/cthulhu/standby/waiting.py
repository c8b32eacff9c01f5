"""What cthulhu does on the standby server: it waits for the lease."""

from __future__ import annotations

import logging
import time
from collections.abc import Callable
from contextlib import suppress
from typing import Final

import gevent
from django.db import Error as DatabaseError
from gevent.event import Event

from ..base.active_file import ActiveFile
from ..config import Config, Standby
from ..errors import GatewayError, GatewayUnavailable
from ..metrics.senders import write_senders
from ..persistence import lease as lease_table
from ..persistence import management_servers as table
from ..persistence import servers as hosts_table
from ..remote.gateway import Gateway
from .lease import POLL, Lease
from .readiness import Readiness

log = logging.getLogger(__name__)

KEYS_EVERY: Final = 60.0
"""Seconds between updates of the minion keys, so that a takeover has few to write."""


def wait_until_active(
    config: Config,
    own: Standby,
    lease: Lease,
    stop: Event,
    on_standby: Callable[[], None] = lambda: None,
) -> bool:
    """False after `stop`. It returns with the lease, and with the minion keys that the database
    has: a deleted host must not come back. Raises CalamariError or DatabaseError if writing them
    fails after it took the lease. `on_standby` is called while another server is active."""
    gateway = Gateway(config.gateway_socket, lambda *_: None, lambda: None)
    gateway.start()
    gateway.connected.wait(POLL)
    readiness = Readiness(gateway, ActiveFile(config.run_dir))
    pings = gevent.spawn(readiness.ping_forever)
    store, logged, keys_due, senders_due = lease.store, "", 0.0, 0.0

    def has_older_keys(seen: lease_table.LeaseState) -> bool:
        return seen.record.keys_of not in ("", own.name)

    def write_keys() -> None:
        gateway.call("key_import", keys=store.run(table.load_keys))

    try:
        while not stop.is_set():
            try:
                store.run(table.announce, own.name, own.address, readiness.problem)
                seen = store.run(lease_table.read)
                if (gateway.connected.is_set() or not has_older_keys(seen)) and lease.take(seen):
                    break
                if time.monotonic() >= senders_due:
                    write_senders(config, [own.virtual_address, *store.run(_metric_senders)])
                    senders_due = time.monotonic() + KEYS_EVERY
                if has_older_keys(seen) and time.monotonic() >= keys_due:
                    write_keys()
                    keys_due = time.monotonic() + KEYS_EVERY
                if seen.active not in (None, own.name):
                    on_standby()
                state = f"the active server is {seen.active or 'not known'}"
            except (DatabaseError, GatewayError, GatewayUnavailable) as error:
                state = str(error)
            if state != logged:
                log.info("Waiting as the standby: %s", logged := state)
            stop.wait(POLL)
        else:
            with suppress(DatabaseError, gevent.Timeout), gevent.Timeout(2):
                store.run(table.announce, own.name, own.address, "It has been stopped")
            return False
        if has_older_keys(store.run(lease_table.read)):
            write_keys()
            lease.change(keys_of=own.name)
    finally:
        pings.kill()
        gateway.stop()
    lease.announce()
    return True


def _metric_senders() -> list[str]:
    """List the addresses of the servers and the accepted hosts, which send to both carbons."""
    accepted = {name for name, (status, _) in table.load_keys().items() if status == "accepted"}
    hosts = [it.details for it in hosts_table.load() if it.details.get("minion_id") in accepted]
    servers = [row.address for row in table.rows() if row.address]
    return [*servers, *(address for host in hosts for address in host.get("addresses", ()))]

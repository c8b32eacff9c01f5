"""What cthulhu reports to its watchdog. Waiting for the database or for Salt is no hang."""

from __future__ import annotations

import gc

import gevent
from greenlet import greenlet

from ..base.watchdog import Stack, Watchdog, callers
from ..persistence.store import Store
from ..remote.gateway import Gateway


def report_forever(watchdog: Watchdog, gateway: Gateway, store: Store) -> None:
    watchdog.suspended = _greenlet_stacks
    while True:
        watchdog.progress("event loop")
        if gateway.reads(within=watchdog.period) or store.waiting:
            watchdog.progress("Salt events")
        else:
            # A handler may be waiting for the database: then this call is still queued next time
            store.later(lambda: None)
        gevent.sleep(watchdog.period)


def _greenlet_stacks() -> list[Stack]:
    gc.unfreeze()  # `get_objects` leaves out the greenlets that main has frozen
    found = [each for each in gc.get_objects() if issubclass(type(each), greenlet)]
    gc.freeze()
    return [callers(each.gr_frame) for each in found if each.gr_frame]

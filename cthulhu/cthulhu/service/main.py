"""Start and stop of the cthulhu process."""

from __future__ import annotations

import gc
import logging
import os
import signal
import sys
from functools import partial

import django
import gevent
from django.db import Error as DatabaseError
from gevent import monkey
from gevent.event import Event

from ..base.imports import import_without
from ..base.watchdog import Watchdog
from ..config import Config, ConfigError
from ..errors import CalamariError

log = logging.getLogger(__name__)


def main() -> int:
    """Runs until SIGTERM, SIGINT or a switchover. Returns the exit status: 2 if cthulhu cannot
    start. It exits with 3 when it loses the lease."""
    watchdog = Watchdog()
    watchdog.start(monkey.get_original)
    try:
        config = Config.load()
    except ConfigError as error:
        print(error, file=sys.stderr)
        return 2
    logging.basicConfig(
        level=config.log_level,
        stream=sys.stderr,
        format="%(asctime)s %(levelname)s %(name)s: %(message)s",
    )
    config.log_warnings()
    os.environ.setdefault("DJANGO_SETTINGS_MODULE", "cthulhu.persistence.settings")
    django.setup()
    # cthulhu needs only the agent's table of daemon types. librados would take 3 MB
    import_without("calamari_agent.managing.types", ["rados"])

    # These use the models, so Django must be set up first.
    from ..connections import files as connection_files
    from ..manager import Manager
    from ..metrics.sender import Sender
    from ..resource import discover
    from ..rpc.discovery import DiscoveryError
    from ..rpc_server.server import RpcServer
    from ..standby import process_lock
    from ..standby.lease import Lease
    from ..standby.waiting import wait_until_active
    from .own_metrics import OwnMetrics
    from .watchdog_feed import report_forever

    stop = Event()
    for number in (signal.SIGTERM, signal.SIGINT):
        gevent.signal_handler(number, stop.set)
    try:
        resources = discover(config.resource_path)
        holder = process_lock.lock(config)
        lease = None if config.has_sqlite else Lease(config, holder, stop.set)
        if lease and config.standby is None:
            lease.take_alone()
        elif lease and config.standby:
            # Only the active server's minion has the keys of the connections
            drop_keys = partial(connection_files.remove_all, config)
            if not wait_until_active(config, config.standby, lease, stop, drop_keys):
                return 0
        manager = Manager(config, resources, lease)
        server = RpcServer(config, manager)
        manager.start()
        _freeze()
        server.start()
        health = None
        if config.carbon_line is not None:
            sender = Sender(config.carbon_line)
            health = OwnMetrics(manager, server.times, server.hub_watch.status, sender)
            health.start()
    except (DiscoveryError, OSError, CalamariError, process_lock.DatabaseInUse) as error:
        log.error("cthulhu cannot start: %s", error)
        return 2
    except DatabaseError as error:
        log.error("cthulhu cannot start: %s (calamari-ctl initialize creates the database)", error)
        return 2
    log.info("cthulhu is listening on %s", config.rpc_socket)
    gevent.spawn(report_forever, watchdog, manager.gateway, manager.store)
    stop.wait()
    log.info("cthulhu is stopping")
    server.stop()
    if health is not None:
        health.stop()
    for cluster in manager.clusters():
        cluster.save()
    manager.eventer.flush(5)
    manager.store.close()
    if lease:
        lease.release()
    return 0


def _freeze() -> None:
    """Exclude start-up objects, which are never freed, from garbage collection: scanning them
    blocks all greenlets for 50 ms each time."""
    gc.collect()
    gc.freeze()

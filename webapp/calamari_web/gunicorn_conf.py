"""gunicorn's configuration: `gunicorn -c python:calamari_web.gunicorn_conf calamari_web.wsgi`."""

from __future__ import annotations

from typing import TYPE_CHECKING

from calamari_rest.metrics.web_counters import counters
from calamari_web.configuration import load_config
from cthulhu.base.active_file import ActiveFile

if TYPE_CHECKING:
    from gunicorn.arbiter import Arbiter
    from gunicorn.workers.base import Worker

PRUNING_PERIOD, PRUNING_RETRY = 3600, 60

_config = load_config()

bind = _config.web_bind
workers = _config.web_workers
worker_class = "calamari_web.worker.Worker"
worker_connections = 4000
keepalive = 75
limit_request_line = 8190
timeout = 60
graceful_timeout = 5
control_socket_disable = True
# URLs hold no secrets, but tokens travel in headers: no access log, errors to stderr.
accesslog = None
errorlog = "-"
loglevel = "warning"
forwarded_allow_ips = "127.0.0.1,::1"
proc_name = "calamari-web"


def on_starting(server: Arbiter) -> None:
    for warning in _config.warnings:
        server.log.warning("%s: %s", _config.path, warning)

    counters.share()


def post_fork(server: Arbiter, worker: Worker) -> None:
    counters.take_slot(worker.age)


def post_worker_init(worker: Worker) -> None:
    """Subscribe to cthulhu's stream, and close the browsers' streams when the worker stops. Prune
    the audit trail and the sessions hourly; several workers may do so safely. Check the accounts of
    single sign-on."""
    import ssl

    import gevent
    from django.db import DatabaseError, connections

    from calamari_rest.audit import rotate
    from calamari_rest.sessions import SessionStore
    from calamari_rest.sso import recheck
    from calamari_rest.stream import hub
    from calamari_web.graphite.pool import pool

    def is_active() -> bool:
        return _config.standby is None or ActiveFile(_config.run_dir).is_active()

    if worker.cfg.is_ssl:
        # A browser that distrusts the certificate ends each handshake, which is no fault of ours
        gevent.get_hub().NOT_ERROR += (ssl.SSLError, ConnectionResetError)
    hub().start()
    recheck.start(is_active)

    def end_streams() -> None:
        while worker.alive:
            gevent.sleep(0.5)
        hub().close()

    def prune_tables() -> None:
        while worker.alive:
            pause = PRUNING_PERIOD
            try:
                if is_active():
                    SessionStore.clear_expired()
                    rotate(_config.audit_retention_days, _config.audit_max_rows)
            except DatabaseError as error:
                worker.log.warning("The audit trail and the sessions were not pruned: %s", error)
                pause = PRUNING_RETRY
            connections.close_all()
            gevent.sleep(pause)

    def stop_unused_engines() -> None:
        while worker.alive:
            gevent.sleep(60)
            pool().stop_unused()

    gevent.spawn(end_streams)
    gevent.spawn(stop_unused_engines)
    gevent.spawn(prune_tables)

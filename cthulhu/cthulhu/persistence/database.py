"""Django's DATABASES entry, from `[database] url`."""

from __future__ import annotations

from typing import Any

import dj_database_url

from .yielding_sqlite import YieldingConnection

# A request must be on disk before its 202 is sent: synchronous=FULL. WAL keeps readers unblocked.
_SQLITE_INIT = "PRAGMA journal_mode=WAL; PRAGMA synchronous=FULL;"
# Without them, a query to a server that has vanished waits for a quarter of an hour or more.
_POSTGRESQL_TIMEOUTS = {
    "connect_timeout": 5,
    "keepalives_idle": 5,
    "keepalives_interval": 2,
    "tcp_user_timeout": 15_000,
}


def database_settings(url: str, *, keep_connection: bool = False) -> dict[str, Any]:
    """`url` is `sqlite:///path` or `postgresql://user:password@host:port/name`.

    `keep_connection` is for cthulhu's long-lived database thread. In the web process a connection
    belongs to a short-lived greenlet and would leak.
    """
    settings: dict[str, Any] = dict(dj_database_url.parse(url))
    if settings["ENGINE"] == "django.db.backends.sqlite3":
        settings["OPTIONS"] = {
            "init_command": _SQLITE_INIT,
            "transaction_mode": "IMMEDIATE",
            "timeout": 0,
            "factory": YieldingConnection,
        }
    else:
        settings["OPTIONS"] = _POSTGRESQL_TIMEOUTS | settings.get("OPTIONS", {})
    if keep_connection:
        settings["CONN_MAX_AGE"] = None
        settings["CONN_HEALTH_CHECKS"] = True
    return settings

"""A program that fills, prunes and measures the database of `CALAMARI_CONFIG`, for `old_server`.

It is a process of its own, because Django can be set up for only one server.
"""

from __future__ import annotations

import json
import os
import sys

import django
from django.apps import apps
from django.conf import settings
from django.db import connection

_BYTES = {
    "sqlite": "SELECT sum(pgsize) FROM dbstat WHERE aggregate = TRUE AND name IN"
    " (SELECT name FROM sqlite_master WHERE tbl_name = %s)",
    "postgresql": "SELECT pg_total_relation_size(%s)",
}
LISTED_FROM_ROWS = 100


def fill(clusters: int) -> None:
    """Write the past of this many busy clusters."""
    from . import old_history
    from .old_payloads import Cluster

    old_history.write([Cluster.numbered(number) for number in range(clusters)])


def prune() -> None:
    """Delete what has expired, as cthulhu and a web worker do."""
    from calamari_rest.audit import rotate
    from calamari_rest.sessions import SessionStore
    from cthulhu.manager import Manager
    from cthulhu.resource import discover

    config = settings.CONFIG
    manager = Manager(config, discover(()))
    manager.retention.prune()
    manager.store.close()
    SessionStore.clear_expired()
    rotate(config.audit_retention_days, config.audit_max_rows)


def print_sizes() -> None:
    """Print the rows and megabytes of the larger tables, with their indexes, as JSON."""
    sizes = {}
    with connection.cursor() as cursor:
        if connection.vendor == "postgresql":
            # What autovacuum does within minutes
            cursor.execute("VACUUM ANALYZE")
        for model in apps.get_models():
            if (rows := model._default_manager.count()) >= LISTED_FROM_ROWS:
                cursor.execute(_BYTES[connection.vendor], [model._meta.db_table])
                megabytes = round(cursor.fetchone()[0] / 2**20, 1)
                sizes[model._meta.db_table] = {"rows": rows, "MB": megabytes}
    print(json.dumps(sizes))


if __name__ == "__main__":
    os.environ["DJANGO_SETTINGS_MODULE"] = "calamari_web.settings"
    django.setup()
    fill(int(sys.argv[1]))
    prune()
    print_sizes()

"""A program that fills or measures the database of `CALAMARI_CONFIG`, for `old_server`.

It is a process of its own, because Django can be set up for only one server.
"""

from __future__ import annotations

import json
import os
import sys

import django
import msgspec
from django.apps import apps
from django.db import connection

_BYTES = {
    "sqlite": "SELECT sum(pgsize) FROM dbstat WHERE aggregate = TRUE AND name IN"
    " (SELECT name FROM sqlite_master WHERE tbl_name = %s)",
    "postgresql": "SELECT pg_total_relation_size(%s)",
}
LISTED_FROM_ROWS = 100


def fill(age: str, clusters: str) -> None:
    """Write the past of a `new` or an `old` server for these clusters, which are JSON."""
    from . import old_history
    from .old_payloads import Cluster

    old_history.write(msgspec.json.decode(clusters, type=list[Cluster]), is_old=age == "old")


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
    if sys.argv[1] == "sizes":
        print_sizes()
    else:
        fill(*sys.argv[1:])

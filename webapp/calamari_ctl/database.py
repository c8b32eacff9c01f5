"""`calamari-ctl database move`: from SQLite to PostgreSQL."""

from __future__ import annotations

import argparse
from collections.abc import Iterator
from contextlib import contextmanager
from typing import TYPE_CHECKING, Any
from urllib.parse import quote, urlsplit

from calamari_client.commands.parsers import Parser
from cthulhu.base import installation
from cthulhu.config import Config
from cthulhu.persistence.database import database_settings
from cthulhu.persistence.storable import storable

from . import config_file
from .common import add_command
from .errors import CommandError
from .failures import real_user
from .server import require_stopped
from .users import ask_password

if TYPE_CHECKING:
    from django.db.models import Model

SOURCE = "source"


def use_database(url: str, alias: str = "default") -> None:
    """Connect to another database than the one that calamari.conf had. Raises CommandError."""
    from django.db import Error, connections

    if alias in connections:
        connections[alias].close()
        del connections[alias]
    settings = connections.configure_settings({"default": database_settings(url)})
    connections.settings[alias] = settings["default"]
    try:
        connections[alias].ensure_connection()
    except Error as error:
        raise CommandError(f"The database cannot be opened: {error}") from error


def move(options: argparse.Namespace, config: Config) -> None:
    """One transaction fills PostgreSQL, and only then calamari.conf names it."""
    from django.db import connections, transaction
    from django.db.migrations.executor import MigrationExecutor

    from calamari_rest.audit import audited_command

    if not config.has_sqlite:
        raise CommandError("This server uses PostgreSQL already")
    url = _with_password(options.url)
    require_stopped(config)
    use_database(config.database_url, SOURCE)
    executor = MigrationExecutor(connections[SOURCE])
    if executor.migration_plan(executor.loader.graph.leaf_nodes()):
        raise CommandError("The SQLite database is not up to date: run `calamari-ctl initialize`")
    use_database(url)
    # SQLite's transaction keeps a web process that still runs from writing
    with transaction.atomic(SOURCE):
        with transaction.atomic(), _explained():
            rows = _fill()
        config_file.replace_file(
            config, config_file.with_values(config_file.text_of(config), {"database": {"url": url}})
        )
    with audited_command(real_user(), "database move", options.url):
        old = connections[SOURCE].settings_dict["NAME"]
        print(f"Copied {rows} rows, and set [database] url in {config.path}. {old} is unchanged")
        print(f"Now {installation.how_to('restart', config.path)}")


def _with_password(url: str) -> str:
    parts = urlsplit(url)
    if parts.scheme not in ("postgres", "postgresql") or not parts.path.strip("/"):
        raise CommandError("The URL must be like postgresql://calamari@db.example.com/calamari")
    if parts.password is not None:
        raise CommandError("Leave the password out of the URL: other users can see arguments")
    if not parts.username:  # by the unix socket or a certificate
        return url
    password = quote(ask_password(f"Password of {parts.username} in PostgreSQL: "), safe="")
    user, _, place = parts.netloc.rpartition("@")
    return parts._replace(netloc=f"{user}:{password}@{place}").geturl()


@contextmanager
def _explained() -> Iterator[None]:
    from django.db import Error, connection

    try:
        with connection.wrap_database_errors:
            yield
    except Error as error:
        raise CommandError(f"Nothing was moved. PostgreSQL says: {error}") from error


def _fill() -> int:
    """Create the tables and copy all rows; returns their number."""
    from django.apps import apps
    from django.core.management import call_command
    from django.db import connection, connections

    if tables := connection.introspection.table_names():
        raise CommandError(f"The PostgreSQL database must be empty, but has the table {tables[0]}")
    call_command("migrate", interactive=False, verbosity=0)
    models = [it for it in apps.get_models(include_auto_created=True) if not it._meta.proxy]
    with connections[SOURCE].cursor() as source:
        source.execute("SELECT name, seq FROM sqlite_sequence WHERE seq > 0")
        last_ids = dict(source.fetchall())
    with connection.cursor() as cursor:
        for model in models:  # migrations have added rows of their own
            cursor.execute(f'DELETE FROM "{model._meta.db_table}"')
        rows = sum(_copy(cursor, model) for model in models)
        for model in models:
            # Not the highest id that exists: notification targets remember those of pruned events
            if (table := model._meta.db_table) in last_ids:
                arguments = [table, model._meta.pk.column, last_ids[table]]
                cursor.execute("SELECT setval(pg_get_serial_sequence(%s, %s), %s)", arguments)
    connection.check_constraints()
    return rows


def _copy(cursor: Any, model: type[Model]) -> int:
    from django.db import connection

    fields = model._meta.local_concrete_fields
    rows = model._base_manager.using(SOURCE).values_list(*(field.attname for field in fields))
    columns = ", ".join(f'"{field.column}"' for field in fields)
    count = 0
    with cursor.copy(f'COPY "{model._meta.db_table}" ({columns}) FROM STDIN') as copy:
        for row in rows.iterator(chunk_size=100):
            pairs = zip(fields, row, strict=True)
            copy.write_row(
                [it.get_db_prep_save(storable(value), connection) for it, value in pairs]
            )
            count += 1
    return count


def add_commands(parser: Parser) -> None:
    inner = parser.add_command("database", "Calamari's database")
    text = "Move from SQLite to an empty PostgreSQL database"
    made = add_command(inner, "move", move, text, False)  # it is audited in the new database
    made.add_argument("url", help="Such as postgresql://USER@HOST/NAME. The password is asked for")

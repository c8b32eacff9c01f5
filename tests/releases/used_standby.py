"""What a release keeps only in PostgreSQL: its tables there, and the rows of a standby."""

from __future__ import annotations

import shutil
import subprocess
from collections.abc import Iterator
from contextlib import ExitStack, contextmanager
from pathlib import Path

from calamari_demo import ports
from tests.fixtures.private_postgres import PrivatePostgres

from . import database_text
from .opened_server import OpenedServer
from .used_server import PASSWORD, UsedServer, wait

TABLES = ("cthulhu_lease", "cthulhu_management_server", "cthulhu_minion_key")


def standby_settings(name: str, address: str) -> str:
    return f"[standby]\nname = {name}\naddress = {address}\nvirtual_address = 127.0.0.1\n"


def keep_postgresql(used: UsedServer, target: Path) -> None:
    """`one` is active, and copies the minion keys of the demo's Salt; `two` waits for its lease."""
    with _postgresql() as (postgres, port), ExitStack() as stack:
        one, two = (
            OpenedServer(used.directory.parent / name, port + offset, used.python)
            for name, offset in (("one", 0), ("two", 10))
        )
        for server, address in ((one, "127.0.0.11"), (two, "127.0.0.12")):
            (server.directory / "state").mkdir(parents=True)
            shutil.copy(target / "calamari.conf", server.directory)
            server.settle(postgres.url, standby_settings(server.directory.name, address))
        one.ctl("initialize", "--admin-username", "admin", "--admin-password", PASSWORD)
        argv = ["pg_dump", "--schema-only", "--no-owner", "--no-privileges", postgres.url]
        said = subprocess.run(argv, check=True, capture_output=True, text=True).stdout
        (target / "tables.postgresql.sql").write_text(database_text.tables_of_postgresql(said))

        socket = "run/salt-gateway.sock"
        (one.directory / socket).symlink_to(used.directory / socket)
        stack.enter_context(one.started("cthulhu"))
        wait("the keys are copied", lambda: postgres.query("SELECT keys_of FROM cthulhu_lease"))
        stack.enter_context(two.started("cthulhu"))
        servers = "SELECT count(*) FROM cthulhu_management_server"
        wait("the standby is known", lambda: postgres.query(servers) == "2")
        database_text.append_from_postgresql(postgres.url, TABLES, target)


@contextmanager
def _postgresql() -> Iterator[tuple[PrivatePostgres, int]]:
    """With the first of some free ports."""
    band = ports.claim_band(600)
    postgres = PrivatePostgres(band.start)
    try:
        postgres.start()
        postgres.create_database()
        yield postgres, band.start + 1
    finally:
        postgres.destroy()
        band.release()

"""`calamari-ctl database move` changes nothing unless it can move everything.

tests/releases moves the data of each release.
"""

from __future__ import annotations

import sqlite3
import stat

import pytest

from calamari_demo.server import CalamariServer
from tests.fixtures.ceph import WEB_OFFSET
from tests.fixtures.private_postgres import PrivatePostgres

pytestmark = [pytest.mark.slow, pytest.mark.blocking]

TABLES = "SELECT count(*) FROM pg_tables WHERE schemaname = 'public'"
EVENT = "INSERT INTO cthulhu_event (\"when\", severity, message, fsid) VALUES ('2026-01-01', 5, '', '{}')"


def test_each_refusal_names_its_cause_and_then_the_move_works(new_path, port_band, monkeypatch):
    directory = new_path("move")
    server = CalamariServer(directory, port_band, directory / "no-salt")
    server.configure()
    server.initialize()
    server.config.write_text(f"# mine\n{server.config.read_text()}")
    before = server.config.read_text()
    postgres = PrivatePostgres(port_band + WEB_OFFSET + 30)
    url = postgres.url.replace(f":{postgres.password}", "")

    def refusal(url=url):
        done = server.ctl("database", "move", url, check=False)
        assert (done.returncode, server.config.read_text()) == (1, before)
        return done.stderr

    def in_sqlite(sql):
        with sqlite3.connect(directory / "state/calamari.db") as connection:
            connection.execute(sql)

    try:
        postgres.start()
        postgres.create_database()
        assert "must be like postgresql://" in refusal("mysql://db/calamari")
        assert "Leave the password out" in refusal(postgres.url)
        monkeypatch.setenv("CALAMARI_PASSWORD", "wrong")
        assert "password authentication failed" in refusal()
        postgres.query("ALTER ROLE calamari PASSWORD 'p@ss/ #%word'")
        postgres.password = "p@ss/ #%word"
        monkeypatch.setenv("CALAMARI_PASSWORD", postgres.password)

        server.restart("cthulhu")
        assert "Calamari runs here" in refusal()
        server.stop()

        postgres.query("CREATE TABLE theirs (id int)")
        assert "must be empty, but has the table theirs" in refusal()
        postgres.query("DROP TABLE theirs")

        in_sqlite(EVENT.format("too long for its column " * 2))
        assert "cthulhu_event" in refusal()
        assert postgres.query(TABLES) == "0"

        in_sqlite("DELETE FROM cthulhu_event")
        assert "Copied" in server.ctl("database", "move", url).stdout
        assert server.config.read_text().startswith("# mine\n")
        assert stat.S_IMODE(server.config.stat().st_mode) == 0o600
        assert postgres.query("SELECT username FROM auth_user") == "admin"
        next_id = postgres.query(f"{EVENT.format('')} RETURNING id").split()[0]
        assert int(next_id) > 1, "the ids of deleted events are not used again"
        assert "uses PostgreSQL already" in server.ctl("database", "move", url, check=False).stderr
    finally:
        server.stop()
        postgres.destroy()

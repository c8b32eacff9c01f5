"""`calamari-ctl initialize`, which every way of upgrading runs, first backs up what it will migrate."""

from __future__ import annotations

import os
import sqlite3
import subprocess
import sys
import zipfile
from contextlib import closing
from pathlib import Path

import pytest

from tests.fixtures.private_postgres import PrivatePostgres

from .test_restore_target import Installation

pytestmark = [pytest.mark.slow, pytest.mark.blocking, pytest.mark.timeout(600)]

UPGRADE = "initialize", "--no-admin"
MIGRATIONS = "SELECT count(*) FROM django_migrations"
OLD = """
from django.contrib.auth.models import User
from django.core.management import call_command
call_command("migrate", "auth", verbosity=0)
call_command("migrate", "cthulhu", "0017", verbosity=0)
User.objects.create_user("ada")
"""


def of_an_older_release(directory: Path, url: str = "") -> Installation:
    """Its database lacks the last migrations, and has the user `ada`."""
    made = Installation(directory, url)
    made.database.parent.mkdir()
    environment = os.environ | {"CALAMARI_CONFIG": str(made.config)}
    subprocess.run(
        [sys.executable, "-m", "calamari_web", "shell", "-c", OLD], env=environment, check=True
    )
    return made


def migrations_in(database: Path | str) -> int:
    with closing(sqlite3.connect(database)) as connection:
        return int(connection.execute(MIGRATIONS).fetchone()[0])


def test_a_new_server_writes_no_backup(tmp_path: Path) -> None:
    Installation(tmp_path).does("initialize", "--no-admin")
    assert not (tmp_path / "state/before-upgrade").exists()


def test_an_upgrade_backs_up_the_old_tables_or_changes_nothing(tmp_path: Path) -> None:
    server = of_an_older_release(tmp_path / "server")
    directory, before = server.directory / "state/before-upgrade", migrations_in(server.database)

    directory.write_text("in the way")
    assert "was not upgraded" in server.refuses(*UPGRADE)
    assert migrations_in(server.database) == before

    directory.unlink()
    (directory / "tmpkilled").mkdir(parents=True)
    for number in (1, 2, 3):
        (directory / f"schema-{number}.backup").touch()
        os.utime(directory / f"schema-{number}.backup", (number, number))
    done, backup = server.ctl(*UPGRADE), directory / f"schema-{before}.backup"
    assert (done.returncode, str(backup) in done.stderr) == (0, True)
    assert {it.name for it in directory.iterdir()} == {
        f"schema-{number}.backup" for number in (2, 3, before)
    }
    assert backup.stat().st_mode & 0o777 == 0o600
    with zipfile.ZipFile(backup) as archive:
        copy = archive.extract("database.sqlite", tmp_path)
    assert migrations_in(copy) == before < migrations_in(server.database)

    assert "Backing up" not in server.ctl(*UPGRADE).stderr  # nothing is pending
    server.does("add_user", "bob", "--email", "bob@example.com")
    server.does("restore", backup, "--yes-i-am-sure")
    assert (server.has_user("ada"), server.has_user("bob")) == (True, False)


def test_postgresql_is_dumped_and_without_pg_dump_it_is_upgraded_only_on_request(
    tmp_path: Path, port_band: int, monkeypatch: pytest.MonkeyPatch
) -> None:
    postgres = PrivatePostgres(port_band + 590)
    try:
        postgres.start()
        postgres.create_database()
        server = of_an_older_release(tmp_path / "server", postgres.url)
        before = postgres.query(MIGRATIONS)
        with monkeypatch.context() as patch:
            patch.setenv("PATH", str(tmp_path))
            assert "pg_dump is missing" in server.refuses(*UPGRADE)
        assert postgres.query(MIGRATIONS) == before

        server.does(*UPGRADE)
        assert postgres.query(MIGRATIONS) != before
        backup = server.directory / f"state/before-upgrade/schema-{before}.backup"
        postgres.query("DROP DATABASE calamari", database="postgres")
        postgres.create_database()
        with zipfile.ZipFile(backup) as archive:
            dump = archive.extract("database.postgresql", tmp_path)
        subprocess.run(["pg_restore", f"--dbname={postgres.url}", dump], check=True)
        assert postgres.query(MIGRATIONS) == before

        with monkeypatch.context() as patch:
            patch.setenv("PATH", str(tmp_path))
            server.does(*UPGRADE, "--no-backup")
        assert postgres.query(MIGRATIONS) != before
        assert postgres.query("SELECT username FROM auth_user") == "ada"
    finally:
        postgres.destroy()

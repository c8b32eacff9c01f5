"""`calamari-ctl backup` and `restore`: database, keys and settings in one private file."""

from __future__ import annotations

import argparse
import os
import shutil
import sqlite3
import subprocess
import sys
import tempfile
import zipfile
import zlib
from contextlib import closing
from pathlib import Path

from calamari_client.commands.parsers import Parser
from cthulhu.config import Config
from cthulhu.persistence.database import database_settings

from .common import SURE, add_command
from .database import use_database
from .errors import CommandError
from .server import cthulhu_runs, hand_over, require_no_other_server, wait_for_stopping_services

MARK = b"Calamari backup 1"


def backup(options: argparse.Namespace, config: Config) -> None:
    """While Calamari runs: the database is as it was at one moment."""
    target = Path(options.file)
    try:
        with tempfile.TemporaryDirectory(dir=target.parent) as scratch:
            dump = Path(scratch, _database(config))
            _copy_database(config, dump, out=True)
            write_archive(target, MARK, {dump.name: dump, **_settings(config), **key_files(config)})
    except OSError as error:
        raise CommandError(f"No backup was written to {target}: {error}") from error
    print(f"Wrote {target}. It holds salt-master's private key: keep it secret")


def write_archive(target: Path, mark: bytes, places: dict[str, Path]) -> None:
    """Files and directories by name, in a private file. Raises CommandError."""
    try:
        with tempfile.TemporaryDirectory(dir=target.parent) as scratch:
            made = Path(scratch, "archive")
            with zipfile.ZipFile(
                made, "w", zipfile.ZIP_DEFLATED, strict_timestamps=False
            ) as zipped:
                zipped.comment = mark
                for name, place in places.items():
                    for path in (place, *place.rglob("*")):
                        if path.is_file():
                            zipped.write(path, name / path.relative_to(place))
            made.chmod(0o600)
            made.replace(target)
    except OSError as error:
        raise CommandError(f"Nothing was written to {target}: {error}") from error


def restore(options: argparse.Namespace, config: Config) -> None:
    """The whole file is read before anything is replaced."""
    from django.db import connection

    wait_for_stopping_services()
    if cthulhu_runs(config):
        raise CommandError("Calamari runs: `systemctl stop calamari.target` comes first")
    with tempfile.TemporaryDirectory(dir=config.state_dir) as directory:
        scratch = Path(directory)
        unpack(options.file, scratch, MARK, "backup")
        if not options.yes_i_am_sure:
            raise CommandError("This replaces the server's database and keys. Add --yes-i-am-sure")
        then = config if options.keep_settings else Config.load(scratch / "calamari.conf")
        dump = scratch / _database(then)
        if not dump.exists():
            raise CommandError(
                "The backup is of another kind of database than [database] url names"
            )
        if not then.has_sqlite:
            use_database(then.database_url)
            require_no_other_server(then)
        connection.close()
        then.state_dir.mkdir(parents=True, exist_ok=True)
        _copy_database(then, dump, out=False)
        if not options.keep_settings:
            shutil.copyfile(scratch / "calamari.conf", config.path)
            then = Config.load(config.path)
            put_back(scratch, _settings(then))
        put_back_keys(scratch, key_files(then))
    hand_over(then)
    print("Restored. Now run `calamari-ctl initialize` and `systemctl start calamari.target`")


def _settings(config: Config) -> dict[str, Path]:
    return {
        "calamari.conf": config.path,
        "carbon": config.carbon_config,
        "master": config.salt_config,
        "master.d": config.salt_config.with_name("master.d"),
    }


def key_files(config: Config) -> dict[str, Path]:
    pki = _run([sys.executable, "-m", "salt_gateway.pki_dir", str(config.salt_config)], {})
    return {
        "secret.key": config.secret_key_path,
        "mgr.pem": config.state_dir / "mgr.pem",
        "salt-keys": Path(pki.splitlines()[-1]),
    }


def unpack(file: str, scratch: Path, mark: bytes, command: str) -> None:
    try:
        with zipfile.ZipFile(file) as archive:
            if archive.comment != mark:
                raise CommandError(f"{file} was not written by `calamari-ctl {command}`")
            for member in archive.infolist():
                os.chmod(archive.extract(member, scratch), member.external_attr >> 16 & 0o777)
    except (OSError, zipfile.BadZipFile, zlib.error) as error:
        raise CommandError(f"{file} is not a complete backup: {error}") from error


def put_back_keys(scratch: Path, keys: dict[str, Path]) -> None:
    shutil.rmtree(keys["salt-keys"], ignore_errors=True)  # no host is admitted that was not
    put_back(scratch, keys)


def put_back(scratch: Path, places: dict[str, Path]) -> None:
    for name, place in places.items():
        for path in (scratch / name, *(scratch / name).rglob("*")):
            if path.is_file():
                target = place / path.relative_to(scratch / name)
                target.parent.mkdir(parents=True, exist_ok=True)
                target.touch(0o600)
                shutil.copy(path, target)


def _database(config: Config) -> str:
    return "database.sqlite" if config.has_sqlite else "database.postgresql"


def _copy_database(config: Config, dump: Path, out: bool) -> None:
    settings = database_settings(config.database_url)
    if dump.suffix == ".sqlite":
        source, target = (settings["NAME"], dump) if out else (dump, settings["NAME"])
        with closing(sqlite3.connect(source)) as old, closing(sqlite3.connect(target)) as new:
            os.chmod(target, 0o640)
            old.backup(new)
        return
    # In the environment: arguments can be read by everybody
    login = {
        f"PG{name}": str(settings[name])
        for name in ("HOST", "PORT", "USER", "PASSWORD")
        if settings[name]
    }
    login |= {f"PG{name.upper()}": str(value) for name, value in settings["OPTIONS"].items()}
    common = ["--no-password", "--no-owner", "--no-privileges", f"--dbname={settings['NAME']}"]
    if out:
        _run(["pg_dump", *common, "--format=custom", f"--file={dump}"], login)
    else:
        _run(
            ["pg_restore", *common, "--clean", "--if-exists", "--single-transaction", str(dump)],
            login,
        )


def _run(words: list[str], more: dict[str, str]) -> str:
    try:
        done = subprocess.run(
            words, env=os.environ | more, capture_output=True, text=True, check=False
        )
    except FileNotFoundError:
        raise CommandError(f"{words[0]} is missing: apt-get install postgresql-client") from None
    if done.returncode:
        raise CommandError(f"{words[0]} failed: {done.stderr.strip()[-500:]}")
    return done.stdout


def add_commands(parser: Parser) -> None:
    text = "Back up the database, minion keys, secrets and settings"
    add_command(parser, "backup", backup, text).add_argument("file", help="The file to write")
    made = add_command(parser, "restore", restore, "Restore a backup", audited=False)
    made.add_argument("file", help="The backup")
    made.add_argument("--keep-settings", action="store_true", help="Restore only database and keys")
    made.add_argument("--yes-i-am-sure", **SURE)

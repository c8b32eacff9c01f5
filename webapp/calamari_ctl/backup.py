"""`calamari-ctl backup`: database, keys and settings in one private file, and how it is read."""

from __future__ import annotations

import argparse
import errno
import os
import shutil
import sqlite3
import subprocess
import sys
import tempfile
import zipfile
import zlib
from contextlib import closing, suppress
from pathlib import Path

from calamari_agent.protocol.distributions import install_command
from calamari_client.commands.parsers import Parser
from cthulhu.config import Config
from cthulhu.persistence.database import database_settings

from .common import add_command
from .errors import CommandError

MARK = b"Calamari backup 1"


def backup(options: argparse.Namespace, config: Config) -> None:
    target = Path(options.file)
    write_backup(config, target)
    print(f"Wrote {target}. It holds salt-master's private key: keep it secret")


def write_backup(config: Config, target: Path) -> None:
    """Write the database as it is at one moment, even while Calamari runs. Raises CommandError."""
    try:
        with tempfile.TemporaryDirectory(dir=target.parent) as scratch:
            dump = Path(scratch, dump_name(config))
            copy_database(config, dump, out=True)
            write_archive(
                target, MARK, {dump.name: dump, **settings_files(config), **key_files(config)}
            )
    except (OSError, sqlite3.DatabaseError) as error:
        raise CommandError(f"No backup was written to {target}: {error}") from error


def write_archive(target: Path, mark: bytes, places: dict[str, Path]) -> None:
    """Files and directories by name, in a private file. Raises CommandError."""
    try:
        _require_replaceable(target, mark)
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
            _sync(made)
            made.replace(target)
            _sync(target.parent)
    except OSError as error:
        raise CommandError(f"Nothing was written to {target}: {error}") from error


def _sync(path: Path) -> None:
    descriptor = os.open(path, os.O_RDONLY)
    try:
        os.fsync(descriptor)
    finally:
        os.close(descriptor)


def _require_replaceable(target: Path, mark: bytes) -> None:
    """Only an earlier file of the same command is replaced, or an empty one as of `mktemp`."""
    if not target.exists() or (target.is_file() and not target.stat().st_size):
        return
    if target.is_file():
        with suppress(zipfile.BadZipFile), zipfile.ZipFile(target) as archive:
            if archive.comment == mark:
                print(f"Replacing the earlier {target}")
                return
    raise CommandError(
        f"{target} exists, and was not written by this command: remove it, or choose another name"
    )


def settings_files(config: Config) -> dict[str, Path]:
    """List the settings by their names in a backup, except those that each start generates."""
    files = {
        "calamari.conf": config.path,
        "carbon": config.carbon_config,
        "master": config.salt_config,
        "master.d": config.salt_config.with_name("master.d"),
    }
    if config.carbon_config.is_relative_to(config.run_dir):
        del files["carbon"]
    return files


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
        if isinstance(error, OSError) and error.errno in (errno.ENOSPC, errno.EDQUOT):
            raise CommandError(
                f"{scratch.parent} has no room to unpack {file} ({error.strerror}). Nothing was "
                "changed: free some space there, and try again"
            ) from error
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


def dump_name(config: Config) -> str:
    return "database.sqlite" if config.has_sqlite else "database.postgresql"


def copy_database(config: Config, dump: Path, out: bool) -> None:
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
        advice = install_command("postgresql-client")
        raise CommandError(f"{words[0]} is missing: {advice}") from None
    if done.returncode:
        raise CommandError(f"{words[0]} failed: {done.stderr.strip()[-500:]}")
    return done.stdout


def add_commands(parser: Parser) -> None:
    text = "Back up the database, minion keys, secrets and settings"
    add_command(parser, "backup", backup, text).add_argument("file", help="The file to write")

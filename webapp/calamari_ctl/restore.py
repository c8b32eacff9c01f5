"""`calamari-ctl restore`: it checks and names all that it will replace, and only then writes."""

from __future__ import annotations

import argparse
import shutil
import tempfile
from contextlib import suppress
from dataclasses import dataclass, replace
from pathlib import Path

from calamari_agent.protocol.connections import is_servers_minion
from calamari_client.commands.parsers import Parser
from cthulhu.base import installation
from cthulhu.config import Config
from cthulhu.persistence.database import database_settings

from . import backup, stored_work
from .common import SURE, add_command
from .database import use_database
from .errors import CommandError
from .server import (
    cthulhu_runs,
    database_name,
    hand_over,
    require_no_other_server,
    require_stopped,
    wait_for_stopping_services,
)

LABELS = {
    "calamari.conf": "Calamari's settings",
    "carbon": "carbon's settings",
    "master": "salt-master's settings",
    "master.d": "salt-master's settings",
    "secret.key": "the secret key",
    "mgr.pem": "the key for mgr modules",
    "salt-keys": "Salt's keys",
}
"""By the name in the backup."""


@dataclass(frozen=True)
class Installation:
    """Where a server with these settings keeps what a backup holds."""

    config: Config
    settings: dict[str, Path]
    keys: dict[str, Path]

    @classmethod
    def of(cls, config: Config, master: Path | None = None) -> Installation:
        """`master` stands for salt-master's settings while they are not in place yet."""
        keys = backup.key_files(replace(config, salt_config=master or config.salt_config))
        return cls(config, backup.settings_files(config), keys)

    @property
    def files(self) -> dict[str, Path]:
        return {name: path.resolve() for name, path in (self.settings | self.keys).items()}


def restore(options: argparse.Namespace, config: Config) -> None:
    """The whole file is read before anything is replaced."""
    from django.db import connection

    wait_for_stopping_services()
    if cthulhu_runs(config):
        raise CommandError(f"Calamari runs: first {installation.how_to('stop', config.path)}")
    with tempfile.TemporaryDirectory(dir=config.state_dir) as directory:
        scratch = Path(directory)
        backup.unpack(options.file, scratch, backup.MARK, "backup")
        saved = Config.load(config.path, text_from=scratch / "calamari.conf")
        present, origin = (
            Installation.of(config),
            Installation.of(saved, _master_of(saved, scratch)),
        )
        target = replace(present, settings={}) if options.keep_settings else origin
        dump = scratch / backup.dump_name(target.config)
        if not dump.exists():
            raise CommandError(
                "The backup is of another kind of database than [database] url names"
            )
        if not target.config.has_sqlite:
            use_database(target.config.database_url)
            require_no_other_server(target.config)
        if options.keep_settings:
            _require_apart(target, origin)
        else:
            _require_own_or_unused(target, present)
        _announce(target)
        replaced = (
            _work_in(config)
            if database_name(target.config) == database_name(config)
            else stored_work.Unfinished()
        )
        if not options.yes_i_am_sure:
            raise CommandError("This replaces the server's database and keys. Add --yes-i-am-sure")
        if cthulhu_runs(target.config):
            raise CommandError(f"Calamari runs at {target.config.rpc_socket}: stop it first")
        require_stopped(target.config)
        connection.close()
        _write(target, scratch, dump)
    try:
        stored_work.pause_after_restore(config, replaced)
    finally:
        hand_over(target.config)
    if installation.is_served(config.path):
        print(f"Restored. Now {installation.how_to('start', config.path)}")
    else:
        print("Restored. Now run `calamari-ctl initialize` and `systemctl start calamari.target`")


def _master_of(saved: Config, scratch: Path) -> Path:
    """salt-master's settings as they will be: those of the backup, among the files that stay in its
    directory. Any of these may set pki_dir."""
    place, view = saved.salt_config.absolute().parent, scratch / "salt-settings"
    (view / "master.d").mkdir(parents=True)
    for directory, pattern in (
        (scratch, "master"),
        (scratch, "master.d/*"),
        (place, "*"),
        (place, "master.d/*"),
    ):
        for path in directory.glob(pattern):
            with suppress(FileExistsError):
                (view / path.relative_to(directory)).symlink_to(path.absolute())
    return view / "master"


def _require_own_or_unused(target: Installation, present: Installation) -> None:
    """What exists, and is not named by the present settings, belongs to another installation."""
    own = set(present.files.values())
    others = [str(path) for path in target.files.values() if path not in own and _is_used(path)]
    database = database_name(target.config)
    if database != database_name(present.config) and _has_database(target.config):
        others.insert(0, database)
    if others:
        raise CommandError(
            f"Nothing was restored. The settings in the backup lead to {', '.join(others)}, which "
            f"{present.config.path} does not name. To restore into the places that it does name, "
            "add --keep-settings. To replace the other installation, set CALAMARI_CONFIG to its "
            "settings"
        )


def _require_apart(target: Installation, origin: Installation) -> None:
    """Settings for a rehearsal share files with the real server through any path they leave out."""
    if database_name(target.config) == database_name(origin.config):
        return
    shared = [
        str(path)
        for path in target.files.values()
        if path in origin.files.values() and _is_used(path)
    ]
    if shared and _has_local_state(origin.config, target.config):
        raise CommandError(
            f"Nothing was restored. The server that wrote the backup is installed here too, and "
            f"also uses {', '.join(shared)}. Name other places in {target.config.path}, and "
            "another pki_dir in the file that its salt_config names"
        )


def _has_local_state(other: Config, own: Config) -> bool:
    """Whether `other` is an installation of its own on this machine, running or not."""
    is_elsewhere = other.state_dir.resolve() != own.state_dir.resolve()
    return cthulhu_runs(other) or (is_elsewhere and _is_used(other.state_dir))


def _is_used(path: Path) -> bool:
    return any(path.iterdir()) if path.is_dir() else path.exists()


def _has_database(config: Config) -> bool:
    """PostgreSQL must be connected already."""
    from django.db import connection

    if config.has_sqlite:
        return Path(database_settings(config.database_url)["NAME"]).exists()
    return bool(connection.introspection.table_names())


def _announce(target: Installation) -> None:
    print("The restore replaces:")
    print(f"  {database_name(target.config)}")
    for name, path in target.files.items():
        print(f"  {LABELS[name]} {path}", flush=True)


def _work_in(config: Config) -> stored_work.Unfinished:
    """Read and name the work that the present database has."""
    try:
        found = stored_work.unfinished(config)
    except Exception:  # a restore must replace a database that is empty, or damaged in any way
        return stored_work.Unfinished()
    for lines in found.lines.values():
        for line in lines.values():
            print(f"  the record of {line}")
    return found


def _write(target: Installation, scratch: Path, dump: Path) -> None:
    config = target.config
    config.state_dir.mkdir(parents=True, exist_ok=True)
    backup.copy_database(config, dump, out=False)
    if target.settings:
        # Only its content: the file keeps its owner and mode
        shutil.copyfile(scratch / "calamari.conf", config.path)
        backup.put_back(scratch, target.settings)
        # A file outside salt-master's directory, included by a relative path, may set pki_dir
        if (keys := backup.key_files(config)) != target.keys:
            raise CommandError(
                f"The database and the settings are restored, but no keys: salt-master now has its "
                f"keys in {keys['salt-keys']}. To replace those, run this again with --keep-settings"
            )
    backup.put_back_keys(scratch, target.keys)
    # The minion of the server that made the backup must get no jobs. cthulhu accepts its own again.
    for key in target.keys["salt-keys"].glob("minions/*"):
        if is_servers_minion(key.name):
            key.unlink()


def add_commands(parser: Parser) -> None:
    made = add_command(parser, "restore", restore, "Restore a backup", audited=False)
    made.add_argument("file", help="The backup")
    made.add_argument("--keep-settings", action="store_true", help="Restore only database and keys")
    made.add_argument("--yes-i-am-sure", **SURE)

"""Upgrades the database's tables, after a backup with which the previous release can be restored."""

from __future__ import annotations

import shutil
import sys
from pathlib import Path

from cthulhu.config import Config

from .backup import write_backup
from .errors import CommandError

DIRECTORY = "before-upgrade"
KEPT_BACKUPS = 3


def migrate(config: Config, backs_up: bool = True) -> None:
    """Apply the pending migrations. Raises CommandError, with nothing changed, if the backup fails."""
    from django.core.management import call_command
    from django.db import connection
    from django.db.migrations.executor import MigrationExecutor

    executor = MigrationExecutor(connection)
    pending = executor.migration_plan(executor.loader.graph.leaf_nodes())
    if backs_up and pending and connection.introspection.table_names():
        # Named by the state of the tables. An upgrade that fails halfway at every start then keeps
        # replacing one file, and never pushes out the backup from before its first attempt.
        name = f"schema-{len(executor.loader.applied_migrations)}.backup"
        _back_up(config, config.state_dir / DIRECTORY / name)
    call_command("migrate", interactive=False, verbosity=0)


def _back_up(config: Config, target: Path) -> None:
    # `calamari serve` shows only stderr, and a large database takes a while
    print(f"Backing up to {target} before the database is upgraded", file=sys.stderr, flush=True)
    try:
        target.parent.mkdir(0o700, exist_ok=True)
        for scratch in target.parent.glob("tmp*"):  # of a backup that was killed
            shutil.rmtree(scratch, ignore_errors=True)
        write_backup(config, target)
    except (CommandError, OSError) as error:
        raise CommandError(
            f"The database was not upgraded, because it could not be backed up first. {error}\n"
            "Correct that, and try again. If you have a backup of your own, run "
            "`calamari-ctl initialize --no-backup` instead"
        ) from error
    others = {*target.parent.glob("schema-*.backup")} - {target}
    for old in sorted(others, key=lambda it: -it.stat().st_mtime)[KEPT_BACKUPS - 1 :]:
        old.unlink()

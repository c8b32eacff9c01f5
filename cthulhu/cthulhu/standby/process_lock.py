"""The file lock that keeps a second cthulhu on this machine out."""

from __future__ import annotations

import fcntl
import os
import socket
from pathlib import Path

from ..config import Config
from ..persistence.database import database_settings


class DatabaseInUse(Exception):
    """Another cthulhu uses the database."""


def lock(config: Config) -> str:
    """Lock until this process ends. Raises DatabaseInUse, OSError.

    Returns a name that only the holders of this lock share: whoever has it knows that the previous
    process of that name has ended. SQLite is on one machine, so it needs no lease besides.
    """
    path = config.run_dir / "cthulhu.lock"
    if config.has_sqlite:
        path = Path(f"{Path(database_settings(config.database_url)['NAME']).resolve()}.lock")
    path.parent.mkdir(parents=True, exist_ok=True)
    descriptor = os.open(path, os.O_RDONLY | os.O_CREAT | os.O_NOFOLLOW, 0o640)
    if os.geteuid() == 0 and config.user_id is not None:  # calamari-ctl has created it
        os.fchown(descriptor, config.user_id, -1)
    try:
        fcntl.flock(descriptor, fcntl.LOCK_EX | fcntl.LOCK_NB)
    except BlockingIOError:
        os.close(descriptor)
        raise DatabaseInUse(f"another cthulhu uses this database, and has locked {path}") from None
    boot, file = Path("/proc/sys/kernel/random/boot_id").read_text().strip(), os.fstat(descriptor)
    return f"{socket.gethostname()} {boot} {file.st_dev}:{file.st_ino}"

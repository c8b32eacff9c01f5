"""What calamari-ctl keeps of an error in the program itself, and what nobody may see of a command line."""

from __future__ import annotations

import getpass
import json
import os
import traceback
from collections.abc import Sequence
from datetime import UTC, datetime
from pathlib import Path

from calamari_agent.protocol.secret_rule import hidden_words
from cthulhu import __version__
from cthulhu.config import Config

KEPT_REPORTS = 100


def real_user() -> str:
    """The calling user, also behind sudo."""
    return os.environ.get("SUDO_USER") or getpass.getuser()


def hidden(arguments: Sequence[str]) -> list[str]:
    """The command line without secrets."""
    # The rule knows `option set` by Ceph's name for it
    shown = hidden_words(["config" if word == "option" else word for word in arguments])
    return [word if it == "config" else it for word, it in zip(arguments, shown, strict=True)]


def write_failure(config: Config | None, arguments: Sequence[str]) -> str:
    """Keep what is needed to look into a failure, for its owner only; says where, or what failed.

    Not in /tmp, where everybody could read or replace it.
    """
    directory = (config.state_dir if config else Path("/var/lib/calamari")) / "failures"
    now = datetime.now(UTC)
    path = directory / f"{now:%Y%m%dT%H%M%S}-{os.getpid()}.json"
    report = {
        "when": now.isoformat(),
        "version": __version__,
        "argv": ["calamari-ctl", *hidden(arguments)],
        "user": real_user(),
        "configuration": str(config.path) if config else None,
        "backtrace": traceback.format_exc(),
    }
    try:
        directory.mkdir(mode=0o700, parents=True, exist_ok=True)
        descriptor = os.open(path, os.O_WRONLY | os.O_CREAT | os.O_EXCL, 0o600)
        with os.fdopen(descriptor, "w") as file:
            json.dump(report, file, indent=1)
        for old in sorted(directory.glob("*.json"))[:-KEPT_REPORTS]:
            old.unlink(missing_ok=True)
    except OSError as error:
        return f"{report['backtrace']}(This could not be written to {path}: {error})"
    return f"Details are in {path}; please attach it when you report this."

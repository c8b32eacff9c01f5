"""Locates the configuration file and reads Django's secret key."""

from __future__ import annotations

import os
from pathlib import Path

from cthulhu.config import DEFAULT_PATH, Config

_SHIPPED = Path(__file__).resolve().parents[2] / "conf" / "calamari.conf"


def load_config() -> Config:
    """CALAMARI_CONFIG, else /etc/calamari/calamari.conf, else (in a source tree) the shipped one.

    With the last one, commands that need no state (`spectacular`, `makemigrations`) work before
    anything has been configured. Raises ConfigError.
    """
    if "CALAMARI_CONFIG" in os.environ or Path(DEFAULT_PATH).exists() or not _SHIPPED.exists():
        return Config.load()
    return Config.load(_SHIPPED)


def read_secret_key(path: Path) -> str | None:
    """The key that signs sessions, or None when `calamari-ctl initialize` has not run yet."""
    try:
        return path.read_text().strip() or None
    except FileNotFoundError:
        return None

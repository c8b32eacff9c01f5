"""Renamed and obsolete keys of the original Calamari's calamari.conf."""

from __future__ import annotations

from collections.abc import Mapping
from typing import Final

Key = tuple[str, str]

RENAMED: Final[Mapping[Key, Key]] = {
    ("cthulhu", "salt_config_path"): ("salt_gateway", "salt_config"),
}
"""Read as the new key, unless that is set too."""

_LOGS = "all processes log to stderr, which goes to the journal (journalctl -u cthulhu)"
_DATABASE = "the original's database cannot be migrated; the new one is set by [database] url"
_TLS = "TLS is terminated by nginx (conf/nginx)"
_GRAPHITE = "graphite-web runs in the web process, with its files in [graphite] storage_path"

OBSOLETE: Final[Mapping[Key, str]] = {
    ("cthulhu", "alembic_config_path"): "`calamari-ctl initialize` upgrades the database",
    ("cthulhu", "db_path"): _DATABASE,
    ("cthulhu", "crush_osd_type"): "OSDs are identified by id, whatever their CRUSH type is named",
    ("cthulhu", "log_path"): _LOGS,
    ("cthulhu", "db_log_level"): _LOGS,
    ("cthulhu", "rpc_url"): "the processes communicate over the unix socket [cthulhu] rpc_socket",
    ("calamari_web", "log_path"): _LOGS,
    ("calamari_web", "log_level"): "[cthulhu] log_level applies to all processes",
    ("calamari_web", "db_engine"): _DATABASE,
    ("calamari_web", "db_name"): _DATABASE,
    ("calamari_web", "db_user"): _DATABASE,
    ("calamari_web", "db_password"): _DATABASE,
    ("calamari_web", "db_host"): _DATABASE,
    ("calamari_web", "db_port"): _DATABASE,
    ("calamari_web", "username"): "[calamari] user sets the user of cthulhu and the web process",
    ("calamari_web", "ssl_key"): _TLS,
    ("calamari_web", "ssl_cert"): _TLS,
    ("graphite", "root"): _GRAPHITE,
}
"""What replaces each key."""


def warning_of(key: Key) -> str:
    """The warning for a key that is set but not used."""
    section, name = key
    if key in OBSOLETE:
        return f"[{section}] {name} is obsolete and has no effect: {OBSOLETE[key]}"
    return f"[{section}] {name} is unknown and has no effect"


def renamed_warning(old: Key, used: bool) -> str:
    """`used`: the new key is not set, so the old one was read."""
    new_section, new_name = RENAMED[old]
    end = "please rename it" if used else "both are set, and the new one is used"
    return f"[{old[0]}] {old[1]} is now called [{new_section}] {new_name}: {end}"

"""The ceph.conf and keyring of each connection, for the server's minion.

They are in `run_dir`, so a plain key is never on the disk that holds the database.
"""

from __future__ import annotations

import os
import shutil
from collections.abc import Mapping
from pathlib import Path

from calamari_agent.protocol.connections import CONF, KEYRING

from ..base.private_file import write_private
from ..config import Config
from .inputs import Access

_CONF = """\
[global]
{fsid}mon_host = {mon_host}
keyring = {keyring}
# These take precedence over what the cluster's configuration database sets for clients
log_file = ""
admin_socket = ""
pid_file = ""
rbd_plugins = ""
"""


def write_access(directory: Path, access: Access) -> None:
    """The minion starts a watch when it sees the keyring, so that comes last."""
    fsid = f"fsid = {access.fsid}\n" if access.fsid else ""
    text = _CONF.format(fsid=fsid, mon_host=access.mon_host, keyring=directory / KEYRING)
    update_file(directory / CONF, text)
    update_file(directory / KEYRING, f"[{access.user}]\nkey = {access.key}\n")


def write_connections(config: Config, wanted: Mapping[str, Access]) -> None:
    """Make these, by fsid, the only connections that the minion has."""
    root = config.connections_dir
    if not wanted:
        remove_all(config)
        return
    root.mkdir(0o700, exist_ok=True)
    for directory in root.iterdir():
        if directory.name not in wanted:
            shutil.rmtree(directory)
    for fsid, access in wanted.items():
        write_access(root / fsid, access)
    os.utime(root)


def remove_all(config: Config) -> None:
    """The minion stops a minute after its configuration is gone."""
    config.minion_conf.unlink(missing_ok=True)
    shutil.rmtree(config.connections_dir, ignore_errors=True)


def update_file(path: Path, text: str) -> None:
    """The minion reacts to a file's time, so an unchanged one is not written."""
    if not path.exists() or path.read_text() != text:
        path.parent.mkdir(0o700, exist_ok=True)
        write_private(path, text)

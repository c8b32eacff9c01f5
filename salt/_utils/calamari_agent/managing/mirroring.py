"""Peer two clusters for RBD mirroring of a pool. The bootstrap token is sealed in transit."""

from __future__ import annotations

import tempfile
from collections.abc import Callable, Iterator
from contextlib import contextmanager
from functools import partial
from pathlib import Path
from typing import Any

from ..protocol.sealing import seal
from . import files, keys, sealing, tools
from .host import Host
from .inputs import Document, Ident, Uuid

CAPS = {"mon": "allow *", "osd": "profile rbd"}


def give_peer(
    host: Host, fsid: Uuid, pool: Ident, mode: Ident, site: Ident, public_key: Document
) -> dict[str, Any]:
    """On the primary cluster: `{"sealed"}`."""
    with _rbd(host, fsid) as (rbd, _):
        rbd("enable", pool, mode)
        token = rbd("peer", "bootstrap", "create", "--site-name", site, pool)
    return {"sealed": seal({"token": token}, public_key)}


def take_peer(
    host: Host, fsid: Uuid, pool: Ident, mode: Ident, site: Ident, sealed: Document
) -> dict[str, Any]:
    """On the secondary cluster."""
    token = sealing.unseal(sealed, host.settings.pki_dir / "minion.pem")["token"]
    with _rbd(host, fsid) as (rbd, place):
        files.write(place / "token", token)
        rbd("enable", pool, mode)
        options = ("--site-name", site, "--direction", "rx-tx")
        rbd("peer", "bootstrap", "import", *options, pool, str(place / "token"))
    return {}


@contextmanager
def _rbd(host: Host, fsid: str) -> Iterator[tuple[Callable[..., str], Path]]:
    """`rbd mirror pool` with a temporary cephx user, and a private directory."""
    with temporary_login(host, fsid) as (login, directory):
        yield partial(tools.run, "rbd", *login, "mirror", "pool"), directory


@contextmanager
def temporary_login(host: Host, fsid: str) -> Iterator[tuple[tuple[str, ...], Path]]:
    """Yield the options of `rbd` for a cephx user that may peer pools, and a private directory."""
    entity = f"client.calamari-peering.{host.settings.hostname}"
    private = tempfile.TemporaryDirectory(dir=host.settings.make_state_dir())
    with host.lock("peering"), host.connect(fsid) as client, private as directory:
        keyring = Path(directory, "keyring")
        files.write(keyring, keys.keyring(entity, keys.obtain(client, entity, CAPS)))
        login = ("--conf", str(host.conf(fsid).path), "--name", entity, "--keyring", str(keyring))
        try:
            yield login, Path(directory)
        finally:
            client.bytes("auth del", entity=entity)

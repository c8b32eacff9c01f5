"""The images of a cluster, as the difference from the last list that this host has sent.

`<cachedir>/calamari/rbd-<fsid>.json` remembers that list by three checksums of each image: of its
directory entry, of its header, and of its row.
"""

from __future__ import annotations

import contextlib
import errno
import gc
import json
import time
import uuid
import zlib
from collections.abc import Collection, Mapping, Sequence
from typing import Any

from .. import programs
from ..containers.object_reader import Read
from ..managing import own_caps
from ..mon_client import MonClient
from ..objects import ReadObjects, reader_of
from ..protocol.maps import compact
from . import caps, formats, images
from .formats import Row, UnknownFormat
from .images import Entry
from .unreadable import Causes

SETTLING = 10
"""Seconds for which a header is read again: an image is made in several steps, and a header's time
is in whole seconds."""
AGAIN = -1
"""In place of a checksum: whatever is found differs."""


def changes(
    client: MonClient,
    pools: Mapping[int, str],
    since: str | None,
    full: bool,
    touched: Collection[str],
) -> dict[str, Any]:
    """Without `full`, only the headers of new, renamed and `touched` images are read.

    Raises AgentError.
    """
    path = client.settings.make_state_dir() / f"rbd-{uuid.UUID(client.conf.fsid or '0' * 32)}.json"
    sent: dict[str, Any] = {"token": None, "sums": {}}
    with contextlib.suppress(OSError, ValueError, KeyError, TypeError):
        if (kept := json.loads(path.read_bytes()))["token"] == since:
            sent = kept
    listing = _list(client, pools, sent["sums"], full, touched)
    if listing.is_denied and own_caps.obtain(client, caps.TO_LIST):
        listing = _list(client, pools, sent["sums"], full, touched)
    token = sent["token"]
    if token is None or listing.sums != sent["sums"]:
        token = uuid.uuid4().hex
        programs.replace(path, compact({"token": token, "sums": listing.sums}).decode())
    return {
        "token": token,
        "since": sent["token"],
        "namespaces": listing.namespaces,
        "changed": zlib.compress(b"[" + b",".join(listing.changed) + b"]", 1),
        "removed": [key for key in sent["sums"] if key not in listing.sums],
        "unread": listing.unread,
    }


def _list(
    client: MonClient,
    pools: Mapping[int, str],
    old: Mapping[str, list[int]],
    full: bool,
    touched: Collection[str],
) -> _Listing:
    gc.disable()  # nothing here has cycles, and each pass would walk all of Salt's objects
    try:
        with reader_of(client) as read:
            listing = _Listing(client, read, pools, old)
            listing.add_images(listing.read_directories(), full, touched)
    finally:
        gc.enable()
    return listing


class _Listing:
    def __init__(
        self,
        client: MonClient,
        read: ReadObjects,
        pools: Mapping[int, str],
        old: Mapping[str, list[int]],
    ) -> None:
        self._client, self._read, self._pools, self._old = client, read, pools, old
        self.namespaces: list[Row] = []
        self.sums: dict[str, list[int]] = {}
        self.changed: list[bytes] = []
        self.unread: list[str] = []
        """Beginnings of the keys of images that could not be read, and may have changed."""
        self.is_denied = False
        self._causes = Causes(client, caps.TO_LIST)

    def read_directories(self) -> list[Entry]:
        # A key that may only list cannot read `rbd_info`
        objects = ("rbd_namespace", "name_"), ("rbd_info", "")
        found = iter(self._read([Read(pool, "", *it) for pool in self._pools for it in objects]))
        places, hints = [], {}
        for pool in self._pools:
            names, info = next(found), next(found)
            if names.code not in (0, errno.ENOENT):
                self._add_unreadable(pool, "", names.code, f"{pool}/")
                continue
            places += [
                (pool, ""),
                *((pool, key[5:].decode(errors="replace")) for key in names.omap),
            ]
            if info.code == errno.EPERM and not self._client.settings.manage:
                hints[pool] = caps.lacking(self._client, caps.TO_CHANGE)
        entries = []
        for at, directory in enumerate(images.read_directories(self._read, places)):
            pool, name = places[at]
            if directory.code:
                self._add_unreadable(pool, name, directory.code, f"{pool}/{name}/")
                continue
            row = {"pool": pool, "name": name, "mirroring": directory.mirroring}
            self.namespaces.append({**row, "problem": hints.get(pool)})
            entries += directory.entries
        return entries

    def _add_unreadable(self, pool: int, name: str, code: int, prefix: str) -> None:
        cause = self._causes.of(pool, code)
        self.is_denied |= cause["code"] == "no_list_caps"
        self.namespaces.append({"pool": pool, "name": name, "problem": cause})
        self.unread.append(prefix)
        self.sums.update({key: sums for key, sums in self._old.items() if key.startswith(prefix)})

    def add_images(self, entries: Sequence[Entry], full: bool, touched: Collection[str]) -> None:
        wanted = []
        for entry in entries:
            old = self._old.get(entry.key)
            if old and old[0] == _entry_sum(entry) and not full and entry.id not in touched:
                self.sums[entry.key] = old
            else:
                wanted.append(entry)
        images.read_headers(self._read, wanted)
        wanted = [entry for entry in wanted if not self._keep_old_row(entry)]
        rows = images.Describer(self._client, self._read, self._pools).rows(wanted)
        recent = time.time() - SETTLING
        for at, row in enumerate(rows):
            entry, encoded = wanted[at], compact(row)
            sums = [_entry_sum(entry), _header_sum(entry), zlib.crc32(encoded)]
            if "error" in row or "partial" in row or row.get("created", 0) > recent:
                sums[:2] = AGAIN, AGAIN
            elif entry.header.mtime > recent or not entry.id or "group" in row:
                sums[1] = AGAIN  # renaming a group does not change its members' headers
            if sums[2:] != self._old.get(entry.key, [])[2:]:
                self.changed.append(encoded)
            self.sums[entry.key] = sums

    def _keep_old_row(self, entry: Entry) -> bool:
        """Only a client that holds the lock changes the object map, and taking the lock changes
        the header."""
        old = self._old.get(entry.key)
        if entry.header.code == errno.ETIMEDOUT:
            self.unread.append(entry.key)
            old = old and [AGAIN, AGAIN, old[2]]
        elif not old or old[:2] != [_entry_sum(entry), _header_sum(entry)] or _is_written(entry):
            return False
        if old:
            self.sums[entry.key] = old
        return bool(old)


def _is_written(entry: Entry) -> bool:
    """False for an unknown format, whose object map is not read."""
    try:
        return bool(formats.locks(entry.header.xattrs) and formats.header(entry.header.omap))
    except UnknownFormat:
        return False


def _entry_sum(entry: Entry) -> int:
    return zlib.crc32(f"{entry.name}{entry.trash}".encode() + entry.mirroring)


def _header_sum(entry: Entry) -> int:
    mtime, xattrs, omap = entry.header.mtime, entry.header.xattrs, entry.header.omap
    return zlib.crc32(b"".join([*omap, *omap.values(), *xattrs.values()]), mtime & 0xFFFFFFFF)

"""S3 users and buckets: the agent's commands `calamari s3 …` (docs/object-storage.md)."""

from __future__ import annotations

import hashlib
import time
from collections.abc import Callable
from functools import partial
from typing import Any

from ..mon_client import MonClient
from ..own_commands import Arguments, commands_of
from ..protocol.packing import packed
from ..protocol.problems import CommandError
from . import (
    bucket_amounts,
    bucket_removal,
    bucket_scan,
    buckets,
    certificates,
    garbage,
    indexes,
    own_user,
    users,
    zone_sync,
)
from .admin import Admin, is_in_use
from .endpoints import endpoints
from .signed import NoAnswer

READ_FOR = 5.0
"""Seconds after which `read` returns the rows that it has."""


def _list(section: str, admin: Admin, arguments: Arguments) -> dict[str, Any]:
    """The names travel only if they differ from those with the caller's digest."""
    names = packed(admin.names(section))
    digest = hashlib.sha256(names.encode()).hexdigest()
    return {"digest": digest, "names": None if digest == arguments.get("digest") else names}


def _read(read: Callable[[Admin, str, bool], Any], admin: Admin, arguments: Arguments) -> str:
    """An id that does not exist gets None, and one that cannot be read gets a row with `error`."""
    found, began = {}, time.monotonic()
    for each in arguments["ids"]:
        try:
            found[each] = read(admin, each, arguments["exact"])
        except CommandError as error:
            found[each] = {"error": error.message}
            if isinstance(error, NoAnswer):  # the next call shows whether it was only this one
                break
        if time.monotonic() - began > READ_FOR:
            break
    return packed(found)


def _other_zones(client: MonClient, _: Arguments) -> list[str]:
    """Of the gateways' realm. Unlike the commands on the gateway, it creates no RGW user."""
    return own_user.site_of(client, endpoints(client)[0]).others


def _with_admin(run: Callable[[Admin, Arguments], Any]) -> Callable[[MonClient, Arguments], Any]:
    return lambda client, arguments: run(Admin(client), arguments)


_ON_GATEWAY: dict[str, Callable[[Admin, Arguments], Any]] = {
    "user ls": partial(_list, "user"),
    "user read": partial(_read, users.read),
    "user create": users.create,
    "user modify": users.modify,
    "user quota": users.set_quota,
    "user ratelimit": users.set_rate_limit,
    "user rm": users.remove,
    "key create": users.add_key,
    "key rm": users.remove_key,
    "key export": users.export_key,
    "subuser create": users.add_subuser,
    "subuser rm": users.remove_subuser,
    "bucket ls": partial(_list, "bucket"),
    "bucket read": partial(_read, buckets.read),
    "bucket scan": bucket_scan.scan,
    "bucket classes": buckets.storage_classes,
    "bucket endpoint": buckets.endpoint,
    "bucket create": buckets.create,
    "bucket policy": buckets.set_policy,
    "bucket lifecycle": buckets.set_lifecycle,
    "bucket versioning": buckets.set_versioning,
    "bucket lock": buckets.set_lock,
    "bucket quota": buckets.set_quota,
    "bucket chown": buckets.change_owner,
    "bucket contents": bucket_removal.contents,
    "bucket amounts": bucket_amounts.measure,
    "bucket abort-uploads": bucket_amounts.abort_uploads,
    "bucket rm": bucket_removal.remove,
}

COMMANDS = commands_of(
    "calamari s3",
    {
        "in-use": lambda client, _: is_in_use(client),
        "certificates": lambda client, _: certificates.of_gateways(client),
        "indexes": indexes.of_instances,
        "gc read": garbage.read,
        "gc process": garbage.collect,
        "other-zones": _other_zones,
        "sync status": zone_sync.status,
        "sync heads": zone_sync.heads,
        "sync pending": zone_sync.pending,
        **{words: _with_admin(run) for words, run in _ON_GATEWAY.items()},
    },
)

"""cephx users, their caps and their keyrings."""

from __future__ import annotations

import errno
from collections.abc import Mapping

from ..mon_client import MonClient
from ..protocol.problems import CommandError

DEPLOY_CAPS = {"mon": "allow *", "mgr": "allow *"}
"""For the user that deploys daemons: it has no OSD caps, but can create any other user."""
AGENT_CAPS = {"mon": "allow rw", "mgr": "allow rw", "osd": "allow rwx"}
"""For the user that reports and flushes cache pools."""
ADMIN_CAPS = {"mon": "allow *", "osd": "allow *", "mds": "allow *", "mgr": "allow *"}


def obtain(client: MonClient, entity: str, caps: Mapping[str, str]) -> str:
    """The cephx key of `entity`. Creates the user if needed, and sets exactly these caps."""
    args = [word for service, rule in caps.items() for word in (service, rule)]
    try:
        found = client.json("auth get-or-create", entity=entity, caps=args)
    except CommandError as error:
        if error.code != errno.EINVAL:
            raise
        client.bytes("auth caps", entity=entity, caps=args)  # it exists with other caps
        found = client.json("auth get", entity=entity)
    return str(found[0]["key"])


def obtain_keeping_caps(client: MonClient, entity: str, caps: Mapping[str, str]) -> str:
    """Like `obtain`, but an existing user keeps its caps."""
    try:
        return str(client.json("auth get", entity=entity)[0]["key"])
    except CommandError as error:
        if error.code != errno.ENOENT:
            raise
    return obtain(client, entity, caps)


def keyring(entity: str, key: str) -> str:
    """A keyring file with one key."""
    return f"[{entity}]\n\tkey = {key}\n"

"""cephx users that may mount one subvolume.

Each is created with the subvolume's id as its tenant. Ceph refuses to change a user for another
tenant, so a key opens one subvolume, and a user that somebody else has made is never changed.
That also avoids a bug of Ceph 16: revoking one of a user's subvolumes breaks the others.
"""

from __future__ import annotations

import errno
import json
import re
from typing import Any

from .. import cephx
from ..mon_client import MonClient
from ..own_commands import Arguments
from ..protocol.cephx import OLD_KEY_TYPE, protection_of
from ..protocol.cephx_hiding import hidden
from ..protocol.problems import CommandError
from ..protocol.subvolumes import SubvolumeId
from . import mgr

_PLAIN = re.compile(r"[A-Za-z0-9_./-]*")


class NotOursError(CommandError):
    def __init__(self, user: str, why: str) -> None:
        super().__init__(errno.EPERM, f"{user} {why}, so Calamari does not change it here")


def authorized(client: MonClient, place: SubvolumeId, arguments: Arguments) -> dict[str, str]:
    listed = mgr.run(place, client, "subvolume authorized_list")
    return {f"client.{name}": level for each in listed for name, level in each.items()}


def objection(client: MonClient, place: SubvolumeId, arguments: Arguments) -> str | None:
    """Why `user` must not be changed, as far as that is known without trying."""
    try:
        _require_ours(client, place, arguments["user"])
    except NotOursError as error:
        return error.message
    return None


def _require_ours(client: MonClient, place: SubvolumeId, user: str) -> None:
    """Ceph's record of a user outlives the user, and does not notice changes of its caps."""
    if protection_of(user, [client.settings.client_name, client.credentials.client]):
        raise NotOursError(user, "is protected")
    code, out, message = cephx.COMMANDS["calamari cephx ls"](client, {"entity": user})
    if code == -errno.EPERM:  # the agent may not read caps
        return
    if code:
        raise CommandError.from_reply(code, message)
    ours = {
        "mon": "allow r",
        "mgr": "",
        "osd": r"allow rw? pool=[^\s,;]+( namespace=[^\s,;]+)?",
        "mds": rf"allow rw? path={re.escape(place.directory)}(/[0-9a-f-]{{36}})?",
    }
    for found in json.loads(out)["users"]:
        if not all(re.fullmatch(ours.get(kind, ""), cap) for kind, cap in found["caps"].items()):
            raise NotOursError(user, f"exists with other caps than those for {place}")


def authorize(
    client: MonClient, place: SubvolumeId, found: dict[str, Any], arguments: Arguments
) -> None:
    for text in (found["path"], found["data_pool"], found["pool_namespace"]):
        if not _PLAIN.fullmatch(text):
            message = f"Ceph would write {text!r} into a cap without quotes, changing its meaning"
            raise CommandError(errno.EINVAL, message)
    user = arguments["user"]
    is_new = user not in authorized(client, place, {})
    _grant(client, place, user, arguments["access"])
    if is_new:
        _give_key_for_kernels(client, user)


def _give_key_for_kernels(client: MonClient, user: str) -> None:
    """Replace a key that nobody has yet. The manager creates it with the type that the cluster
    prefers. That stays if the agent may not manage keys, or the cluster forbids the old type."""
    code, out, _ = cephx.COMMANDS["calamari cephx ls"](client, {"entity": user})
    known = {"users": []} if code else json.loads(out)
    for found in known["users"]:
        if found["key_type"] != OLD_KEY_TYPE and OLD_KEY_TYPE in known["key_types"]:
            rotation = {**found, "immediately": True, "key_type": OLD_KEY_TYPE}
            cephx.COMMANDS["calamari cephx rotate"](client, rotation)


def _grant(client: MonClient, place: SubvolumeId, user: str, level: str) -> None:
    """The reply has the key, and is dropped."""
    _require_ours(client, place, user)
    try:
        mgr.run(
            place,
            client,
            "subvolume authorize",
            auth_id=user.removeprefix("client."),
            access_level=level,
            tenant_id=f"calamari:{place}",
        )
    except CommandError as error:
        if error.code == errno.EPERM:
            raise NotOursError(user, f"was not created by Calamari for {place}") from None
        raise CommandError(error.code, hidden(error.message)) from None


def revoke(client: MonClient, place: SubvolumeId, user: str) -> None:
    """Deletes the user. Raises NotOursError."""
    level = authorized(client, place, {}).get(user)
    if level is not None:
        _grant(client, place, user, level)  # changes nothing; only this command checks the tenant
        mgr.run(place, client, "subvolume deauthorize", auth_id=user.removeprefix("client."))

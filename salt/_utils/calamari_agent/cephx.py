"""cephx users: the agent's commands `calamari cephx …` (docs/cephx.md).

Many of Ceph's `auth` commands print keys, from Ceph 20 on even `auth caps`. None of their output
leaves this module. Each change names the caps or the key that it was planned for, so it can be
repeated after a crash. A key is named by its creation time, which is not part of the secret.
"""

from __future__ import annotations

import base64
import contextlib
import dataclasses
import errno
import os
import re
import struct
import time
from collections.abc import Callable, Mapping
from typing import Any, NamedTuple

from . import cap_fixes
from .common_replies import read_user, user_with_keys
from .managing.host import deploy_user_of
from .mon_client import MonClient, ProgramClient, RadosClient, Reply, connect
from .own_commands import Arguments
from .protocol import conf_files, sealing
from .protocol.cephx import KEY_TYPES, OLD_KEY_TYPE, SERVICES, protection_of, words_of
from .protocol.maps import compact
from .protocol.problems import AgentError, CommandError
from .reply_shapes import Descriptive, Omissible, read

CAP = "allow service auth rwx"
PENDING_KEYS_SINCE = 18
User = dict[str, Any]
_USER = {
    "entity": str,
    "caps": {str: str},
    "key": Descriptive(str),
    "pending_key": Omissible(str),
}


class _Monitors(NamedTuple):
    """Which keys the monitors can create."""

    has_pending_keys: bool
    key_types: list[str]
    preferred: str

    def choosing(self, key_type: str | None) -> dict[str, str]:
        """Return the argument for a key of this type. Monitors with only one type refuse any."""
        return {"key_type": key_type} if key_type and key_type != self.preferred else {}


def created(key: str | None) -> str | None:
    """When a key was created: epoch seconds with nine decimals."""
    if not key:
        return None
    _, seconds, nanoseconds = struct.unpack_from("<HII", base64.b64decode(key).ljust(10, b"\0"))
    return f"{seconds}.{nanoseconds:09d}"


def without_keys(user: Mapping[str, Any]) -> User:
    """Every service is in `caps`, so that a missing cap can be compared, too."""
    return {
        "entity": user["entity"],
        "caps": {**dict.fromkeys(SERVICES, ""), **user.get("caps", {})},
        "key_created": created(user.get("key")),
        "pending_created": created(user.get("pending_key")),
        "key_type": _type_of(user.get("key")),
    }


def _type_of(key: str | None) -> str | None:
    return KEY_TYPES.get(conf_files.key_type(key)) if key else None


def _list(client: MonClient, arguments: Arguments) -> Any:
    """All users, or only `entity`. Unlike `auth ls`, `auth export` shows pending keys."""
    users, monitors = read(client.json, "auth export", [_USER]), _monitors(client)
    return {
        "users": [
            without_keys(user)
            for user in users
            if arguments.get("entity") in (None, user["entity"])
        ],
        "own": [client.settings.client_name, client.credentials.client],
        "pending_keys": monitors.has_pending_keys,
        "key_types": monitors.key_types,
    }


def _add(client: MonClient, arguments: Arguments) -> None:
    """Ceph accepts this for an existing user if the caps are the same, and keeps its key."""
    user = {"entity": arguments["entity"], "caps": words_of(arguments["caps"])}
    chosen = _monitors(client).choosing(arguments.get("key_type"))
    try:
        client.bytes("auth add", **user, **chosen)
    except CommandError as error:
        # `mon_auth_allow_insecure_key` can forbid new keys of a type that is still allowed
        if not (chosen and arguments.get("or_preferred") and "insecure" in error.message):
            raise
        client.bytes("auth add", **user)


def _set_caps(client: MonClient, arguments: Arguments) -> None:
    entity = arguments["entity"]
    user = _get(client, entity)
    if user["caps"] == arguments["caps"]:
        return
    if user["key_created"] != arguments.get("key_created", user["key_created"]):
        raise _changed_meanwhile(f"The key of {entity}")
    if user["caps"] != arguments["before"]:
        raise _changed_meanwhile(f"The caps of {entity}")
    client.bytes("auth caps", entity=entity, caps=words_of(arguments["caps"]))


def _remove(client: MonClient, arguments: Arguments) -> None:
    entity = arguments["entity"]
    try:
        user = _get(client, entity)
    except CommandError as error:
        if error.code == errno.ENOENT:
            return
        raise
    if user["key_created"] != arguments["key_created"]:
        raise _changed_meanwhile(f"The key of {entity}")
    client.bytes("auth rm", entity=entity)


def _rotate(client: MonClient, arguments: Arguments) -> None:
    """Does nothing if the key has been replaced already. `auth rotate` could not be repeated."""
    entity = arguments["entity"]
    user = _get(client, entity)
    if user["key_created"] != arguments["key_created"]:
        return
    monitors, key_type = _monitors(client), arguments.get("key_type") or user["key_type"]
    if not arguments["immediately"]:
        _create_pending_key(client, entity, key_type, monitors)
    elif monitors.has_pending_keys:
        # An earlier pending key may have been handed out.
        client.bytes("auth clear-pending", entity=entity)
        _create_pending_key(client, entity, key_type, monitors)
        client.bytes("auth commit-pending", entity=entity)
    else:
        _import_new_key(client, user)


def _create_pending_key(
    client: MonClient, entity: str, key_type: str | None, monitors: _Monitors
) -> None:
    """Raises CommandError, and leaves no pending key, if it would be of another type."""
    chosen = monitors.choosing(key_type)
    with contextlib.ExitStack() as stack:
        sender = client
        if chosen and isinstance(client, ProgramClient):
            # The monitors read `key_type` but do not declare it, so the `ceph` program refuses it
            sender = RadosClient(client.settings, client.conf)
            sender.credentials = client.credentials
            stack.enter_context(sender)
        sender.bytes("auth get-or-create-pending", entity=entity, **chosen)
    made = _type_of(read_user(client, "auth get", _USER, entity=entity).get("pending_key"))
    if key_type and made not in (None, key_type):
        client.bytes("auth clear-pending", entity=entity)
        message = f"The monitors create no pending key of the type {key_type} for {entity}"
        raise CommandError(errno.EINVAL, message)


def _import_new_key(client: MonClient, user: User) -> None:
    """The key is the command's input, which Ceph does not log."""
    seconds, nanoseconds = divmod(time.time_ns(), 10**9)
    key = base64.b64encode(struct.pack("<HIIH", 1, seconds, nanoseconds, 16) + os.urandom(16))
    caps = {service: cap for service, cap in user["caps"].items() if cap}
    if not re.fullmatch(r"[\w.@+-]+", user["entity"]) or not "".join(caps.values()).isprintable():
        raise CommandError(errno.EINVAL, "A keyring cannot hold the name or caps of this user")
    lines = [f"[{user['entity']}]", f"key = {key.decode()}"]
    for service, cap in caps.items():
        escaped = re.sub(r'(["\\#;])', r"\\\1", cap)
        lines.append(f'caps {service} = "{escaped}"')
    code, _, message = client.raw({"prefix": "auth import"}, "\n".join([*lines, ""]).encode())
    if code:
        raise CommandError.from_reply(code, message.replace(key.decode(), "(hidden)"))


def _commit_key(client: MonClient, arguments: Arguments) -> None:
    entity, wanted = arguments["entity"], arguments["pending_created"]
    user = _get(client, entity)
    if user["key_created"] == wanted:
        return
    if user["pending_created"] != wanted:
        raise _changed_meanwhile(f"The pending key of {entity}")
    client.bytes("auth commit-pending", entity=entity)


def _discard_key(client: MonClient, arguments: Arguments) -> None:
    entity, unwanted = arguments["entity"], arguments["pending_created"]
    user = _get(client, entity)
    if user["key_created"] == unwanted:
        message = f"A client has used the pending key of {entity}, which has replaced the old one"
        raise CommandError(errno.EBUSY, message)
    if user["pending_created"] == unwanted:
        client.bytes("auth clear-pending", entity=entity)


def _export(client: MonClient, arguments: Arguments) -> Any:
    """The newest key, sealed for `public_key`, and a ceph.conf for a client."""
    user = user_with_keys(client, arguments["entity"])
    key = user.get("pending_key") or user["key"]
    return {
        "conf": client.bytes("config generate-minimal-conf").decode(),
        "sealed": sealing.seal({"key": key}, arguments["public_key"]),
        "pending": key != user["key"],
    }


def _get(client: MonClient, entity: str) -> User:
    return without_keys(read_user(client, "auth get", _USER, entity=entity))


def _monitors(client: MonClient) -> _Monitors:
    shape = {
        "min_mon_release": Descriptive(int),
        "auth_allowed_ciphers": Omissible([{"name": str}]),
        "auth_preferred_cipher": Omissible({"name": str}),
    }
    monmap = read(client.json, "mon dump", shape)
    return _Monitors(
        monmap.get("min_mon_release", 0) >= PENDING_KEYS_SINCE,
        [each["name"] for each in monmap.get("auth_allowed_ciphers", ())] or [OLD_KEY_TYPE],
        monmap.get("auth_preferred_cipher", {}).get("name", OLD_KEY_TYPE),
    )


def _changed_meanwhile(what: str) -> CommandError:
    return CommandError(errno.EBUSY, f"{what} changed after this request was made")


def _privileged(client: MonClient) -> contextlib.AbstractContextManager[MonClient]:
    """A managed host has a cephx user that may manage the others."""
    if client.settings.manage:
        name = deploy_user_of(client.settings.hostname)
        with contextlib.suppress(AgentError):  # not of this cluster
            other = connect(
                dataclasses.replace(client.settings, client_name=name, keyring=None), client.conf
            )
            other.settings = client.settings  # whose `client_name` stays protected
            return other
    return contextlib.nullcontext(client)


def _command(run: Callable[[MonClient, Arguments], Any]) -> Callable[[MonClient, Arguments], Reply]:
    def command(agent: MonClient, arguments: Arguments) -> Reply:
        entity = arguments.get("entity", "")
        own = agent.settings.client_name, agent.credentials.client
        if run is not _list and protection_of(entity, own):
            return -errno.EPERM, b"", f"{entity} is protected: Ceph or Calamari needs it"
        with _privileged(agent) as client:
            try:
                return 0, compact(run(client, arguments)), ""
            except CommandError as error:
                if error.code != errno.EACCES:
                    return -error.code, b"", error.message
                user = client.credentials.client
        fix = cap_fixes.grant(user, agent.conf, {"mon": CAP})
        missing = {"cap": f"mon '{CAP}'", "command": fix}
        message = f"The agent's cephx user {user} lacks the cap {missing['cap']} (fix: {fix})"
        return -errno.EPERM, compact(missing), message

    return command


COMMANDS = {
    "calamari cephx ls": _command(_list),
    "calamari cephx add": _command(_add),
    "calamari cephx caps": _command(_set_caps),
    "calamari cephx rm": _command(_remove),
    "calamari cephx rotate": _command(_rotate),
    "calamari cephx commit": _command(_commit_key),
    "calamari cephx discard": _command(_discard_key),
    "calamari cephx export": _command(_export),
}

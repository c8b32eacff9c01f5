"""S3 users, their keys and subusers. No secret leaves this module unsealed.

The access key of a new key is in the plan. If it exists, the change has been made: asking the
gateway again would replace its secret.
"""

from __future__ import annotations

import errno
import re
from collections.abc import Mapping
from typing import Any

from ..own_commands import Arguments
from ..protocol import sealing
from ..protocol.problems import CommandError
from ..protocol.s3_protection import protection_of, refusal_of
from . import quotas
from .admin import Admin
from .restrictions import require, restrictions_of
from .signed import Refused

RATE_LIMITS_SINCE = 17
MOST_TO_ADD_UP = 20
"""An exact read adds up the usage of a user that has at most this many buckets."""
_RATES = ("read_ops", "write_ops", "read_bytes", "write_bytes")
_ACCESS = {"read": "read", "write": "write", "read-write": "readwrite", "full-control": "full"}


def read(admin: Admin, uid: str, exact: bool) -> dict[str, Any] | None:
    owned = admin.find("bucket", {"uid": uid})
    sync = exact and 0 < len(owned or ()) <= MOST_TO_ADD_UP
    try:
        user = _find(admin, uid, stats=True, sync=sync)
    except Refused:  # Ceph 20 cannot add up a bucket that has no index in this zone
        user = _find(admin, uid, stats=True)
    if user is None:
        return None
    stats, account = user.get("stats", {}), user.get("account_id") or None
    if account:  # the gateway has reported the account's buckets and usage
        stats, owned = {}, []
    rates, disabled_rates = _rate_limits(admin, uid)
    return {
        **{name: user[name] for name in ("display_name", "email", "max_buckets")},
        "suspended": bool(user["suspended"]),
        "protected": protection_of(uid, user),
        "buckets": None if owned is None else len(owned),
        "keys": [
            {"access_key": key["access_key"], "subuser": _subuser_of(uid, key["user"])}
            for key in user["keys"]
        ],
        "subusers": [
            {"name": _subuser_of(uid, it["id"]), "access": _ACCESS.get(it["permissions"], "none")}
            for it in user["subusers"]
        ],
        **quotas.limits_of(user["user_quota"]),
        **quotas.limits_of(user["bucket_quota"], "bucket_"),
        "rate_limit": rates,
        "disabled_limits": {
            **quotas.disabled_limits(user["user_quota"]),
            **quotas.disabled_limits(user["bucket_quota"], "bucket_"),
            **disabled_rates,
        },
        "account": account,
        "restrictions": _restrictions(admin, user),
        "used_bytes": stats.get("size"),
        "objects": stats.get("num_objects"),
    }


def create(admin: Admin, arguments: Arguments) -> None:
    uid, key = arguments["uid"], arguments["access_key"]
    user = _find(admin, uid)
    if user is None:
        require(uid, _restrictions(admin, {}), "create")
        new = {"uid": uid, "access-key": key, "generate-key": True, "exclusive": True}
        admin.call("PUT", "user", {**new, **_parameters(arguments["settings"])})
    elif key not in _secrets(user):
        raise CommandError(errno.EEXIST, f"Somebody else has created the S3 user {uid} meanwhile")


def modify(admin: Admin, arguments: Arguments) -> None:
    _planned(admin, arguments)
    settings = _parameters(arguments["settings"])
    admin.call("POST", "user", {"uid": arguments["uid"], "generate-key": False, **settings})


def set_quota(admin: Admin, arguments: Arguments) -> None:
    uid, scope = arguments["uid"], arguments["scope"]
    quota = quotas.changed(
        _planned(admin, arguments, "quota")[f"{scope}_quota"], arguments["limits"]
    )
    admin.call("PUT", "user", {"quota": "", "uid": uid, "quota-type": scope}, quota)


def set_rate_limit(admin: Admin, arguments: Arguments) -> None:
    uid = arguments["uid"]
    _planned(admin, arguments)
    limits = {**(_rate_limits(admin, uid)[0] or {}), **arguments["limits"]}
    given = _parameters({f"max_{name}": value for name, value in limits.items()})
    target = {"ratelimit-scope": "user", "uid": uid}
    admin.call("POST", "ratelimit", {**target, **given, "enabled": any(limits.values())})


def remove(admin: Admin, arguments: Arguments) -> None:
    """Without purge-data, the gateway refuses it for an owner of buckets."""
    uid = arguments["uid"]
    if _find(admin, uid) is None:
        return
    # A user has no id but its name: one that was created again has other keys
    if not _secrets(changeable(admin, uid, "delete")).keys() <= set(arguments["access_keys"]):
        raise CommandError(errno.EBUSY, f"{uid} got a new key after this request was made")
    if admin.call("GET", "bucket", {"uid": uid}):
        raise CommandError(errno.ENOTEMPTY, f"{uid} got a bucket after this request was made")
    admin.call("DELETE", "user", {"uid": uid})


def add_key(admin: Admin, arguments: Arguments) -> None:
    uid, key, name = arguments["uid"], arguments["access_key"], arguments["subuser"]
    user = _planned(admin, arguments)
    if name is not None and not _has_subuser(uid, user, name):
        raise CommandError(errno.ENOENT, f"{uid} has no subuser {name}")
    if key not in _secrets(user):
        new = {"key-type": "s3", "access-key": key, "generate-key": True, "subuser": name}
        admin.call("PUT", "user", {"key": "", "uid": uid, **new})


def remove_key(admin: Admin, arguments: Arguments) -> None:
    uid, key = arguments["uid"], arguments["access_key"]
    if key in _secrets(changeable(admin, uid)):
        admin.call("DELETE", "user", {"key": "", "uid": uid, "key-type": "s3", "access-key": key})


def add_subuser(admin: Admin, arguments: Arguments) -> None:
    uid, key, name = arguments["uid"], arguments["access_key"], arguments["subuser"]
    user = _planned(admin, arguments)
    if key in _secrets(user):
        return
    if _has_subuser(uid, user, name):
        raise CommandError(errno.EEXIST, f"Somebody else has created {uid}:{name} meanwhile")
    new = {"key-type": "s3", "access-key": key, "generate-secret": True}
    admin.call("PUT", "user", {"subuser": name, "uid": uid, "access": arguments["access"], **new})


def remove_subuser(admin: Admin, arguments: Arguments) -> None:
    uid, name = arguments["uid"], arguments["subuser"]
    if _has_subuser(uid, changeable(admin, uid), name):
        _planned(admin, arguments)
        admin.call("DELETE", "user", {"subuser": name, "uid": uid, "purge-keys": True})


def export_key(admin: Admin, arguments: Arguments) -> dict[str, Any]:
    uid, key = arguments["uid"], arguments["access_key"]
    secret = _secrets(_unprotected(admin, uid)).get(key)
    if secret is None:
        raise CommandError(errno.ENOENT, f"{uid} has no key {key}")
    return {
        "access_key": key,
        "sealed": sealing.seal({"secret_key": secret}, arguments["public_key"]),
        "endpoints": list(dict.fromkeys(it.url for it in (admin.endpoint, *admin.endpoints))),
    }


def _find(admin: Admin, uid: str, **more: bool) -> dict[str, Any] | None:
    try:
        user: dict[str, Any] | None = admin.find("user", {"uid": uid, **more})
    except Refused as error:
        if error.code != errno.EINVAL:  # no user can have such an id
            raise
        return None
    if user is None:
        return None
    # The gateway also finds it under other forms of its id, such as `$name`
    tenant, name = (re.escape(user.get(it, "")) for it in ("tenant", "user_id"))
    usual = rf"{tenant}\${name}" if tenant else name
    with_namespace = rf"{tenant}\$[^$]+\${name}"
    same = uid == user.get("full_user_id") or re.fullmatch(f"{usual}|{with_namespace}", uid)
    return user if same else None


def _planned(admin: Admin, arguments: Arguments, *operations: str) -> dict[str, Any]:
    uid, keys = arguments["uid"], arguments.get("access_keys")
    user = changeable(admin, uid, *operations)
    if keys and _secrets(user).keys().isdisjoint(keys):
        message = f"{uid} was created again, or lost all its keys, after this request was made"
        raise CommandError(errno.EBUSY, message)
    return user


def changeable(admin: Admin, uid: str, *operations: str) -> dict[str, Any]:
    """The user, unless it is protected or a restriction refuses these. Raises CommandError."""
    user = _unprotected(admin, uid)
    require(uid, _restrictions(admin, user), *operations, "update")
    return user


def _unprotected(admin: Admin, uid: str) -> dict[str, Any]:
    user = _find(admin, uid)
    if user is None:
        raise CommandError(errno.ENOENT, f"There is no S3 user {uid}")
    if protection := protection_of(uid, user):
        raise CommandError(errno.EBUSY, refusal_of(uid, protection))
    return user


def _restrictions(admin: Admin, user: Mapping[str, Any]) -> list[dict[str, Any]]:
    return restrictions_of(admin.site, account_user=user.get("account_id"))


def _rate_limits(admin: Admin, uid: str) -> tuple[dict[str, int] | None, dict[str, int]]:
    """The limits that apply, and the limits that are set but disabled."""
    if admin.endpoint.release < RATE_LIMITS_SINCE:
        return None, {}
    found = admin.call("GET", "ratelimit", {"ratelimit-scope": "user", "uid": uid})
    limits = {name: found["user_ratelimit"][f"max_{name}"] for name in _RATES}
    if found["user_ratelimit"]["enabled"]:
        return limits, {}
    return dict.fromkeys(_RATES, 0), {name: value for name, value in limits.items() if value > 0}


def _secrets(user: Mapping[str, Any]) -> dict[str, str]:
    return {key["access_key"]: key["secret_key"] for key in user["keys"]}


def _subuser_of(uid: str, identity: str) -> str | None:
    return identity[len(uid) + 1 :] or None


def _has_subuser(uid: str, user: Mapping[str, Any], name: str) -> bool:
    return any(_subuser_of(uid, each["id"]) == name for each in user["subusers"])


def _parameters(settings: Mapping[str, Any]) -> dict[str, Any]:
    return {name.replace("_", "-"): value for name, value in settings.items()}

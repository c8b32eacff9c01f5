"""Plans for changes of S3 users, their keys and subusers."""

from __future__ import annotations

import re
import secrets
import string
from collections.abc import Iterator, Mapping
from typing import Any

import msgspec

from calamari_agent.protocol.s3_protection import AGENT, refusal_of
from calamari_api.resources import s3_user as api
from calamari_api.resources.preview import Warned
from calamari_api.resources.s3_user import S3RateLimit, S3UserRow, S3UserUpdate
from calamari_api.risks import IN_USE, Risk

from ...cluster import dependents
from ...errors import CalamariError, Conflict, InUse, Invalid, NotFound
from ...requests.factory import RequestFactory
from ...requests.plan import Command, Opening, Plan, risks_of
from . import quota_risks, users
from .gateways import require_gateway
from .plans import (
    command,
    dropped_limits,
    plan,
    quota_changes,
    quota_warnings,
    quota_words,
    require,
)

_SETTINGS = ("display_name", "email", "max_buckets", "suspended")
_UID = re.compile(r"([A-Za-z0-9_]{1,64}\$)?[^$:/\s]([^$:/]{0,126}[^$:/\s])?")
_EMAIL = re.compile(r"[^@\s]+@[^@\s]+")


class Protected(CalamariError):
    status, code, title = 403, "protected", "Protected S3 user"


class NotSupported(Conflict):
    code, title = "not_supported", "Not supported by this Ceph release"


class S3UserRequestFactory(RequestFactory):
    commands = api.RESOURCE.commands

    @staticmethod
    def openings(held: Mapping[str, Any], given: Mapping[str, Any]) -> list[Opening]:
        if held.get("suspended") and given.get("suspended") is False:
            message = f"The keys of {held['id']} work again, and its buckets can be used"
            return [Opening("suspended", held["id"], message, (f"S3 user {held['id']}",))]
        return []

    def create(self, new: api.S3UserCreate) -> Plan:
        uid = checked_uid(new.name)
        settings = {"display_name": users.names_of(uid)[1]} | _settings_of(new)
        require_gateway(self.view)
        # The agent's own user has the restrictions of the zone
        for found in users.inventory(self.view).measured([uid, AGENT]):
            if found.id == uid:
                raise Conflict(f"The S3 user {uid} exists already", field="name")
            require(uid, found.restrictions, "create")
        key = _new_access_key()
        line = _line("user create", uid, {**settings, "access_key": key, "suspended": None})
        commands = [command("user create", line, uid=uid, access_key=key, settings=settings)]
        commands += self._limits(uid, None, new)
        return plan(f"Creating the S3 user {uid}", commands, ["s3_user", uid])

    def update(self, uid: str, change: S3UserUpdate) -> Plan | None:
        user, commands = unprotected(users.inventory(self.view).get(uid)), []
        settings = _settings_of(change, user)
        if "max_buckets" in settings:
            require(uid, user.restrictions, "quota", "max_buckets")
        if "suspended" in settings:
            state = {"suspended": settings.pop("suspended")}
            line = _line("user suspend" if state["suspended"] else "user enable", uid)
            commands.append(command("user modify", line, uid=uid, settings=state))
        if settings:
            line = _line("user modify", uid, settings)
            commands.insert(0, command("user modify", line, uid=uid, settings=settings))
        commands += self._limits(uid, user, change)
        if not commands:
            return None
        require(uid, user.restrictions, "update")
        made = _plan_for(user, f"Changing the S3 user {uid}", *commands)
        made.risks += risks_of(self.openings(msgspec.structs.asdict(user), change.given()))
        made.risks += quota_risks.of_user(self.view, user, change)
        if change.suspended is True and not user.suspended:
            made.risks += self._risks_of_suspending(user)
        made.warnings = list(_warnings(user, change))
        return made

    def delete(self, uid: str) -> Plan:
        user = self._changeable(uid, "delete")
        if user.buckets != 0:
            raise InUse(
                f"{uid} owns {user.buckets} bucket{'' if user.buckets == 1 else 's'}: delete them, "
                "or give them to another user"
            )
        removal = command("user rm", _line("user rm", uid), uid=uid)
        made = _plan_for(user, f"Deleting the S3 user {uid}", removal)
        made.risks += dependents.risks_of_deleting(self.view, "s3_user", uid, uid, ["nfs_export"])
        return made

    def add_key(self, uid: str, arguments: api.S3AddKey) -> Plan:
        user, name, key = self._changeable(uid), arguments.subuser or None, _new_access_key()
        if name:
            _require_subuser(user, name)
        addition = _key_command("key create", uid, subuser=name, access_key=key)
        return _plan_for(user, f"Adding the key {key} to the S3 user {uid}", addition)

    def remove_key(self, uid: str, arguments: api.S3RemoveKey) -> Plan:
        user, key = self._changeable(uid), arguments.access_key
        if not any(each.access_key == key for each in user.keys):
            raise NotFound(f"{uid} has no key {key}", field="access_key")
        line = _line("key rm", uid, {"key_type": "s3", "access_key": key})
        removal = command("key rm", line, uid=uid, access_key=key)
        made = _plan_for(user, f"Deleting the key {key} of the S3 user {uid}", removal)
        made.risks += self._risks_of_deleting(uid, [key])
        return made

    def add_subuser(self, uid: str, arguments: api.S3AddSubuser) -> Plan:
        user, name, access = self._changeable(uid), arguments.subuser, arguments.access
        if any(each.name == name for each in user.subusers):
            raise Conflict(f"{uid} has the subuser {name} already", field="subuser")
        key = _new_access_key()
        addition = _key_command("subuser create", uid, subuser=name, access=access, access_key=key)
        return _plan_for(user, f"Creating the subuser {uid}:{name}", addition)

    def remove_subuser(self, uid: str, arguments: api.S3RemoveSubuser) -> Plan:
        user, name = self._changeable(uid), arguments.subuser
        _require_subuser(user, name)
        keys = [key.access_key for key in user.keys if key.subuser == name]
        line = [*_line("subuser rm", uid, {"subuser": name}), "--purge-keys"]
        removal = command("subuser rm", line, uid=uid, subuser=name)
        made = _plan_for(user, f"Deleting the subuser {uid}:{name}", removal)
        made.risks += self._risks_of_deleting(uid, keys)
        return made

    def _risks_of_deleting(self, uid: str, keys: list[str]) -> Iterator[Risk]:
        for key in keys:
            what = f"The key {key}"
            yield from dependents.risks_of_deleting(self.view, "s3_key", f"{uid}/{key}", what)

    def _risks_of_suspending(self, user: S3UserRow) -> list[Risk]:
        """Return who is locked out beside the user. An object's ACL can admit any client."""
        uid = user.id
        risks = dependents.risks_of_deleting(self.view, "s3_user", uid, uid, ["nfs_export"])
        if user.buckets:
            detail = f"No client could use the buckets of {uid}, not even one with another key"
            risks.append(Risk.of(IN_USE, detail, [f"{uid} by the clients of its buckets"]))
        return risks

    def _changeable(self, uid: str, operation: str = "update") -> S3UserRow:
        user = unprotected(users.inventory(self.view).get(uid))
        require(uid, user.restrictions, operation)
        return user

    def _limits(self, uid: str, user: S3UserRow | None, change: S3UserUpdate) -> Iterator[Command]:
        for scope, prefix in (("user", ""), ("bucket", "bucket_")):
            if limits := quota_changes(user, change, prefix):
                if user:
                    require(uid, user.restrictions, "quota", prefix + next(iter(limits)))
                line = quota_words(scope, f"--uid={uid}", limits)
                yield command("user quota", line, uid=uid, scope=scope, limits=limits)
        if rates := _rate_changes(user, change):
            if (user or users.inventory(self.view).get(AGENT)).rate_limit is None:
                raise NotSupported("Rate limits need Ceph 17 or later", field="rate_limit")
            options = {f"max_{name}": value for name, value in rates.items()}
            line = _line("ratelimit set", uid, {"ratelimit_scope": "user", **options})
            yield command("user ratelimit", line, uid=uid, limits=rates)


def unprotected(user: S3UserRow, field: str | None = None) -> S3UserRow:
    if user.protected:
        raise Protected(refusal_of(user.id, user.protected), field=field)
    return user


def checked_uid(uid: str) -> str:
    if not _UID.fullmatch(uid) or not uid.isprintable():
        raise Invalid(
            "Must be up to 128 characters without : / or $, and without a space at either end. "
            "It may begin with tenant$, where the tenant has only letters, digits and _",
            field="name",
        )
    # The gateway keeps the list of a user's buckets under the name <uid>.buckets
    if uid in (AGENT, "anonymous") or uid.endswith(".buckets"):
        raise Invalid(f"The name {uid} is reserved for Ceph or Calamari", field="name")
    return uid


def _settings_of(change: S3UserUpdate, user: S3UserRow | None = None) -> dict[str, Any]:
    """The settings that differ. The others are not checked, because radosgw-admin accepts more."""
    found = {
        name: value
        for name, value in change.given().items()
        if name in _SETTINGS and value != getattr(user, name, None)
    }
    for name in ("display_name", "email"):
        if not str(found.get(name, "")).isprintable():
            raise Invalid("Must not have control characters", field=name)
    if "email" in found:
        found["email"] = email = found["email"].lower()  # as older gateways store it
        if user and email == (user.email or "").lower():
            del found["email"]
        elif email and not _EMAIL.fullmatch(email):
            raise Invalid("Enter a valid email address.", field="email")
    return found


def _rate_changes(user: S3UserRow | None, change: S3UserUpdate) -> dict[str, int]:
    wanted = change.rate_limit.given() if change.rate_limit else {}
    had = (user and user.rate_limit) or S3RateLimit()
    return {name: it or 0 for name, it in wanted.items() if (it or 0) != getattr(had, name)}


def _warnings(user: S3UserRow, change: S3UserUpdate) -> Iterator[Warned]:
    for prefix in ("", "bucket_"):
        yield from quota_warnings(user, change, prefix)
    if rates := _rate_changes(user, change):
        others = set(S3RateLimit.__struct_fields__) - rates.keys()
        yield from dropped_limits(user, others, "rate_limit")


def _require_subuser(user: S3UserRow, name: str) -> None:
    if not any(each.name == name for each in user.subusers):
        raise NotFound(f"{user.id} has no subuser {name}", field="subuser")


def _key_command(verb: str, uid: str, **options: str | None) -> Command:
    """A command that creates a key, whose secret the gateway generates."""
    line = [*_line(verb, uid, options), "--key-type=s3", "--gen-secret"]
    return command(verb, line, uid=uid, **options)


def _new_access_key() -> str:
    """The plan names the key, so that the agent can tell whether it has created it already."""
    return "".join(secrets.choice(string.ascii_uppercase + string.digits) for _ in range(20))


def _line(verb: str, uid: str, options: Mapping[str, Any] | None = None) -> list[str]:
    given = [(name, value) for name, value in (options or {}).items() if value is not None]
    words = [f"--{name.replace('_', '-')}={value}" for name, value in given]
    return ["radosgw-admin", *verb.split(), f"--uid={uid}", *words]


def _plan_for(user: S3UserRow, headline: str, *commands: Command) -> Plan:
    """The agent uses the keys to tell the user from a later one of the same name."""
    keys = {"access_keys": [key.access_key for key in user.keys]}
    pinned = [(words, {**given, **keys}) for words, given in commands]
    return plan(headline, pinned, ["s3_user", user.id])

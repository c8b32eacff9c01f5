"""Plans for changes of S3 users, their keys and subusers."""

from __future__ import annotations

import re
import secrets
import string
from collections.abc import Iterable, Iterator, Mapping
from typing import Any

import msgspec

from calamari_agent.protocol.s3_protection import AGENT, refusal_of
from calamari_api.resources.preview import Warned
from calamari_api.resources.s3_user import S3RateLimit, S3UserRow

from ...cluster import dependents
from ...errors import CalamariError, Conflict, InUse, Invalid, NotFound
from ...requests.factory import RequestFactory
from ...requests.plan import Command, Opening, Plan
from . import users
from .gateways import require_gateway
from .plans import command, dropped_limits, plan, quota_changes, quota_warnings, quota_words
from .restrictions import require

COMMANDS = ("add_key", "remove_key", "add_subuser", "remove_subuser")
ACCESS = ("read", "write", "readwrite", "full")
_SETTINGS = ("display_name", "email", "max_buckets", "suspended")
_UID = re.compile(r"([A-Za-z0-9_]{1,64}\$)?[^$:/\s]([^$:/]{0,126}[^$:/\s])?")
_EMAIL = re.compile(r"[^@\s]+@[^@\s]+")
_SUBUSER = re.compile(r"[A-Za-z0-9_][A-Za-z0-9_.@-]{0,63}")


class Protected(CalamariError):
    status, code, title = 403, "protected", "Protected S3 user"


class NotSupported(Conflict):
    code, title = "not_supported", "Not in this release of Ceph"


class S3UserRequestFactory(RequestFactory):
    @staticmethod
    def openings(held: Mapping[str, Any], given: Mapping[str, Any]) -> list[Opening]:
        if held.get("suspended") and given.get("suspended") is False:
            message = f"The keys of {held['id']} work again, and its buckets can be used"
            return [Opening("suspended", held["id"], message)]
        return []

    def create(self, attributes: dict[str, Any]) -> Plan:
        uid = checked_uid(attributes.get("name"))
        settings = {"display_name": users.names_of(uid)[1]} | _settings_of(attributes)
        require_gateway(self.view)
        # The agent's own user has the restrictions of the zone
        for found in users.measured(self.view, [uid, AGENT]):
            if found.id == uid:
                raise Conflict(f"The S3 user {uid} exists already", field="name")
            require(uid, found.restrictions, "create")
        key = _new_access_key()
        line = _line("user create", uid, {**settings, "access_key": key, "suspended": None})
        commands = [command("user create", line, uid=uid, access_key=key, settings=settings)]
        commands += self._limits(uid, None, attributes)
        return _plan(f"Creating the S3 user {uid}", uid, *commands)

    def update(self, uid: str, attributes: dict[str, Any]) -> Plan | None:
        user, commands = unprotected(users.inventory(self.view).get(uid)), []
        changes = _settings_of(attributes, user)
        if "max_buckets" in changes:
            require(uid, user.restrictions, "quota", "max_buckets")
        if "suspended" in changes:
            state = {"suspended": changes.pop("suspended")}
            line = _line("user suspend" if state["suspended"] else "user enable", uid)
            commands.append(command("user modify", line, uid=uid, settings=state))
        if changes:
            line = _line("user modify", uid, changes)
            commands.insert(0, command("user modify", line, uid=uid, settings=changes))
        commands += self._limits(uid, user, attributes)
        if not commands:
            return None
        require(uid, user.restrictions, "update")
        made = _plan(f"Changing the S3 user {uid}", uid, *commands)
        made.opens = self.openings(msgspec.structs.asdict(user), attributes)
        made.warnings = list(_warnings(user, attributes))
        return _for(user, made)

    def delete(self, uid: str) -> Plan:
        user = self._changeable(uid, "delete")
        if user.buckets != 0:
            raise InUse(
                f"{uid} owns {user.buckets} bucket{'' if user.buckets == 1 else 's'}: delete them, "
                "or give them to another user"
            )
        dependents.require_unused(self.view, "s3_user", uid, uid, field=None, only=["nfs_export"])
        removal = command("user rm", _line("user rm", uid), uid=uid)
        return _for(user, _plan(f"Deleting the S3 user {uid}", uid, removal))

    def apply(self, uid: str, verb: str, arguments: dict[str, Any]) -> Plan | None:
        user = self._changeable(uid)
        made = self._command(user, verb, arguments)
        member = {"remove_key": "access_key", "remove_subuser": "subuser"}.get(verb)
        force = arguments.get("force") is True
        for each in user.keys:
            if member and getattr(each, member) == arguments[member]:
                key, what = f"{uid}/{each.access_key}", f"The key {each.access_key}"
                dependents.require_unused(self.view, "s3_key", key, what, force)
        return _for(user, made)

    def _command(self, user: S3UserRow, verb: str, arguments: dict[str, Any]) -> Plan:
        uid, name = user.id, arguments.get("subuser")
        if verb == "remove_key":
            return _remove_key(user, arguments.get("access_key"))
        exists = any(each.name == name for each in user.subusers)
        if verb == "add_subuser":
            if exists:
                raise Conflict(f"{uid} has the subuser {name} already", field="subuser")
            return _add_subuser(uid, name, arguments.get("access", "read"))
        if not exists and (name is not None or verb == "remove_subuser"):
            raise NotFound(f"{uid} has no subuser {name}", field="subuser")
        if verb == "remove_subuser":
            line = [*_line("subuser rm", uid, {"subuser": name}), "--purge-keys"]
            removal = command("subuser rm", line, uid=uid, subuser=name)
            return _plan(f"Deleting the subuser {uid}:{name}", uid, removal)
        key = {"subuser": name, "access_key": _new_access_key()}
        line = [*_line("key create", uid, key), "--key-type=s3", "--gen-secret"]
        addition = command("key create", line, uid=uid, **key)
        return _plan(f"Adding the key {key['access_key']} to the S3 user {uid}", uid, addition)

    def valid_commands(self, uids: Iterable[str]) -> dict[str, list[str]]:
        """All: one that does not apply says why, which a 403 would not."""
        return {uid: list(COMMANDS) for uid in uids}

    def _changeable(self, uid: str, operation: str = "update") -> S3UserRow:
        user = unprotected(users.inventory(self.view).get(uid))
        require(uid, user.restrictions, operation)
        return user

    def _limits(
        self, uid: str, user: S3UserRow | None, attributes: Mapping[str, Any]
    ) -> Iterator[Command]:
        for scope, prefix in (("user", ""), ("bucket", "bucket_")):
            if limits := quota_changes(user, attributes, prefix):
                if user:
                    require(uid, user.restrictions, "quota", prefix + next(iter(limits)))
                line = quota_words(scope, f"--uid={uid}", limits)
                yield command("user quota", line, uid=uid, scope=scope, limits=limits)
        if limits := _rate_changes(user, attributes):
            if (user or users.inventory(self.view).get(AGENT)).rate_limit is None:
                raise NotSupported(
                    "This gateway has no rate limits: they came with Ceph 17", field="rate_limit"
                )
            options = {f"max_{name}": value for name, value in limits.items()}
            line = _line("ratelimit set", uid, {"ratelimit_scope": "user", **options})
            yield command("user ratelimit", line, uid=uid, limits=limits)


def unprotected(user: S3UserRow, field: str | None = None) -> S3UserRow:
    if user.protected:
        raise Protected(refusal_of(user.id, user.protected), field=field)
    return user


def checked_uid(uid: object) -> str:
    if not isinstance(uid, str) or not _UID.fullmatch(uid) or not uid.isprintable():
        raise Invalid(
            "Must be up to 128 characters without : / or $, and without a space at either end. "
            "tenant$ may come first, of letters, digits and _",
            field="name",
        )
    # The gateway keeps the list of a user's buckets under the name <uid>.buckets
    if uid in (AGENT, "anonymous") or uid.endswith(".buckets"):
        raise Invalid(f"The name {uid} is reserved for Ceph or Calamari", field="name")
    return uid


def _settings_of(attributes: Mapping[str, Any], user: S3UserRow | None = None) -> dict[str, Any]:
    """Those that differ. The others are not checked, because radosgw-admin accepts more."""
    found = {
        name: attributes[name]
        for name in _SETTINGS
        if attributes.get(name) not in (None, getattr(user, name, None))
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


def _rate_changes(user: S3UserRow | None, attributes: Mapping[str, Any]) -> dict[str, int]:
    wanted = {name: value or 0 for name, value in (attributes.get("rate_limit") or {}).items()}
    had = msgspec.structs.asdict((user and user.rate_limit) or S3RateLimit())
    for name in sorted(wanted.keys() - had.keys()):
        raise Invalid(f"There is no rate limit {name}", field="rate_limit")
    return {name: value for name, value in wanted.items() if value != had[name]}


def _warnings(user: S3UserRow, attributes: Mapping[str, Any]) -> Iterator[Warned]:
    for prefix in ("", "bucket_"):
        yield from quota_warnings(user, attributes, prefix)
    if rates := _rate_changes(user, attributes):
        others = set(S3RateLimit.__struct_fields__) - rates.keys()
        yield from dropped_limits(user, others, "rate_limit")


def _remove_key(user: S3UserRow, key: object) -> Plan:
    if not any(each.access_key == key for each in user.keys):
        raise NotFound(f"{user.id} has no key {key}", field="access_key")
    line = _line("key rm", user.id, {"key_type": "s3", "access_key": key})
    removal = command("key rm", line, uid=user.id, access_key=key)
    return _plan(f"Deleting the key {key} of the S3 user {user.id}", user.id, removal)


def _add_subuser(uid: str, name: object, access: object) -> Plan:
    if not isinstance(name, str) or not _SUBUSER.fullmatch(name):
        raise Invalid("Must be up to 64 letters, digits or _ . @ -", field="subuser")
    if access not in ACCESS:
        raise Invalid(f"Must be one of {', '.join(ACCESS)}", field="access")
    given = {"subuser": name, "access": access, "access_key": _new_access_key()}
    line = [*_line("subuser create", uid, given), "--key-type=s3", "--gen-secret"]
    addition = command("subuser create", line, uid=uid, **given)
    made = _plan(f"Creating the subuser {uid}:{name}", uid, addition)
    message = f"{uid}:{name} gets {access} access to the buckets of {uid}"
    made.opens = [Opening("access", f"{uid}:{name}", message)]
    return made


def _new_access_key() -> str:
    """Chosen here, so that the agent can tell whether it has created it already."""
    return "".join(secrets.choice(string.ascii_uppercase + string.digits) for _ in range(20))


def _line(verb: str, uid: str, options: Mapping[str, Any] | None = None) -> list[str]:
    given = [(name, value) for name, value in (options or {}).items() if value is not None]
    words = [f"--{name.replace('_', '-')}={value}" for name, value in given]
    return ["radosgw-admin", *verb.split(), f"--uid={uid}", *words]


def _for(user: S3UserRow, made: Plan) -> Plan:
    """By its keys, the agent tells the user from a later one of the same name."""
    keys = {"access_keys": [key.access_key for key in user.keys]}
    made.commands = [(words, {**given, **keys}) for words, given in made.commands]
    return made


def _plan(headline: str, uid: str, *commands: Command) -> Plan:
    return plan(headline, commands, ["s3_user", uid])

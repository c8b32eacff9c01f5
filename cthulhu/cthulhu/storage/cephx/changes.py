"""Plans for changes of cephx users. The agent makes each of them safe to repeat."""

from __future__ import annotations

from collections.abc import Iterable, Mapping, Sequence
from typing import Any

from calamari_agent.protocol.cephx import OLD_KEY_TYPE, words_of
from calamari_api.inputs import UNSET
from calamari_api.resources import cephx_user as api
from calamari_api.resources.cephx_user import (
    CephxRotate,
    CephxUserCreate,
    CephxUserUpdate,
)
from calamari_api.resources.preview import Warned
from calamari_api.risks import Risk

from ...cluster import dependents
from ...errors import AgentFailed, Conflict, Invalid
from ...requests.factory import RequestFactory
from ...requests.plan import Opening, Plan, risks_of
from ...requests.query_expectations import AnswerHas
from . import caps, reach, templates, users
from .protection import protection_of, require_unprotected
from .users import User, Users

NEW_KERNELS = "Kernels before Linux 7.0 cannot read a key of the type aes256k"


class CapsChanged(Conflict):
    code, title = "caps_changed", "The caps have changed"


class CephxUserRequestFactory(RequestFactory):
    commands = api.RESOURCE.commands

    def create(self, new: CephxUserCreate) -> Plan:
        if not users.NEW_NAME.fullmatch(name := new.name):
            raise Invalid(
                "Must be `client.` followed by up to 128 letters, digits or _ . @ + -",
                field="name",
            )
        if protection_of(name):
            raise Invalid(f"The name {name} is reserved for Ceph or Calamari", field="name")
        given = templates.plain_caps(new, self.view) if new.caps is UNSET else new.caps
        wanted = caps.merged({}, given)
        known = users.current(self.view)
        if known.find(name):
            raise Conflict(f"{name} already exists", field="name")
        arguments: dict[str, Any] = {"caps": wanted}
        words, for_kernels = ["add", name, *words_of(wanted)], bool(new.pool or new.fs)
        if new.key_type is not UNSET:
            arguments["key_type"] = _allowed(known, new.key_type)
        elif for_kernels and OLD_KEY_TYPE in (known.key_types or ()):
            arguments |= {"key_type": OLD_KEY_TYPE, "or_preferred": True}
        if "key_type" in arguments and known.key_types != [OLD_KEY_TYPE]:
            words.append(f"--key-type={arguments['key_type']}")
        plan = _plan(
            f"Creating the cephx user {name}",
            ("add", name, arguments),
            words,
            [_has(name, caps=wanted)],
            about=["cephx_user", name],
        )
        if for_kernels and known.key_types and arguments.get("key_type") != OLD_KEY_TYPE:
            plan.warnings.append(Warned("key_type", NEW_KERNELS))
        return self._with_risks(plan, name, {}, wanted)

    @staticmethod
    def openings(held: Mapping[str, Any], given: Mapping[str, Any]) -> list[Opening]:
        name, found = given["name"], []
        for service, cap in given.get("caps", {}).items():
            unlimited = reach.unlimited(service, cap)
            grants = caps.gained(held["caps"].get(service, ""), cap) if held else unlimited
            if not grants:
                continue
            message = f"{name} gains {service} '{', '.join(grants)}'"
            if not set(grants).isdisjoint(unlimited):
                message += f", with which it can {reach.power_of(service)}"
            about = tuple(f"{name} {service} {grant}" for grant in grants)
            found.append(Opening(f"caps.{service}", name, message, about))
        return found

    def _with_risks(
        self, plan: Plan, name: str, held: Mapping[str, Any], wanted: Mapping[str, str]
    ) -> Plan:
        plan.risks += risks_of(self.openings(held, {"name": name, "caps": wanted}))
        missing = caps.pools_in(wanted["osd"]) - {pool.name for pool in self.view.osd_map.pools}
        plan.warnings += [Warned("caps.osd", f"There is no pool {it}") for it in sorted(missing)]
        return plan

    def update(self, name: str, change: CephxUserUpdate) -> Plan | None:
        user, given = self._changeable(name), change.caps
        # `ceph auth add` can make a user without caps, which `merged` refuses
        wanted = user.caps if given in ({}, user.caps) else caps.merged(user.caps, given)
        if wanted == user.caps:
            return None
        previous = user.caps if change.previous_caps is UNSET else change.previous_caps
        if caps.present(caps.by_service(previous, "previous_caps")) != caps.present(user.caps):
            raise CapsChanged(
                f"The caps of {name} have changed meanwhile: read them again", field="previous_caps"
            )
        plan = _plan(
            f"Changing the caps of {name}",
            ("caps", name, {"caps": wanted, "before": user.caps, "key_created": user.key_created}),
            ["caps", name, *words_of(wanted)],
            [_has(name, caps=wanted)],
        )
        lost = [
            f"{service} '{', '.join(grants)}'"
            for service, cap in user.caps.items()
            if (grants := caps.gained(wanted.get(service, ""), cap))
        ]
        if lost:
            plan.risks += self._risks_to_clients(name, f"{name} loses {' and '.join(lost)}, but")
        return self._with_risks(plan, name, {"caps": user.caps}, wanted)

    def delete(self, name: str) -> Plan:
        return self.remove(name)

    def valid_commands(self, names: Iterable[str]) -> dict[str, list[str]]:
        own = users.recent(self.view).value.own
        return {name: [] if protection_of(name, own) else list(self.commands) for name in names}

    def discard_key(self, name: str) -> Plan | None:
        user = self._changeable(name)
        if user.pending_created is None:
            return None
        return _plan(
            f"Discarding the pending key of {name}",
            ("discard", name, {"pending_created": user.pending_created}),
            ["clear-pending", name],
            [_has(name, key_created=user.key_created, pending_created=None)],
        )

    def commit_key(self, name: str) -> Plan | None:
        if (pending := self._changeable(name).pending_created) is None:
            return None
        return _plan(
            f"Replacing the key of {name} with its pending key",
            ("commit", name, {"pending_created": pending}),
            ["commit-pending", name],
            [_has(name, key_created=pending)],
            risks=self._risks_to_clients(name),
        )

    def remove(self, name: str) -> Plan:
        user = self._changeable(name)
        return _plan(
            f"Deleting the cephx user {name}",
            ("rm", name, {"key_created": user.key_created}),
            ["rm", name],
            [_has(name, present=False)],
            risks=self._risks_to_clients(name),
        )

    def rotate(self, name: str, arguments: CephxRotate) -> Plan | None:
        user = self._changeable(name)
        old = {"key_created": user.key_created}
        key_type = _allowed(users.recent(self.view).value, arguments.key_type or user.key_type)
        how = {"immediately": arguments.immediately, "key_type": key_type}
        command = ("rotate", name, {**old, **how})
        if arguments.immediately:
            # No single command does this on all releases.
            proof = [_has(name), _has(name, False, **old)]
            return _plan(
                f"Replacing the key of {name}",
                command,
                [],
                proof,
                risks=self._risks_to_clients(name),
            )
        if not users.recent(self.view).value.pending_keys:
            raise Conflict(
                "This cluster has no pending keys, which need Ceph 18. The key can only be "
                "replaced immediately: clients then cannot connect until they have the new one",
                field="immediately",
            )
        if user.pending_created is not None:
            return None
        return _plan(
            f"Creating a pending key for {name}",
            command,
            ["get-or-create-pending", name],
            [_has(name), _has(name, False, **old, pending_created=None)],
        )

    def _changeable(self, name: str) -> User:
        known = users.current(self.view)
        require_unprotected(name, known.own)
        return known.get(name)

    def _risks_to_clients(self, name: str, what: str = "") -> list[Risk]:
        return dependents.risks_of_deleting(self.view, "cephx_user", name, what or name)


def _allowed(known: Users, key_type: str | None) -> str | None:
    """Return the type if a new key can have it. Raises Conflict, or AgentFailed."""
    if known.key_types is None:
        raise AgentFailed(
            "The agent cannot choose the type of a key, because it is older than this server "
            "(saltutil.sync_all updates it)"
        )
    if key_type and key_type not in known.key_types:
        raise Conflict(
            f"This cluster allows no key of the type {key_type}: set key_type to "
            f"{' or '.join(known.key_types)} if the user's clients can read that",
            field="key_type",
        )
    return key_type


def _plan(
    headline: str,
    command: tuple[str, str, Mapping[str, Any]],
    words: Sequence[str],
    proof: Sequence[AnswerHas],
    about: Sequence[str] = (),
    risks: Sequence[Risk] = (),
) -> Plan:
    """`words` follow `ceph auth` in the equivalent command line."""
    verb, name, arguments = command
    line = ["ceph", "auth", *words] if words else []
    return Plan(
        kind="rados",
        headline=headline,
        commands=[(f"calamari cephx {verb}", {"entity": name, **arguments, "__words__": line})],
        asks=list(proof),
        about=list(about),
        risks=list(risks),
    )


def _has(name: str, present: bool = True, **facts: Any) -> AnswerHas:
    return AnswerHas(
        (users.LIST, {"entity": name}), {"users": [{"entity": name, **facts}]}, present
    )

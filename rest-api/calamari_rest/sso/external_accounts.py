"""Keeps Calamari's user in step with what the provider says about the person."""

from __future__ import annotations

import re
import unicodedata
from datetime import UTC, datetime, timedelta
from itertools import chain, count
from typing import Any, Final

from django.contrib.auth.models import User
from django.core.exceptions import ValidationError
from django.core.validators import validate_email
from django.db import IntegrityError, transaction
from django.utils import timezone

from calamari_rest.accounts import end_logins
from calamari_rest.limits import MGR_USER
from calamari_rest.models import ExternalAccount
from calamari_rest.roles import Role, assign_role, assigned_role, role_named
from cthulhu.persistence.audit import API, AuditRecord, clean, summary_limit

from .identity import Identity, Refused
from .options import OidcOptions, Options

MAX_NAME: Final = 130
"""Leaves room for a suffix."""
MAX_EMAIL: Final = 254
INVISIBLE_MARK: Final = re.compile("VARIATION SELECTOR|JOINER|INHERENT|FILLER")


def admit(identity: Identity, options: Options) -> User:
    """The user of a person whom the provider has just authenticated. Raises Refused."""
    try:
        user = _known_or_new(identity, options)
    except IntegrityError:  # two first logins at once
        user = _known_or_new(identity, options)
    name = user.username if user else identity.name
    if user is None or identity.role is None:
        groups = "; ".join(identity.groups) or "none"
        why = identity.groups_problem or f"The groups: {groups}"
        raise Refused("no_role", f"No group maps to a role. {why}", name)
    if assigned_role(user) is Role.NONE:
        raise Refused("no_role", f"The role {identity.role} does not exist", name)
    if not user.is_active:
        raise Refused("disabled", "The user is disabled in Calamari", name)
    return user


@transaction.atomic
def _known_or_new(identity: Identity, options: Options) -> User | None:
    key = {"source": identity.source, "issuer": identity.issuer, "subject": identity.subject}
    account = ExternalAccount.objects.select_for_update().filter(**key).first()
    if account is None:
        if identity.role is None:
            return None
        account = ExternalAccount(user=User.objects.create_user(_free_name(identity)), **key)
    follow(account, identity, options)
    return account.user


def _free_name(identity: Identity) -> str:
    """It never changes afterwards: the audit trail knows users by name."""
    name = re.sub(r"[^\w.@+-]", _replacement, User.normalize_username(identity.name))[:MAX_NAME]
    marked = f"{name}+{identity.source}"
    names = chain((name, marked), (f"{marked}{number}" for number in count(2)))
    # That user is created only by the first `ceph calamari login`.
    allowed = (it for it in names if it.lower() != MGR_USER)
    return next(it for it in allowed if not User.objects.filter(username__iexact=it).exists())


def _replacement(found: re.Match[str]) -> str:
    """Many scripts write vowels as combining marks. An invisible one would imitate another name."""
    is_mark = unicodedata.category(found[0]) in ("Mn", "Mc")
    return found[0] if is_mark and not INVISIBLE_MARK.search(unicodedata.name(found[0])) else "_"


def follow(account: ExternalAccount, identity: Identity, options: Options) -> None:
    """Call it in a transaction that has locked the account."""
    account.groups = list(identity.groups)
    if identity.role is None:
        close(account, identity.groups_problem or "No group maps to a role")
        return
    now = account.answered = timezone.now()
    account.credential, account.refresh_unanswered = identity.credential, False
    if isinstance(options, OidcOptions) and not identity.credential:
        account.next_check = None
        account.trusted_until = now + timedelta(seconds=options.lifetime)
    else:
        account.next_check = now + timedelta(seconds=options.recheck)
        account.trusted_until = account.next_check + timedelta(seconds=options.grace)
    if identity.login_expires is not None:
        expires = datetime.fromtimestamp(identity.login_expires, UTC)
        account.trusted_until = min(account.trusted_until, expires)
    account.save()
    user, email = account.user, _valid_email(identity.email)
    if user.email != email:
        user.email = email
        user.save(update_fields=["email"])
    before, role = assigned_role(user), role_named(identity.role) or Role.NONE
    if str(role) != str(before):
        assign_role(user, role)
        _record_change(account, f"The role changes from {before} to {role}")


def suspend(account: ExternalAccount, reason: str) -> None:
    """Refuse its sessions and tokens until the next login."""
    account.trusted_until = account.answered = timezone.now()
    account.next_check, account.credential = None, ""
    account.save()
    _record_change(account, reason)


def close(account: ExternalAccount, reason: str) -> None:
    suspend(account, f"{reason}: sessions and tokens have ended")
    assign_role(account.user, Role.NONE)
    end_logins(account.user)


def _valid_email(text: str) -> str:
    try:
        validate_email(text)
    except ValidationError:
        return ""
    return text if len(text) <= MAX_EMAIL else ""


def _record_change(account: ExternalAccount, summary: str) -> None:
    path = f"/api/v2/user/{account.user.pk}"
    record(account.user.username, summary, method=account.source.upper(), path=path, status=200)


def record(user: str, summary: str, **fields: Any) -> None:
    """A row of the audit trail. Raises DatabaseError."""
    AuditRecord.objects.create(
        source=API,
        when=timezone.now(),
        user=clean(user, 150),
        summary=clean(summary, summary_limit(fields.get("code", ""))),
        **fields,
    )

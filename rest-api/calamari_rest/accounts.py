"""Changes to user accounts, shared by the API and calamari-ctl."""

from __future__ import annotations

from django.contrib.auth import SESSION_KEY
from django.contrib.auth.models import User
from django.contrib.sessions.models import Session
from django.db import transaction
from django.db.models import QuerySet
from django.utils import timezone

from .models import ApiToken, ExternalAccount
from .roles import AnyRole, Role, assign_role

LOCAL = "local"


class LastSuperuser(Exception):
    """No other active local superuser would remain."""


class ManagedByProvider(Exception):
    """Name, email, password and role of this user come from single sign-on."""


def local_users() -> QuerySet[User]:
    # No join: PostgreSQL cannot lock its nullable side.
    return User.objects.exclude(pk__in=ExternalAccount.objects.values("user"))


def source_of(user: User) -> str:
    """local, ldap or oidc."""
    return user.external.source if hasattr(user, "external") else LOCAL


def require_local(user: User) -> None:
    if (source := source_of(user)) != LOCAL:
        raise ManagedByProvider(
            f"{user.username} comes from [{source}], which decides on name, email, password and role"
        )


def require_another_superuser(user: User) -> None:
    """Raises LastSuperuser when `user` is the only one who can log in without a provider. Call it
    in a transaction: two superusers who remove each other at once must not both succeed."""
    superusers = local_users().select_for_update().filter(is_superuser=True, is_active=True)
    remaining = {superuser.pk for superuser in superusers}
    if remaining == {user.pk}:
        raise LastSuperuser(user.get_username())


def change_role(user: User, role: AnyRole) -> None:
    """Raises LastSuperuser, and Group.DoesNotExist for a role that has just been deleted."""
    with transaction.atomic():
        if role is not Role.SUPERUSER:
            require_another_superuser(user)
        assign_role(user, role)


def disable(user: User) -> None:
    """Block a user; `enable` does not restore sessions and tokens. Raises LastSuperuser."""
    with transaction.atomic():
        require_another_superuser(user)
        user.is_active = False
        user.save(update_fields=["is_active"])
        end_logins(user)


def enable(user: User) -> None:
    user.is_active = True
    user.save(update_fields=["is_active"])


def delete(user: User) -> None:
    """Raises LastSuperuser."""
    with transaction.atomic():
        require_another_superuser(user)
        end_logins(user)
        user.delete()


def set_password(user: User, password: str) -> None:
    """Ends all sessions (they are bound to the old password) and revokes all tokens: anyone who
    knew the old password may have created some."""
    with transaction.atomic():
        user.set_password(password)
        user.save(update_fields=["password"])
        ApiToken.objects.filter(user=user).delete()


def end_logins(user: User) -> None:
    """End a user's sessions and tokens. Only its data names a session's user: all are read."""
    ApiToken.objects.filter(user=user).delete()
    active = Session.objects.filter(expire_date__gt=timezone.now())
    for session in active.iterator():
        if session.get_decoded().get(SESSION_KEY) == str(user.pk):
            session.delete()

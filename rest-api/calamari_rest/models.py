"""The REST API's own tables: tokens, external accounts, custom roles, boards and the audit trail."""

from __future__ import annotations

import hashlib
import secrets
from datetime import timedelta
from typing import Any, Final

from django.conf import settings
from django.contrib.auth.models import Group, User
from django.db import models
from django.utils import timezone

from cthulhu.persistence.audit import AuditRecord

__all__ = ["ApiToken", "AuditRecord", "CustomRole", "ExternalAccount", "MetricsBoard"]

TOKEN_BYTES: Final = 32
KEY_LENGTH: Final = 15
"""Length of the prefix that identifies a token; it cannot authenticate."""


class ApiToken(models.Model):
    """Authenticates its user in `Authorization: Token ...`. Only its digest is stored."""

    digest = models.CharField(max_length=128, primary_key=True)
    token_key = models.CharField(max_length=25, db_index=True)
    user = models.ForeignKey(User, on_delete=models.CASCADE, related_name="auth_token_set")
    created = models.DateTimeField(auto_now_add=True)
    expiry = models.DateTimeField(null=True, blank=True)
    name = models.CharField(max_length=100, blank=True, default="")
    read_only = models.BooleanField(default=False)
    last_used = models.DateTimeField(null=True)
    """Accurate to authentication.LAST_USED_RESOLUTION."""
    clusters = models.JSONField(null=True)
    """The fsids that it is limited to (limits.py); null: all that its user's role has."""

    class Meta:
        app_label = "calamari_rest"
        db_table = "calamari_api_token"

    @classmethod
    def issue(
        cls,
        user: User,
        name: str = "",
        read_only: bool = False,
        lasting: timedelta | None = None,
        clusters: list[str] | None = None,
    ) -> tuple[ApiToken, str]:
        """A new record, and the token itself, which cannot be recovered later."""
        text = secrets.token_hex(TOKEN_BYTES)
        made = cls.objects.create(
            digest=digest_of(text),
            token_key=text[:KEY_LENGTH],
            user=user,
            expiry=None if lasting is None else timezone.now() + lasting,
            name=name,
            read_only=read_only,
            clusters=clusters,
        )
        return made, text

    def row(self) -> dict[str, Any]:
        return {
            "id": self.token_key,
            "name": self.name,
            "read_only": self.read_only,
            "created": self.created,
            "expiry": self.expiry,
            "last_used": self.last_used,
            "user": self.user.get_username(),
            "clusters": self.clusters,
        }


def digest_of(token: str) -> str:
    """Tokens are long and random, so a fast digest is safe."""
    return hashlib.sha512(token.encode()).hexdigest()


class ExternalAccount(models.Model):
    """Makes a user one of single sign-on (sso/)."""

    user = models.OneToOneField(
        User, on_delete=models.CASCADE, primary_key=True, related_name="external"
    )
    source = models.CharField(max_length=16)
    issuer = models.TextField()
    """Empty for LDAP."""
    subject = models.TextField()
    """OpenID Connect's `sub`, or the entry's UUID."""
    groups = models.JSONField(default=list)
    answered = models.DateTimeField()
    """When the provider last said anything about it."""
    trusted_until = models.DateTimeField()
    """Sessions and tokens are refused afterwards."""
    next_check = models.DateTimeField(null=True)
    """Null: only a login can confirm it."""
    credential = models.TextField(default="")
    """The refresh token, encrypted."""
    refresh_unanswered = models.BooleanField(default=False)
    """The refresh token has been sent, and no successor has been stored."""

    class Meta:
        app_label = "calamari_rest"
        db_table = "calamari_external_account"
        constraints = [
            models.UniqueConstraint(fields=["source", "issuer", "subject"], name="external_person"),
        ]


class CustomRole(models.Model):
    """The permissions of a group's members. The group has the role's name; a group that has no row
    here and is not a built-in role grants nothing."""

    group = models.OneToOneField(
        Group, on_delete=models.CASCADE, primary_key=True, related_name="custom_role"
    )
    description = models.CharField(max_length=500, blank=True, default="")
    grants = models.JSONField(default=dict)
    """Scope to a list of permissions (scopes.py)."""
    clusters = models.JSONField(null=True)
    """The fsids that it is limited to (limits.py); null: all clusters."""

    class Meta:
        app_label = "calamari_rest"
        db_table = "calamari_custom_role"


class MetricsBoard(models.Model):
    """A user's saved set of graphs."""

    owner = models.ForeignKey(settings.AUTH_USER_MODEL, on_delete=models.CASCADE)
    name = models.CharField(max_length=100)
    shared = models.BooleanField(default=False)
    content = models.JSONField()
    """`graphs`, `from`, `until`, `compare` and `variables`, as the API shows them."""
    created = models.DateTimeField(auto_now_add=True)
    changed = models.DateTimeField(auto_now=True)

    class Meta:
        app_label = "calamari_rest"
        db_table = "calamari_metrics_board"
        constraints = [
            models.UniqueConstraint(fields=["owner", "name"], name="metrics_board_name"),
        ]

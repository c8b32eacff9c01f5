"""What the REST API itself keeps: API tokens, the audit trail, roles
(role_models.py), and boards of graphs (metrics/board_models.py)."""

from __future__ import annotations

import hashlib
import secrets
from datetime import timedelta
from typing import Any, Final

from django.contrib.auth.models import User
from django.db import models
from django.utils import timezone

from cthulhu.persistence.audit import AuditRecord

from .metrics.board_models import MetricsBoard
from .role_models import CustomRole

__all__ = ["ApiToken", "AuditRecord", "CustomRole", "MetricsBoard"]

TOKEN_BYTES: Final = 32
KEY_LENGTH: Final = 15
"""So many of a token's first characters are its name, which opens nothing."""


class ApiToken(models.Model):
    """A token that stands for its user in `Authorization: Token ...`. Only its digest is kept."""

    digest = models.CharField(max_length=128, primary_key=True)
    token_key = models.CharField(max_length=25, db_index=True)
    user = models.ForeignKey(User, on_delete=models.CASCADE, related_name="auth_token_set")
    created = models.DateTimeField(auto_now_add=True)
    expiry = models.DateTimeField(null=True, blank=True)
    name = models.CharField(max_length=100, blank=True, default="")
    read_only = models.BooleanField(default=False)
    last_used = models.DateTimeField(null=True)
    """Within a minute (authentication.USE_NOTED_EACH)."""

    class Meta:
        app_label = "calamari_rest"
        db_table = "calamari_api_token"

    @classmethod
    def issue(
        cls, user: User, name: str = "", read_only: bool = False, lasting: timedelta | None = None
    ) -> tuple[ApiToken, str]:
        """A new one, and the text that its owner must keep: nobody can tell it again."""
        text = secrets.token_hex(TOKEN_BYTES)
        made = cls.objects.create(
            digest=digest_of(text),
            token_key=text[:KEY_LENGTH],
            user=user,
            expiry=None if lasting is None else timezone.now() + lasting,
            name=name,
            read_only=read_only,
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
        }


def digest_of(token: str) -> str:
    """A token is long and random, so that a fast digest is safe."""
    return hashlib.sha512(token.encode()).hexdigest()

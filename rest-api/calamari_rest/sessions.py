"""SESSION_ENGINE: sessions in the database, read through the cache of `auth_cache`."""

from __future__ import annotations

from typing import Any

from django.contrib.sessions.backends import db
from django.contrib.sessions.models import Session
from django.utils import timezone

from cthulhu.persistence import pruning

from .auth_cache import auth_cache, changed


class SessionStore(db.SessionStore):
    def load(self) -> dict[str, Any]:
        def read() -> dict[str, Any] | None:
            return super(SessionStore, self).load() or None

        return dict(auth_cache.get("session", self.session_key, read) or {})

    def save(self, must_create: bool = False) -> None:
        super().save(must_create)
        changed()

    @classmethod
    def clear_expired(cls) -> None:
        """Delete the expired sessions in batches. Django would use one transaction."""
        expired = Session.objects.filter(expire_date__lt=timezone.now())
        pruning.repeat(lambda: pruning.delete_batch(expired))

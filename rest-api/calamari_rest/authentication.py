"""One class authenticates both sessions and tokens, so that a failure is always a 403.

The original API returns 403, never 401, to anonymous clients; Django REST framework does that as
long as the first authenticator has no challenge.
"""

from __future__ import annotations

import logging
from copy import copy
from datetime import timedelta
from hmac import compare_digest
from typing import Any

from django.contrib.auth.backends import ModelBackend
from django.contrib.auth.models import User
from django.db import DatabaseError
from django.utils import timezone
from rest_framework.authentication import SessionAuthentication
from rest_framework.exceptions import AuthenticationFailed
from rest_framework.request import Request

from .auth_cache import auth_cache
from .models import KEY_LENGTH, ApiToken, digest_of

logger = logging.getLogger(__name__)

LAST_USED_RESOLUTION = timedelta(minutes=1)
UNCONFIRMED = (
    "The identity provider has not confirmed this token's user lately. "
    "The token works again when it does, or after the user's next login."
)


class CalamariAuthentication(SessionAuthentication):
    """`Authorization: Token <token>` wins over a session, and needs no CSRF token."""

    def authenticate(self, request: Request) -> tuple[User, Any] | None:
        scheme, _, token = request.META.get("HTTP_AUTHORIZATION", "").partition(" ")
        if scheme.lower() == "token":
            found = find_token(token.strip())
            return copy(found.user), found
        return super().authenticate(request)


def find_token(text: str) -> ApiToken:
    """The unexpired token of an active user. Raises AuthenticationFailed."""
    if text and text.isascii():
        digest = digest_of(text)
        found: ApiToken | None = auth_cache.get("token", digest, lambda: _read_token(text, digest))
        alive = found is not None and (found.expiry is None or found.expiry > timezone.now())
        if found is not None and alive and found.user.is_active:
            if not is_trusted(found.user):
                raise AuthenticationFailed(UNCONFIRMED)
            return found
    raise AuthenticationFailed("Invalid token.")


def _read_token(text: str, digest: str) -> ApiToken | None:
    key = text[:KEY_LENGTH]
    candidates = ApiToken.objects.filter(token_key=key).select_related("user__external")
    for candidate in candidates.prefetch_related("user__groups__custom_role"):
        if compare_digest(digest, candidate.digest):
            _record_use(candidate)
            return candidate
    return None


def _record_use(token: ApiToken) -> None:
    """Rate-limited, and a failure never fails the API call."""
    now = timezone.now()
    if token.last_used is not None and token.last_used > now - LAST_USED_RESOLUTION:
        return
    try:
        # Sends no signal: the authentication cache stays valid.
        ApiToken.objects.filter(pk=token.pk).update(last_used=now)
    except DatabaseError as error:
        logger.warning("Could not record the use of a token: %s", error)


class UserBackend(ModelBackend):
    """Loads a session's user with its groups, which every API call needs."""

    def get_user(self, user_id: int) -> User | None:
        found: User | None = auth_cache.get("user", user_id, lambda: _read_user(user_id))
        if found is None or not self.user_can_authenticate(found) or not is_trusted(found):
            return None
        # A copy: the request may change its user and fail to save it.
        return copy(found)


def _read_user(user_id: int) -> User | None:
    users = User.objects.select_related("external").prefetch_related("groups__custom_role")
    return users.filter(pk=user_id).first()


def is_trusted(user: User) -> bool:
    """A user of single sign-on counts only while the provider's last answer does."""
    return not hasattr(user, "external") or user.external.trusted_until > timezone.now()

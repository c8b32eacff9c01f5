"""Decides who checks a password: Calamari or the directory."""

from __future__ import annotations

import logging

from axes.utils import reset as reset_failures
from django.contrib.auth import authenticate
from django.contrib.auth.backends import BaseBackend
from django.contrib.auth.models import AbstractBaseUser, User
from django.http import HttpRequest
from django.views.decorators.debug import sensitive_variables

from calamari_rest.accounts import local_users
from calamari_rest.problems import ProblemError
from calamari_rest.remote import remote_address

from .external_accounts import admit
from .identity import Refused, Unavailable, normalized_name
from .options import LDAP, LdapOptions, configured

logger = logging.getLogger(__name__)


@sensitive_variables()
def user_with_password(request: HttpRequest, name: str, password: str) -> AbstractBaseUser | None:
    """A local user's password never goes to the directory. Raises a 403 or 503 problem."""
    if LDAP not in configured() or local_users().filter(username__iexact=name).exists():
        return authenticate(request, username=name, password=password)
    typed, name = name, normalized_name(name)
    try:
        user = authenticate(request, username=name, typed=typed, directory_password=password)
    except Refused as error:
        raise ProblemError(403, error.code, str(error)) from error
    except Unavailable as error:
        logger.error("No login by LDAP: %s", error)
        detail = "The directory is unavailable; `calamari-ctl sso check` says why"
        raise ProblemError(
            503, "provider_unavailable", detail, headers={"Retry-After": "10"}
        ) from error
    if user is not None and name:
        # axes resets the count of the user's name in Calamari, which may be another.
        reset_failures(ip=remote_address(request), username=name)
    return user


class DirectoryBackend(BaseBackend):
    """One of Django's backends, so that axes counts its failures and locks out before it runs."""

    @sensitive_variables()
    def authenticate(  # type: ignore[override]
        self, request: HttpRequest, username: str, typed: str, directory_password: str
    ) -> User | None:
        from .directory import ask

        options = LdapOptions()
        identity = ask(options, lambda directory: directory.log_in(typed, directory_password))
        return admit(identity, options) if identity else None

"""The browser's way to the OpenID Connect provider, and back."""

from __future__ import annotations

import logging
from typing import Final
from urllib.parse import urlencode

from django.contrib.auth import login
from django.http import Http404, HttpRequest, HttpResponse, HttpResponseRedirect
from django.utils.http import url_has_allowed_host_and_scheme
from django.views.decorators.cache import never_cache
from django.views.decorators.http import require_GET

from calamari_rest.links import public_path, public_url
from calamari_rest.remote import remote_address

from .external_accounts import admit, record
from .identity import Refused, Unavailable
from .options import OIDC, OidcOptions, configured

logger = logging.getLogger(__name__)

CALLBACK: Final = "/sso/callback"
COOKIE: Final = "calamari_sso_"
"""Followed by the state, so that each tab has its own. It ties the reply to the browser that
asked, and any worker can read it."""
LOGIN_SECONDS: Final = 900
MAX_NEXT: Final = 1000
UNCHECKED: Final = "No refresh token was issued, so a closed account works for lifetime_seconds"


@require_GET
@never_cache
def begin(request: HttpRequest) -> HttpResponse:
    _require_oidc()
    return _to_provider(request, _own_page(request.GET.get("next", "")), 0)


def _to_provider(request: HttpRequest, page: str, attempt: int) -> HttpResponse:
    from .oidc import Provider, seal

    try:
        begun = Provider(OidcOptions()).begin(public_url(request, CALLBACK), attempt)
    except Unavailable as error:
        logger.error("No login by OpenID Connect: %s", error)
        return _login_page("provider_unavailable", page)
    response = HttpResponseRedirect(begun.pop("url"))
    response.set_cookie(
        COOKIE + begun["state"],
        seal("login", {**begun, "next": page, "attempt": attempt}),
        max_age=LOGIN_SECONDS,
        path=public_path(CALLBACK),
        httponly=True,
        samesite="Lax",
    )
    return response


@require_GET
@never_cache
def callback(request: HttpRequest) -> HttpResponse:
    _require_oidc()
    from .oidc import Provider, ScopeRefused, unseal

    state = request.GET.get("state", "")
    begun = unseal("login", request.COOKIES.get(COOKIE + state, ""), LOGIN_SECONDS)
    if begun is None or begun["state"] != state:
        _record(request, 401, "invalid_state", "This browser has not begun this login, or long ago")
        return _login_page("invalid_state", public_path("/"))
    response: HttpResponse
    try:
        options = OidcOptions()
        reply = {name: request.GET.get(name, "") for name in request.GET}
        provider = Provider(options)
        identity = provider.finish(public_url(request, CALLBACK), begun, reply)
        user = admit(identity, options)
    except Refused as error:
        attempt = begun.get("attempt", 0) + 1
        if isinstance(error, ScopeRefused) and attempt < len(provider.scopes):
            response = _to_provider(request, begun["next"], attempt)
        else:
            _record(request, 403 if error.name else 401, error.code, str(error), error.name)
            response = _login_page(error.code, begun["next"])
    except Unavailable as error:
        logger.error("No login by OpenID Connect: %s", error)
        _record(request, 503, "provider_unavailable", "The log says why")
        response = _login_page("provider_unavailable", begun["next"])
    else:
        summary = f"Subject {identity.subject}"
        if not identity.credential:
            summary += f". {UNCHECKED}"
            logger.warning("The login of %s: %s", user.username, UNCHECKED)
        # First: no login without a trace
        _record(request, 200, "", summary, user.username)
        login(request, user, backend="calamari_rest.authentication.UserBackend")
        response = HttpResponseRedirect(begun["next"])
    response.delete_cookie(COOKIE + state, path=public_path(CALLBACK))
    return response


def _require_oidc() -> None:
    if OIDC not in configured():
        raise Http404


def _own_page(wanted: str) -> str:
    home = public_path("/")
    is_ours = wanted.startswith(home) and url_has_allowed_host_and_scheme(wanted, None)
    is_page = wanted.isprintable() and not wanted.startswith((f"{home}login", f"{home}sso/"))
    return wanted if is_ours and is_page and len(ascii(wanted)) <= MAX_NEXT else home


def _login_page(code: str, page: str) -> HttpResponse:
    return HttpResponseRedirect(public_path(f"/login?{urlencode({'refused': code, 'next': page})}"))


def _record(request: HttpRequest, status: int, code: str, summary: str, user: str = "") -> None:
    """Without the query, which holds the authorization code."""
    address = remote_address(request)
    record(
        user, summary, method="GET", path=CALLBACK, remote_address=address, status=status, code=code
    )

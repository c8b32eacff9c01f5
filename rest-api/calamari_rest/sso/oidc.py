"""Asks an OpenID Connect provider: the authorization code flow with PKCE, and refresh tokens."""

from __future__ import annotations

import json
import time
from base64 import urlsafe_b64encode
from collections.abc import Callable, Iterator, Mapping
from contextlib import contextmanager
from functools import partial
from typing import Any, Final
from urllib.parse import parse_qs, urlsplit

import requests
from authlib.integrations.base_client import (
    BaseApp,
    FrameworkIntegration,
    OAuth2Mixin,
    OAuthError,
    OpenIDMixin,
)
from authlib.integrations.base_client.errors import InvalidIDTokenError, InvalidUserInfoError
from authlib.integrations.requests_client import OAuth2Session
from cryptography.fernet import Fernet, InvalidToken
from django.utils.crypto import salted_hmac
from requests.adapters import HTTPAdapter

from .identity import Identity, Refused, Unavailable, waiting_for
from .options import OIDC, OidcOptions, is_protected

Claims = Mapping[str, Any]

CLOCK_SKEW: Final = 60
MAX_SUBJECT: Final = 255
SCOPES: Final = ("profile", "email")
OFFLINE: Final = "offline_access"
SCOPES_IF_OFFERED: Final = (("groups", OFFLINE), (OFFLINE,), ("groups",), ())
"""Tried in this order: a provider also lists scopes that this client or user may not have."""
ENDPOINTS: Final = ("authorization_endpoint", "token_endpoint", "jwks_uri")


class ScopeRefused(Refused):
    """A login with fewer scopes may succeed."""

    def __init__(self, said: str) -> None:
        super().__init__("denied", f"The provider says: {said}")


def seal(purpose: str, content: Claims) -> str:
    """Encrypted with the server's secret key."""
    return _cipher(purpose).encrypt(json.dumps(content).encode()).decode().rstrip("=")


def unseal(purpose: str, text: str, max_age: int | None = None) -> Claims | None:
    """None if it is forged, too old, or from before the key was changed."""
    padded = text + "=" * (-len(text) % 4)
    try:
        content: Claims = json.loads(_cipher(purpose).decrypt(padded.encode(), max_age))
    except InvalidToken:
        return None
    return content


def _cipher(purpose: str) -> Fernet:
    return Fernet(urlsafe_b64encode(salted_hmac(__name__, purpose, algorithm="sha256").digest()))


class _Session(OAuth2Session):
    """Authlib makes one for each call. They share a connection: loading the CAs is slow."""

    def __init__(self, adapter: HTTPAdapter, **kwargs: Any) -> None:
        super().__init__(**kwargs)
        self.mount("https://", adapter)

    def close(self) -> None:
        pass

    def request(self, method: str, url: str, *args: Any, **kwargs: Any) -> requests.Response:  # type: ignore[override]
        if not is_protected(url):
            raise Unavailable(f"The provider names {url}, which is not https")
        # `verify` again, or REQUESTS_CA_BUNDLE would win over ca_file
        kwargs |= {"allow_redirects": False, "verify": self.verify}
        reply = super().request(method, url, *args, **kwargs)
        if reply.is_redirect or reply.status_code >= 500:
            raise Unavailable(f"{url} answers with HTTP {reply.status_code}")
        return reply


class _App(OAuth2Mixin[requests.Response], OpenIDMixin, BaseApp[requests.Response]):
    """Authlib's client, without a web framework."""


class Provider:
    """Made for each exchange, so that its keys are never outdated. All raises Unavailable."""

    def __init__(self, options: OidcOptions) -> None:
        self._options = options
        self._app = _App(
            FrameworkIntegration(OIDC),
            client_id=options.client_id,
            client_secret=options.client_secret or None,
            server_metadata_url=f"{options.issuer.rstrip('/')}/.well-known/openid-configuration",
            client_kwargs={
                "code_challenge_method": "S256",
                "default_timeout": options.timeout,
                "verify": options.authorities or True,
            },
        )
        self._app.client_cls = partial(_Session, HTTPAdapter())
        with self._asking("its metadata"):
            self._metadata = metadata = self._app.load_server_metadata()
            if metadata.get("issuer") != options.issuer:
                raise Unavailable(f"[oidc] issuer must be exactly {metadata.get('issuer')!r}")
            if wrong := [it for it in ENDPOINTS if not is_protected(metadata.get(it, ""))]:
                raise Unavailable(*(f"The provider has no {it} with https" for it in wrong))
            methods = metadata.get("token_endpoint_auth_methods_supported") or ()
            by_post = "client_secret_post" in methods and "client_secret_basic" not in methods
            if options.client_secret and by_post:
                self._app.client_kwargs["token_endpoint_auth_method"] = "client_secret_post"
            offered = metadata.get("scopes_supported") or ()
            usual = [[*SCOPES, *it] for it in SCOPES_IF_OFFERED if set(it) <= set(offered)]
        choices = [options.scopes] if options.scopes else usual
        self.scopes = [" ".join(dict.fromkeys(["openid", *choice])) for choice in choices]
        """What each attempt of a login asks for."""

    def begin(self, redirect_uri: str, attempt: int = 0) -> dict[str, str]:
        """`url` for the browser, and the `state`, `nonce` and `code_verifier` for `finish`."""
        scope = self.scopes[attempt]
        wanted = self._for_refresh_token(scope) | self._options.login_parameters
        parameters = {name: value for name, value in wanted.items() if value}
        return self._app.create_authorization_url(redirect_uri, scope=scope, **parameters)

    def _for_refresh_token(self, scope: str) -> dict[str, str]:
        if self._options.is_google:
            return {"access_type": "offline", "prompt": "consent"}
        # OpenID Connect Core, section 11, demands the prompt. Entra ID needs none, and with it
        # refuses users who may not consent, even after an administrator has done so.
        is_entra = "cloud_instance_name" in self._metadata
        return {"prompt": "consent"} if OFFLINE in scope.split() and not is_entra else {}

    def finish(self, redirect_uri: str, begun: Claims, reply: Mapping[str, str]) -> Identity:
        """`reply` is the query with which the browser has come back. Raises Refused."""
        if reply.get("iss", self._options.issuer) != self._options.issuer:
            raise Refused("invalid_token", "The reply is from another issuer")
        if "error" in reply or not reply.get("code"):
            said = f"{reply.get('error', 'no code')} {reply.get('error_description', '')}"
            if reply.get("error") == "invalid_scope":
                raise ScopeRefused(said.strip())
            raise Refused("denied", f"The provider says: {said.strip()}")
        with self._asking("a login's tokens"):
            try:
                tokens = self._app.fetch_access_token(
                    redirect_uri, code=reply["code"], code_verifier=begun["code_verifier"]
                )
            except OAuthError as error:
                # The second is Keycloak's answer for a user without the role offline_access.
                if error.error in ("invalid_scope", "not_allowed"):
                    raise ScopeRefused(str(error)) from error
                raise
            signed = self._app.parse_id_token(tokens, begun["nonce"], leeway=CLOCK_SKEW)
            claims: Claims = signed or {}
            subject = claims.get("sub")
            if not (isinstance(subject, str) and subject.isprintable()) or not (
                0 < len(subject) <= MAX_SUBJECT
            ):
                raise Refused("invalid_token", "There is no ID token with a valid `sub`")
            first = {name: claims[name] for name in ("iss", "sub", "aud", "nonce")}
            login = time.time()
            credential = _credential(tokens.get("refresh_token"), first, login)
            return self._identity(self._completed(claims, tokens, first), credential, login)

    def refresh(self, credential: str, keep: Callable[[str], None]) -> Identity | None:
        """None: the provider no longer accepts the refresh token.

        `keep` gets the next credential at once: the old one is used up, whatever fails afterwards.
        """
        held = unseal("credential", credential)
        if held is None:
            raise Unavailable("The refresh token was encrypted with another secret key")
        # Earlier releases stored no time of the login.
        first, login = held["claims"], held.get("login", time.time())
        try:
            with self._asking("a refresh"):
                tokens = self._app.fetch_access_token(
                    grant_type="refresh_token", refresh_token=held["token"]
                )
        except Refused:
            return None
        credential = _credential(tokens.get("refresh_token") or held["token"], first, login)
        keep(credential)
        try:
            with self._asking("the claims"):
                signed = self._app.parse_refreshed_id_token(tokens, first, leeway=CLOCK_SKEW)
                claims = self._completed(signed or first, tokens, first)
        except Refused as error:
            raise Unavailable(str(error)) from error
        if signed is None and _claim(claims, self._options.groups_claim) is None:
            raise Unavailable("A refresh brings neither an ID token nor the groups")
        return self._identity(claims, credential, login)

    def refuses(self, scope: str, redirect_uri: str) -> bool:
        """Begins a login for nobody. A provider tells only a redirect URI that it knows."""
        options = self._options
        with self._asking("a test of the scopes"):
            # prompt=none would make a strict provider drop offline_access unchecked.
            url = self.begin(redirect_uri, self.scopes.index(scope))["url"]
            verify = options.authorities or True
            reply = requests.get(url, allow_redirects=False, verify=verify, timeout=options.timeout)
            said = parse_qs(urlsplit(reply.headers.get("Location", "")).query)
        return said.get("error") == ["invalid_scope"]

    def problems(self, redirect_uri: str) -> list[str]:
        """For `calamari-ctl sso check`."""
        found = []
        if "S256" not in self._metadata.get("code_challenge_methods_supported", ["S256"]):
            found.append("The provider does not offer PKCE with S256")
        try:
            with self._asking("its keys"):
                if not self._app.fetch_jwk_set().get("keys"):
                    found.append("The provider publishes no key: have it sign with RS256 or ES256")
        except Unavailable as error:
            found.extend(error.args)
        try:
            # A provider authenticates the client before it looks at the code.
            with self._asking("a test of client_id and client_secret"):
                self._app.fetch_access_token(redirect_uri, code="check", code_verifier="c" * 43)
        except Refused:
            pass
        except Unavailable as error:
            found.extend(error.args)
        return found

    def _completed(self, claims: Claims, tokens: Claims, first: Claims) -> Claims:
        """Many providers put the groups or the name into UserInfo only."""
        wanted = (self._options.groups_claim, self._options.name_claim)
        complete = all(_claim(claims, name) is not None for name in wanted)
        if complete or "userinfo_endpoint" not in self._metadata:
            return claims
        bearer = {"access_token": tokens["access_token"], "token_type": "Bearer", "userinfo": first}
        return {**self._app.userinfo(token=bearer), **claims}

    def _identity(self, claims: Claims, credential: str, login: float) -> Identity:
        options = self._options
        claimed = _claim(claims, options.groups_claim)
        listed = claimed if isinstance(claimed, list | dict) else [claimed]
        groups = tuple(group for group in listed if isinstance(group, str))
        problem, about = "", f"The claim {options.groups_claim}"
        if claimed is None:
            problem = f"{about} is missing. The claims: {', '.join(sorted(claims))}"
        elif listed and not groups:
            problem = f"{about} is not a list of names: {json.dumps(claimed, ensure_ascii=False)}"
        elif (
            options.is_google
            and groups == (claims.get("email"),)
            and not claims.get("email_verified")
        ):
            groups, problem = (), f"{about} is not verified"
        names = (_claim(claims, options.name_claim), claims.get("email"), claims["sub"])
        name = next(name for name in names if isinstance(name, str) and name)
        email, role = str(claims.get("email", "")), options.role_for(groups)
        expires = login + options.relogin if options.relogin else None
        person = OIDC, options.issuer, claims["sub"], name, email
        return Identity(*person, groups, role, credential, expires, problem)

    @contextmanager
    def _asking(self, what: str) -> Iterator[None]:
        issuer = self._options.issuer
        try:
            with waiting_for(issuer, 2 * self._options.timeout):
                yield
        except (InvalidIDTokenError, InvalidUserInfoError) as error:
            raise Refused("invalid_token", f"The provider's token is refused: {error}") from error
        except OAuthError as error:
            if error.error == "invalid_grant":
                raise Refused("invalid_token", f"The provider says: {error}") from error
            raise Unavailable(f"{issuer}, asked for {what}: {error}") from error
        except (Refused, Unavailable):
            raise
        except requests.Timeout as error:
            seconds = self._options.timeout
            raise Unavailable(f"{issuer} did not answer within {seconds:g} s") from error
        except Exception as error:  # Authlib lets a malformed reply end in any error
            reason = f"{type(error).__name__}: {error}"
            raise Unavailable(f"{issuer}, asked for {what}: {reason}") from error


def _credential(refresh_token: str | None, claims: Claims, login: float) -> str:
    held = {"token": refresh_token, "claims": claims, "login": login}
    return seal("credential", held) if refresh_token else ""


def _claim(claims: Claims, name: str) -> Any:
    """`realm_access.roles` is nested, unless a claim has that very name."""
    if name in claims:
        return claims[name]
    outer, _, inner = name.partition(".")
    return _claim(claims[outer], inner) if isinstance(claims.get(outer), dict) else None

"""Login, logout and API tokens."""

from __future__ import annotations

from collections.abc import Iterable
from copy import copy
from datetime import datetime, timedelta
from typing import Any, cast

import msgspec
from django.contrib.auth import get_user, login, logout
from django.contrib.auth.models import AbstractBaseUser, User
from django.db.models import QuerySet
from django.http import HttpResponse
from django.middleware.csrf import get_token
from django.utils import timezone
from django.views.decorators.debug import sensitive_variables
from drf_spectacular.types import OpenApiTypes
from drf_spectacular.utils import extend_schema
from rest_framework import serializers
from rest_framework.authentication import SessionAuthentication
from rest_framework.exceptions import APIException
from rest_framework.permissions import AllowAny
from rest_framework.request import Request
from rest_framework.response import Response

from calamari_api.formats import Time
from calamari_rest.accounts import LOCAL, source_of
from calamari_rest.authentication import CalamariAuthentication
from calamari_rest.base import CalamariView
from calamari_rest.cluster_names import fsids_of
from calamari_rest.faces import NUMBER, ResourceFace
from calamari_rest.inputs import InputSerializer, Parameter, WholeNumber, read_body, read_parameters
from calamari_rest.limits import (
    Clusters,
    ClustersField,
    common,
    credential_limit,
    dump_clusters,
    parse_clusters,
    shown,
    within,
)
from calamari_rest.models import ApiToken
from calamari_rest.openapi import EMPTY, tagged
from calamari_rest.own_lists import OwnListSchema, listed
from calamari_rest.permissions import HasRole
from calamari_rest.problems import ProblemError
from calamari_rest.roles import (
    Role,
    clusters_of_request,
    clusters_of_role,
    role_of_request,
    role_of_user,
)
from calamari_rest.rows import described
from calamari_rest.sso.options import login_choices
from calamari_rest.sso.passwords import user_with_password

DEFAULT_TOKEN_HOURS = 24 * 30
MAX_TOKEN_HOURS = 24 * 365 * 5
MAX_TOKENS_PER_USER = 100


class CredentialsSerializer(InputSerializer):
    username = serializers.CharField(max_length=150)
    password = serializers.CharField(max_length=1024, trim_whitespace=False)

    def to_internal_value(self, data: Any) -> Any:
        try:
            return super().to_internal_value(data)
        except serializers.ValidationError as error:
            for messages in cast("dict[str, Any]", error.detail).values():
                if [getattr(message, "code", "") for message in messages] == ["required"]:
                    # The original's message for this form.
                    messages[:] = [serializers.ErrorDetail("This field is required", "required")]
            raise


class LoginSerializer(CredentialsSerializer):
    """The original's login page also sends `next`, which is ignored."""

    ignores_unknown = True


class TokenRequestSerializer(CredentialsSerializer):
    password = serializers.CharField(
        max_length=1024,
        trim_whitespace=False,
        required=False,
        help_text="Required, except in the session of this user if it comes from single sign-on",
    )
    name = serializers.CharField(max_length=100, required=False, help_text="Purpose of the token")
    expiry_hours = WholeNumber(
        min_value=1,
        max_value=MAX_TOKEN_HOURS,
        required=False,
        help_text=f"{DEFAULT_TOKEN_HOURS} by default",
    )
    read_only = serializers.BooleanField(  # type: ignore[assignment]
        required=False, help_text="Allow only reads"
    )
    clusters = ClustersField(
        "Names or fsids of the clusters that the token is limited to; null, the default: all that you have. "
        "An empty list is no cluster"
    )

    def to_internal_value(self, data: Any) -> Any:
        name = data.get("username") if isinstance(data, dict) else None
        self.fields["password"].required = _external_user(self.context["request"], name) is None
        return super().to_internal_value(data)


TOKEN_OWNER = Parameter(
    "user",
    serializers.RegexField(rf"^(all|me|{NUMBER})\Z"),
    "Superusers only: list the tokens of the user with this id, or of `all`",
)


class TokenRow(msgspec.Struct):
    """An API token."""

    id: str
    """The token's prefix, which identifies it but cannot authenticate"""
    name: str
    read_only: bool
    created: Time
    expiry: Time | None
    last_used: Time | None
    """Accurate to a minute"""
    user: str
    """The token's owner"""
    clusters: list[str] | None
    """fsids of the clusters that it is limited to; null: all that its owner's role has"""

    @classmethod
    def of(cls, token: ApiToken, callers: Clusters = None) -> TokenRow:
        row = token.row() | {"clusters": shown(parse_clusters(token.clusters), callers)}
        times = {name: _written(row[name]) for name in ("created", "expiry", "last_used")}
        return cls(**{**row, **times})


def _written(moment: datetime | None) -> str | None:
    return None if moment is None else moment.isoformat().replace("+00:00", "Z")


TOKEN_LIST = ResourceFace(name="token", help="API tokens.", row=TokenRow, query=(TOKEN_OWNER,))


class NewTokenRow(TokenRow):
    """A newly created token."""

    token: str
    """Shown only once"""


class LogoutReplySerializer(serializers.Serializer[Any]):
    message = serializers.CharField()


class TokensSchema(OwnListSchema):
    tag = "auth"


class OpenView(CalamariView):
    """No authentication: a stale session or token must not prevent a login."""

    authentication_classes = ()
    permission_classes = (AllowAny,)
    schema = tagged("auth")


class LoginView(OpenView):
    """Get the CSRF cookie, and `oidc` if that login is offered; log in as a local or LDAP user."""

    @extend_schema(responses=OpenApiTypes.OBJECT, summary="Get the CSRF cookie")
    def get(self, request: Request) -> Response:
        get_token(request._request)
        return Response(login_choices())

    @extend_schema(request=LoginSerializer, responses={200: OpenApiTypes.OBJECT}, summary="Log in")
    def post(self, request: Request) -> Response:
        refuse_cross_site(request)
        by_token = request.headers.get("Authorization", "").lower().startswith("token ")
        if by_token and _presented_limit(request) is not None:
            raise ProblemError(403, "cluster_limited", "A limited token cannot open a session")
        user = checked_user(request, LoginSerializer)[0]
        login(request._request, user, backend="calamari_rest.authentication.UserBackend")
        return Response({})


class LogoutView(OpenView):
    """End the session."""

    @extend_schema(responses=LogoutReplySerializer, summary="Log out (old clients)")
    def get(self, request: Request) -> Response:
        return self.post(request)

    @extend_schema(request=None, responses={200: LogoutReplySerializer}, summary="Log out")
    def post(self, request: Request) -> Response:
        logout(request._request)
        return Response({"message": "Logged out"})


class TokensView(CalamariView):
    """API tokens: `Authorization: Token <token>` instead of a session."""

    resource = "token"
    serves_limited = True
    permission_classes = (HasRole,)
    schema = TokensSchema()
    own_list = TOKEN_LIST

    def get_permissions(self) -> Any:
        # The password in the body authenticates a POST.
        return [AllowAny()] if self.request.method == "POST" else super().get_permissions()

    def get_authenticators(self) -> list[Any]:
        request = getattr(self, "request", None)
        return [] if request and request.method == "POST" else super().get_authenticators()

    @extend_schema(summary="List my tokens")
    def get(self, request: Request) -> Response:
        owner = dict(read_parameters(request, (TOKEN_OWNER,))).get("user", "me")
        tokens = ApiToken.objects.select_related("user").order_by("created")
        if owner in ("me", str(request.user.pk)):
            tokens = tokens.filter(user__username=request.user.get_username())
        elif role_of_request(request) is not Role.SUPERUSER:
            raise ProblemError(
                403, "permission_denied", "Only a superuser may list other users' tokens"
            )
        elif owner != "all":
            tokens = tokens.filter(user=int(owner))
        callers = clusters_of_request(request)
        rows = [TokenRow.of(token, callers) for token in _no_wider(request, tokens)]
        found = listed(request, TOKEN_LIST, rows, TokenRow, lambda row: (row.created, row.id))
        return Response(found)

    @extend_schema(
        request=TokenRequestSerializer,
        responses={201: described(NewTokenRow)},
        summary="Create a token",
    )
    def post(self, request: Request) -> Response:
        refuse_cross_site(request)
        user, body = checked_user(request, TokenRequestSerializer)
        if role_of_user(user) is Role.NONE:
            raise ProblemError(403, "permission_denied", "This user has no role")
        tokens = ApiToken.objects.filter(user=user)
        if tokens.count() >= MAX_TOKENS_PER_USER:
            # Otherwise a script that asks for a token every day would fail after some months
            tokens.filter(expiry__lt=timezone.now()).delete()
        if tokens.count() >= MAX_TOKENS_PER_USER:
            raise ProblemError(
                409, "too_many_tokens", f"A user can have {MAX_TOKENS_PER_USER} tokens: revoke some"
            )
        record, token = ApiToken.issue(
            user,
            lasting=timedelta(hours=body.get("expiry_hours", DEFAULT_TOKEN_HOURS)),
            name=body.get("name", ""),
            read_only=body.get("read_only", False),
            clusters=_clusters_of_new_token(request, user, body.get("clusters")),
        )
        return Response({**record.row(), "token": token}, status=201)


class RevokesTokens(HasRole):
    """Every role may revoke its own tokens, even a read-only one."""

    def has_permission(self, request: Request, view: Any) -> bool:
        if request.method == "DELETE":
            return role_of_request(request) is not Role.NONE
        return super().has_permission(request, view)


class TokenView(CalamariView):
    """An API token. Users revoke their own; superusers revoke any."""

    resource = "token"
    serves_limited = True
    permission_classes = (RevokesTokens,)
    schema = tagged("auth")

    def _tokens(self, request: Request, id: str) -> QuerySet[ApiToken]:
        tokens = ApiToken.objects.filter(token_key=id)
        if role_of_request(request) is not Role.SUPERUSER:
            tokens = tokens.filter(user__username=request.user.get_username())
        return tokens

    @extend_schema(
        responses={200: described(TokenRow)}, summary="Get a token", operation_id="auth_token_get"
    )
    def get(self, request: Request, id: str) -> Response:
        for token in _no_wider(request, self._tokens(request, id)):
            return Response(msgspec.to_builtins(TokenRow.of(token, clusters_of_request(request))))
        raise ProblemError(404, "not_found", f"You have no token {id}")

    @extend_schema(responses={204: EMPTY}, summary="Revoke a token")
    def delete(self, request: Request, id: str) -> HttpResponse:
        tokens = self._tokens(request, id)
        if isinstance(request.auth, ApiToken) and request.auth.read_only:
            # A read-only token may revoke only itself.
            tokens = tokens.filter(pk=request.auth.pk)
        revoked, _ = tokens.filter(pk__in=[each.pk for each in _no_wider(request, tokens)]).delete()
        if not revoked:
            raise ProblemError(404, "not_found", f"You have no token {id}")
        return HttpResponse(status=204)


def _no_wider(request: Request, tokens: Iterable[ApiToken]) -> list[ApiToken]:
    """A limited token or session neither sees nor revokes a token that has other clusters."""
    limit = credential_limit(request)
    return [token for token in tokens if within(parse_clusters(token.clusters), limit)]


def _clusters_of_new_token(
    request: Request, user: User, asked: list[str] | None
) -> list[str] | None:
    """It inherits the limit of the token or session that asks for it. Raises ValidationError."""
    limit = _presented_limit(request)
    if asked is None:
        return dump_clusters(limit)
    own = common(limit, clusters_of_role(role_of_user(user)))
    asked = fsids_of(asked, own)
    if not within(parse_clusters(asked), own):
        raise serializers.ValidationError({"clusters": ["Must be among your own clusters"]})
    return asked


def _presented_limit(request: Request) -> Clusters:
    """For calls that a password authenticates: the limit of a token or session that came along."""
    # As a GET: a session limits the call even if the CSRF token is missing.
    plain = copy(request._request)
    plain.method = "GET"
    try:
        return credential_limit(Request(plain, authenticators=[CalamariAuthentication()]))
    except APIException:
        return None


def refuse_cross_site(request: Request) -> None:
    """Login CSRF: a form on another site must not log its visitor in as someone else."""
    if request.headers.get("Sec-Fetch-Site") == "cross-site":
        raise ProblemError(403, "csrf_failed", "CSRF Failed: the request comes from another site")


@sensitive_variables()
def checked_user(
    request: Request, serializer_class: type[CredentialsSerializer]
) -> tuple[User, dict[str, Any]]:
    """The user whose credentials are in the body, and the body. Raises a 401 or 429 problem."""
    body = read_body(request, serializer_class)
    if "password" in body:
        user = _authenticated(request, body["username"], body["password"])
    else:
        user = _external_user(request, body["username"])
        SessionAuthentication().enforce_csrf(request)
    if not isinstance(user, User):
        raise ProblemError(
            401,
            "authentication_failed",
            "User authentication failed",
            extra={"message": "User authentication failed"},
        )
    return user, body


def _external_user(request: Request, name: object) -> User | None:
    """The session's user, if it has this name and comes from single sign-on."""
    user = get_user(request._request)
    is_external = isinstance(user, User) and source_of(user) != LOCAL and user.username == name
    return cast("User", user) if is_external else None


@sensitive_variables()
def is_password_of(request: Request, user: User, password: str) -> bool:
    """Whether it is the user's current password. Guesses count like failed logins (429)."""
    return _authenticated(request, user.get_username(), password) is not None


@sensitive_variables()
def _authenticated(request: Request, username: str, password: str) -> AbstractBaseUser | None:
    user = user_with_password(request._request, username, password)
    if getattr(request._request, "axes_locked_out", False):
        raise ProblemError(
            429,
            "locked_out",
            "Too many failed logins: try again later",
            extra={"message": "User authentication failed"},
            headers={"Retry-After": "300"},
        )
    return user

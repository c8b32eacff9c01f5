"""`/enter`: the one-time login URL that `ceph calamari login` prints."""

from __future__ import annotations

from django.contrib.auth import login, logout
from django.contrib.auth.hashers import make_password
from django.contrib.auth.models import User
from django.http import HttpRequest, HttpResponse, HttpResponseRedirect
from django.views.decorators.cache import never_cache
from django.views.decorators.http import require_GET

from calamari_rest import remote
from calamari_rest.limits import MGR_USER, is_mgr_login, limit_session
from calamari_rest.links import public_path
from calamari_rest.roles import Role, assign_role
from cthulhu.rpc.client import LostRemote, RpcError

USER = MGR_USER
"""The user of such a login: read-only, unless an administrator changes its role or disables it."""


@require_GET
@never_cache
def enter(request: HttpRequest) -> HttpResponse:
    try:
        given = {"token": request.GET.get("token", "")}
        ticket = remote.rpc().apply("orchestrator", "any", "redeem", given).decode()
    except RpcError as error:
        return _refusal(403, error.problem.detail)
    except LostRemote:
        return _refusal(503, "cthulhu is not responding")
    if is_mgr_login(request.user):
        # A new session, so that the cookie of the former cluster does not open this one.
        logout(request)
    if not request.user.is_authenticated:
        user, is_new = User.objects.get_or_create(
            username=USER, defaults={"password": make_password(None)}
        )
        if is_new:
            assign_role(user, Role.READONLY)
        if not user.is_active or user.has_usable_password():
            return _refusal(403, f"The user {USER} is disabled, or has a password: log in as usual")
        login(request, user, backend="calamari_rest.authentication.UserBackend")
        limit_session(request, ticket["fsid"])
    return HttpResponseRedirect(public_path(ticket["page"]))


def _refusal(status: int, words: str) -> HttpResponse:
    return HttpResponse(f"{words}\n", status=status, content_type="text/plain; charset=utf-8")

"""A server that does not hold the lease refuses calls."""

from __future__ import annotations

from django.conf import settings
from django.core.exceptions import MiddlewareNotUsed
from django.http import HttpRequest
from django.http.response import HttpResponseBase

from calamari_rest.problems import problem_response
from cthulhu.base.active_file import ActiveFile

from .middleware import GetResponse

ALWAYS = "/api/v2/info"
"""It touches no state, and shows that the standby's web process works."""


def only_when_active(get_response: GetResponse) -> GetResponse:
    if settings.CONFIG.standby is None:
        raise MiddlewareNotUsed
    file = ActiveFile(settings.CONFIG.run_dir)

    def handle(request: HttpRequest) -> HttpResponseBase:
        if request.path_info == ALWAYS or file.is_active():
            return get_response(request)
        detail = "This server is not the active one. Nothing was executed: use the virtual address"
        response = problem_response(503, "standby", detail)
        response.headers["Retry-After"] = "2"
        response.headers["Connection"] = "close"  # the body was not read
        return response

    return handle

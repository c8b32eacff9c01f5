"""The browser UI's page. Its other files are served by whitenoise, pre-compressed."""

from __future__ import annotations

from urllib.parse import urlencode

from django.conf import settings
from django.http import HttpRequest, HttpResponse
from django.shortcuts import redirect, render
from django.utils.html import escape
from django.views import View

from calamari_rest.links import public_path
from calamari_rest.problems import problem_response
from calamari_rest.stream import hub

LOGIN = "/login"


class UiView(View):
    """Serves the single-page UI, or the login page, on every path that no other view has."""

    http_method_names = ["get", "head", "options"]

    def get(self, request: HttpRequest) -> HttpResponse:
        if request.path_info == "/" and not request.accepts("text/html"):
            # The original's root redirected to the API; non-browser clients still are.
            return redirect(public_path("/api/v2/"))
        # A missing image or script must not be answered with a page. Below a cluster there are
        # none: there, names with dots are those of hosts and placement groups.
        in_cluster = request.path_info.startswith("/cluster/")
        is_file = "." in request.path_info.rpartition("/")[2] and not in_cluster
        if is_file or not request.accepts("text/html"):
            return problem_response(404, "not_found", "Not found")
        login = request.path_info == LOGIN
        try:
            page = (settings.CALAMARI_UI / ("login.html" if login else "index.html")).read_bytes()
        except OSError:
            return render(request, "calamari_web/no_ui.html", status=503)
        if not login and settings.SESSION_COOKIE_NAME not in request.COOKIES:
            # No session cookie: skip the bundle, which could show nothing.
            return redirect(f"{public_path(LOGIN)}?{urlencode({'next': request.get_full_path()})}")
        if not login:
            page = page.replace(b"</head>", _stream_position() + b"</head>", 1)
        return HttpResponse(_with_prefix(page), headers={"Cache-Control": "no-cache"})

    def http_method_not_allowed(
        self, request: HttpRequest, *args: object, **kwargs: object
    ) -> HttpResponse:
        response = problem_response(405, "method_not_allowed", f"No {request.method} here")
        response.headers["Allow"] = "GET, HEAD, OPTIONS"
        return response


def _with_prefix(page: bytes) -> bytes:
    """The scripts read the prefix from the page (ui/src/base.ts)."""
    prefix = public_path("").encode()
    if not prefix:
        return page
    page = page.replace(b'="/assets/', b'="%s/assets/' % prefix)
    return page.replace(b"</head>", b'<meta name="calamari-prefix" content="%s" /></head>' % prefix)


def _stream_position() -> bytes:
    """The stream's position, so that the page resumes from it and does not load data twice."""
    return b'<meta name="calamari-stream" content="%s" />' % escape(hub().position()).encode()


def manual(request: HttpRequest, page: str) -> HttpResponse:
    """Serve the manual's first page. whitenoise has already answered for every other that exists."""
    start = public_path("/manual/")
    if not page:
        return redirect(start)
    try:
        index = (settings.CALAMARI_UI / "manual/index.html").read_bytes()
    except OSError:
        return problem_response(404, "not_found", "The manual has not been built: run make install")
    if page != "/":
        return problem_response(404, "not_found", f"The manual at {start} has no such page")
    return HttpResponse(index, headers={"Cache-Control": "no-cache"})


def old_page(request: HttpRequest) -> HttpResponse:
    """Bookmarks of the original's pages: its login, and its three applications."""
    query = request.META.get("QUERY_STRING", "")
    target = public_path(LOGIN if request.path_info == "/login/" else "/")
    return redirect(f"{target}?{query}" if query else target)

"""URLs of the Graphite API: below `/graphite/`, and the original Calamari's unprefixed ones.

The rest of graphite-web (composer, dashboard, browser, accounts, events, admin, and the pickle
input of `render/local`) returns 404, and only to authorized users.
"""

from __future__ import annotations

from django.urls import URLPattern, re_path

from .views import (
    ExpandView,
    FindView,
    FunctionsView,
    IndexView,
    NotFoundView,
    RenderView,
    TagsView,
    VersionView,
)


def _render_and_find(prefix: str) -> list[URLPattern]:
    return [
        re_path(rf"^{prefix}render/?\Z", RenderView.as_view()),
        re_path(rf"^{prefix}metrics/find/?\Z", FindView.as_view()),
        re_path(rf"^{prefix}metrics/expand/?\Z", ExpandView.as_view()),
        re_path(rf"^{prefix}metrics/index\.json/?\Z", IndexView.as_view()),
    ]


urlpatterns = [
    *_render_and_find("graphite/"),
    re_path(r"^graphite/functions/?\Z", FunctionsView.as_view()),
    re_path(r"^graphite/functions/(?P<name>[A-Za-z0-9_]{1,100})/?\Z", FunctionsView.as_view()),
    re_path(r"^graphite/tags/?\Z", TagsView.as_view()),
    re_path(r"^graphite/tags/autoComplete/(?:tags|values)/?\Z", TagsView.as_view()),
    re_path(r"^graphite/tags/findSeries/?\Z", TagsView.as_view()),
    re_path(r"^graphite/tags/(?P<tag>[A-Za-z0-9_.-]{1,100})/?\Z", TagsView.as_view()),
    re_path(r"^graphite/version/?\Z", VersionView.as_view()),
    *_render_and_find(""),
    re_path(r"^(?:graphite|render|metrics)(?:/.*)?\Z", NotFoundView.as_view()),
]

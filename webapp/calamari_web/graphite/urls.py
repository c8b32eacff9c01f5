"""URLs of the metrics: below `/graphite/`, and the two of the original Calamari without it.

What is not named here of graphite-web (its composer, dashboard, browser, accounts, events, admin, the
pickled drawing orders of `render/local`) does not exist, and strangers are not even told that.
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

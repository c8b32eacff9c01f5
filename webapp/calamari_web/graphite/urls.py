"""URLs of the Graphite API: below `/graphite/`, and the original Calamari's unprefixed ones.

The rest of graphite-web (composer, dashboard, browser, accounts, events, admin, and the pickle
input of `render/local`) returns 404, and only to authorized users.
"""

from __future__ import annotations

from django.urls import URLPattern, re_path

from . import views


def _render_and_find(prefix: str) -> list[URLPattern]:
    return [
        re_path(rf"^{prefix}render/?\Z", views.RenderView.as_view()),
        re_path(rf"^{prefix}metrics/find/?\Z", views.FindView.as_view()),
        re_path(rf"^{prefix}metrics/expand/?\Z", views.ExpandView.as_view()),
        re_path(rf"^{prefix}metrics/index\.json/?\Z", views.IndexView.as_view()),
    ]


urlpatterns = [
    *_render_and_find("graphite/"),
    re_path(r"^graphite/functions/?\Z", views.FunctionsView.as_view()),
    re_path(
        r"^graphite/functions/(?P<name>[A-Za-z0-9_]{1,100})/?\Z", views.FunctionsView.as_view()
    ),
    re_path(r"^graphite/tags/?\Z", views.TagsView.as_view()),
    re_path(r"^graphite/tags/autoComplete/(?:tags|values)/?\Z", views.TagsView.as_view()),
    re_path(r"^graphite/tags/findSeries/?\Z", views.TagsView.as_view()),
    re_path(r"^graphite/tags/(?P<tag>[A-Za-z0-9_.-]{1,100})/?\Z", views.TagsView.as_view()),
    re_path(r"^graphite/version/?\Z", views.VersionView.as_view()),
    *_render_and_find(""),
    re_path(r"^(?:graphite|render|metrics)(?:/.*)?\Z", views.NotFoundView.as_view()),
]

"""All URLs: the API, and the browser UI on everything else."""

from __future__ import annotations

from django.urls import include, re_path
from django.views.decorators.csrf import csrf_exempt
from django.views.decorators.http import require_safe

from calamari_rest import problems
from calamari_rest.metrics.prometheus import PrometheusView
from calamari_rest.sso import views as sso

from .bootstrap import BootstrapView
from .enter import enter
from .ui import UiView, manual, old_page

urlpatterns = [
    re_path(r"^api/v1/", include("calamari_rest.v1.urls")),
    re_path(r"^api/v2/", include("calamari_rest.urls")),
    re_path(r"^metrics/prometheus\Z", PrometheusView.as_view()),
    re_path("", include("calamari_web.graphite.urls")),
    re_path(r"^enter\Z", csrf_exempt(enter)),
    re_path(r"^sso/login\Z", csrf_exempt(sso.begin)),
    re_path(r"^sso/callback\Z", csrf_exempt(sso.callback)),
    re_path(r"^bootstrap\Z", csrf_exempt(BootstrapView.as_view())),
    re_path(r"^(?:login|manage|dashboard|admin)/\Z", csrf_exempt(require_safe(old_page))),
    re_path(r"^manual(?P<page>/.*|)\Z", csrf_exempt(require_safe(manual))),
    # Both are read-only: a stray POST gets their 404 or 405, not a CSRF error.
    re_path(r"^api(?:/.*)?\Z", csrf_exempt(problems.not_found)),
    re_path(r"^(?!static/).*\Z", csrf_exempt(UiView.as_view())),
]

handler400 = problems.bad_request
handler403 = problems.permission_denied
handler404 = problems.not_found
handler500 = problems.server_error

"""Which routes a caller that is limited to some clusters may use (docs/roles.md)."""

from __future__ import annotations

from rest_framework.request import Request
from rest_framework.views import APIView

from cthulhu.errors import CalamariError, ClusterLimited, NotFound

from .problems import ProblemError
from .roles import clusters_of_request


def admit(request: Request, view: APIView) -> None:
    """Raises ProblemError. Below `cluster/<fsid>` the URL decides; any other view is refused unless
    it declares `serves_limited`, and so takes care to show and change nothing of other clusters."""
    clusters = clusters_of_request(request) if request.user.is_authenticated else None
    if clusters is None:
        return
    fsid = view.kwargs.get("fsid")
    if fsid is not None and fsid not in clusters:
        raise _as_cthulhu(NotFound.of("cluster", fsid))
    if fsid is None and not getattr(view, "serves_limited", False):
        raise _as_cthulhu(ClusterLimited.of("This call"))


def _as_cthulhu(error: CalamariError) -> ProblemError:
    return ProblemError(error.status, error.code, error.detail, title=error.title)

"""Which routes a caller that is limited to some clusters may use (docs/roles.md)."""

from __future__ import annotations

from rest_framework.request import Request
from rest_framework.views import APIView

from cthulhu.errors import ClusterLimited, NotFound

from .roles import clusters_of_request


def admit(request: Request, view: APIView) -> None:
    """Below `cluster/<fsid>` the URL decides. Any other view is refused unless it declares
    `serves_limited`, and so takes care to show and change nothing of other clusters."""
    clusters = clusters_of_request(request) if request.user.is_authenticated else None
    if clusters is None:
        return
    fsid = view.kwargs.get("fsid")
    if fsid is not None and fsid not in clusters:
        raise NotFound.of("cluster", fsid)
    if fsid is None and not getattr(view, "serves_limited", False):
        raise ClusterLimited.of("This call")

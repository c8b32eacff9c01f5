from __future__ import annotations

from calamari_api.resources.pool_stats import RESOURCE
from calamari_rest.faces import NUMBER, Route, face_of

FACE = face_of(
    RESOURCE,
    urls=(
        Route("/pool/stats", {"get": "list"}),
        Route(rf"/pool/(?P<id>{NUMBER})/stats", {"get": "retrieve"}),
    ),
)

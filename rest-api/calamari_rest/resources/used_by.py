"""Who uses an object of any kind of storage."""

from __future__ import annotations

from calamari_api.resources.used_by import RESOURCE
from calamari_rest.faces import Route, face_of
from calamari_rest.slashes import PATH

FACE = face_of(
    RESOURCE,
    urls=tuple(
        Route(f"/used_by/{kind}/(?P<id>{PATH})", {"get": "named_view"}, {"detail": kind})
        for kind in RESOURCE.details
    ),
)

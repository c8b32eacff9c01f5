from __future__ import annotations

from calamari_api.resources.grains import RESOURCE
from calamari_rest.faces import Route, face_of

# Old clients ask for it with a trailing slash.
FACE = face_of(RESOURCE, more_routes=(Route("/", {"get": "list"}),))

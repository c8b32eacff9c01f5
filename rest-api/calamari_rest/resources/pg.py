from __future__ import annotations

from typing import Any

from rest_framework.request import Request

from calamari_api.resources.pg import RESOURCE
from calamari_rest.faces import face_of
from calamari_rest.problems import ProblemError
from calamari_rest.viewsets import ResourceViewSet


class PgViewSet(ResourceViewSet):
    """Below a pool, only the placement groups of that pool are found."""

    def initial(self, request: Request, *args: Any, **kwargs: Any) -> None:
        super().initial(request, *args, **kwargs)
        pgid, pool = kwargs.get("id"), kwargs.get("parent")
        if pgid and pool and int(pgid.partition(".")[0]) != int(pool):
            raise ProblemError(404, "not_found", f"Object of type pg with id {pgid} not found")


FACE = face_of(RESOURCE, view=PgViewSet)

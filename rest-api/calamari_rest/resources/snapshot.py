from __future__ import annotations

import re
from typing import Any

from django.http.response import HttpResponseBase
from rest_framework.request import Request

from calamari_api.resources.snapshot import RESOURCE
from calamari_rest.faces import face_of
from calamari_rest.problems import ProblemError
from calamari_rest.remote import caller_of, rpc
from calamari_rest.viewsets import ResourceViewSet


class SnapshotViewSet(ResourceViewSet):
    """Below a pool, a snapshot is found by its number, its name, or its full id."""

    def retrieve(
        self, request: Request, id: str, fsid: str | None = None, **kwargs: Any
    ) -> HttpResponseBase:
        return super().retrieve(request, self._full_id(request, id, fsid, kwargs), fsid, **kwargs)

    def destroy(
        self, request: Request, id: str, fsid: str | None = None, **kwargs: Any
    ) -> HttpResponseBase:
        return super().destroy(request, self._full_id(request, id, fsid, kwargs), fsid, **kwargs)

    def _full_id(self, request: Request, id: str, fsid: str | None, kwargs: dict[str, Any]) -> str:
        """Raises ProblemError when the pool has no such snapshot."""
        pool = kwargs.get("parent")
        if pool is None:
            return id
        if re.fullmatch(r"[0-9]{1,10}", id):
            return f"{pool}.{id}"
        reply = rpc().list(
            self.endpoint.name, fsid=fsid, query=[("pool", pool)], caller=caller_of(request)
        )
        for row in reply.decode():
            if id in (row["name"], row["id"]):
                return str(row["id"])
        raise ProblemError(404, "not_found", f"Object of type snapshot with id {id} not found")


FACE = face_of(RESOURCE, view=SnapshotViewSet)

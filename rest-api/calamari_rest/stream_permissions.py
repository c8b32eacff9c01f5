"""Permissions on the stream: a custom role gets only messages about resources that it may read, a
limited caller only those about its clusters, and a client whose role changes has to reconnect."""

from __future__ import annotations

import logging
from copy import copy
from typing import Final

import msgspec
from django.contrib import auth
from django.db import DatabaseError, connections
from rest_framework.exceptions import AuthenticationFailed
from rest_framework.request import Request

from calamari_api.scopes import Permission
from cthulhu.wire import StreamMessage

from .auth_cache import auth_stamp
from .authentication import CalamariAuthentication
from .grants import allows
from .limits import Clusters
from .roles import AnyRole, GrantedRole, Role, clusters_of_request, role_of_request
from .scopes import Grants
from .stream import MessageFilter, Permitted, frame

logger = logging.getLogger(__name__)

CONTROL_MESSAGES: Final = frozenset({"hello", "resync", "service"})
RESOURCE_OF: Final = {
    "event": "event",
    "request": "request",
    "output": "request",
    "contact": "cluster",
    "cluster": "cluster",
    "status": "status",
    "server": "server",
    "key": "key",
    "log": "log_entry",
}
"""The resource that a role must be able to read for each message type; others are dropped."""
SUMMARY_OF: Final = {"osd_map": "osd", "health": "health", "pg_summary": "pg"}
"""The same for the summary in a message about a new map."""


def filter_for(role: AnyRole, clusters: Clusters = None) -> MessageFilter | None:
    """The filter for this role and these clusters; None if it sees everything."""
    if not isinstance(role, GrantedRole) and clusters is None:
        return None

    def transform(encoded: bytes) -> bytes | None:
        message = msgspec.json.decode(encoded.partition(b"\ndata: ")[2], type=StreamMessage)
        if message.type in CONTROL_MESSAGES:
            return encoded
        if clusters is not None and message.fsid not in clusters:
            if message.type != "server" or not (own := _server(message, clusters)):
                return None
            encoded = own
        if not isinstance(role, GrantedRole):
            return encoded
        if message.type == "map":
            return _map(message, role.grants)
        return encoded if _reads(role.grants, RESOURCE_OF.get(message.type)) else None

    return transform


def _server(message: StreamMessage, clusters: frozenset[str]) -> bytes | None:
    """The row as `GET server` has it for these clusters; None if it has no daemon of them."""
    row = message.data
    services = [each for each in row.get("services", ()) if each["fsid"] in clusters]
    if not services:
        return None
    if services != row["services"]:
        row = {**row, "services": services, "agent": {**row["agent"], "problems": []}}
    return frame(StreamMessage(message.id, message.type, message.fsid, row))


def _map(message: StreamMessage, grants: Grants) -> bytes | None:
    """The message without the resources and the summary that this role may not read."""
    data = message.data
    resources = [name for name in data["resources"] if _reads(grants, name)]
    summary = data["summary"] if _reads(grants, SUMMARY_OF.get(data["map"])) else {}
    # Readers of `cluster` get every map update: `status` summarizes all maps.
    if not resources and not summary and not _reads(grants, "cluster"):
        return None
    result = {**data, "resources": resources, "summary": summary}
    return frame(StreamMessage(message.id, message.type, message.fsid, result))


def _reads(grants: Grants, resource: str | None) -> bool:
    return resource is not None and allows(grants, Permission.READ, resource)


def same_role(request: Request) -> Permitted:
    """A check that `request` still authenticates with the same role and clusters.

    It reads the database only after users have changed.
    """
    access = _access(request)
    seen: list[int | None] = []

    def same() -> bool:
        stamp = [auth_stamp()]
        if stamp == seen:
            return True
        seen[:] = stamp
        try:
            return _access_now(request) == access
        except DatabaseError as error:
            logger.warning("Closing a stream because its user's role cannot be read: %s", error)
            return False
        finally:
            connections.close_all()

    return same


def _access(request: Request) -> tuple[AnyRole, Clusters]:
    return role_of_request(request), clusters_of_request(request)


def _access_now(request: Request) -> tuple[AnyRole, Clusters]:
    again = copy(request._request)
    again.session = type(again.session)(again.session.session_key)
    again.user = auth.get_user(again)
    try:
        return _access(Request(again, authenticators=[CalamariAuthentication()]))
    except AuthenticationFailed:
        return Role.NONE, None

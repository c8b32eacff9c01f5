"""Who sees what of the stream: a role that an administrator made sees messages about what it may
read, and whoever gets another role, or none, has to ask again."""

from __future__ import annotations

import logging
from copy import copy
from typing import Final

import msgspec
from django.contrib import auth
from django.db import DatabaseError, connections
from rest_framework.exceptions import AuthenticationFailed
from rest_framework.request import Request

from cthulhu.rpc.wire import StreamMessage

from .auth_cache import auth_stamp
from .authentication import CalamariAuthentication
from .grants import allows
from .roles import AnyRole, GrantedRole, Role, role_of_request
from .scopes import Grants, Permission
from .stream import MessageFilter, Permitted, frame

logger = logging.getLogger(__name__)

CONTROL_MESSAGES: Final = frozenset({"hello", "resync", "service"})
RESOURCE_OF: Final = {
    "event": "event",
    "request": "request",
    "output": "request",
    "contact": "cluster",
    "status": "status",
    "server": "server",
    "key": "key",
    "log": "log_entry",
}
"""Type of a message to the resource whose readers see it; others are shown to nobody."""
SUMMARY_OF: Final = {"osd_map": "osd", "health": "health", "pg_summary": "pg"}
"""The same for the summary in a message about a new map."""


def filter_for(role: AnyRole) -> MessageFilter | None:
    """How a stream is cut down for this role; None: not at all."""
    if not isinstance(role, GrantedRole):
        return None
    grants = role.grants

    def transform(encoded: bytes) -> bytes | None:
        message = msgspec.json.decode(encoded.partition(b"\ndata: ")[2], type=StreamMessage)
        if message.type == "map":
            return _map(message, grants)
        known = message.type in CONTROL_MESSAGES or _reads(grants, RESOURCE_OF.get(message.type))
        return encoded if known else None

    return transform


def _map(message: StreamMessage, grants: Grants) -> bytes | None:
    """Without the names of resources, and the summary, that are not for this role."""
    data = message.data
    resources = [name for name in data["resources"] if _reads(grants, name)]
    summary = data["summary"] if _reads(grants, SUMMARY_OF.get(data["map"])) else {}
    # Readers of the cluster are told of every map: `status` is a digest of them all.
    if not resources and not summary and not _reads(grants, "cluster"):
        return None
    result = {**data, "resources": resources, "summary": summary}
    return frame(StreamMessage(message.id, message.type, message.fsid, result))


def _reads(grants: Grants, resource: str | None) -> bool:
    return resource is not None and allows(grants, Permission.READ, resource)


def same_role(request: Request) -> Permitted:
    """Tells, as often as it is asked, whether `request` would still be answered to the same role.

    It looks again only when something about users has changed; then it may read the database.
    """
    role = role_of_request(request)
    seen: list[int | None] = []

    def same() -> bool:
        stamp = [auth_stamp()]
        if stamp == seen:
            return True
        seen[:] = stamp
        try:
            return _role_now(request) == role
        except DatabaseError as error:
            logger.warning("A stream ends, since its reader's role cannot be read: %s", error)
            return False
        finally:
            connections.close_all()

    return same


def _role_now(request: Request) -> AnyRole:
    again = copy(request._request)
    again.session = type(again.session)(again.session.session_key)
    again.user = auth.get_user(again)
    try:
        return role_of_request(Request(again, authenticators=[CalamariAuthentication()]))
    except AuthenticationFailed:
        return Role.NONE

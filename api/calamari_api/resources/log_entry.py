"""The cluster log as rows."""

from __future__ import annotations

import msgspec

from calamari_api.declaration import Resource
from calamari_api.formats import Time
from calamari_api.resources.log import CLUSTER_LOG
from calamari_api.scopes import Scope


class LogEntryRow(msgspec.Struct):
    """One line of the cluster log."""

    id: str
    stamp: Time | None
    who: str
    """The daemon or client that wrote it"""
    channel: str
    """cluster, audit or another"""
    level: str
    """debug, info, sec, warn or error"""
    message: str


RESOURCE = Resource(
    name="log_entry",
    scope=Scope.LOG,
    help="The latest cluster log entries, oldest first. New ones arrive on the stream.",
    row=LogEntryRow,
    in_cluster=True,
    id_pattern=r"[A-Za-z0-9_.:?-]{1,255}",
    query=CLUSTER_LOG,
)

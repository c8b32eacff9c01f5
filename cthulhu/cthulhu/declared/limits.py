"""The cluster specs that a caller may submit if it is limited to some clusters."""

from __future__ import annotations

from collections.abc import Mapping

from ..errors import ClusterLimited
from ..orchestrator.share import Share
from .document import Document
from .fields import require


def check(share: Share, fsid: str, document: Document, fsids: Mapping[str, str]) -> None:
    """`fsids` is by the name of each spec. Raises ClusterLimited, Invalid; neither tells whether a
    cluster or host exists."""
    if fsid not in share.clusters:
        raise ClusterLimited(
            "You are limited to some clusters and cannot create one: give the fsid of one of yours",
            field="fsid",
        )
    for at, host in enumerate(document.hosts):
        require(
            share.owns_name(host.hostname),
            f"hosts[{at}]",
            f"{host.hostname} is not a host of your clusters alone",
            "Correct the name, or ask a user with access to all clusters to apply this",
        )
    for mirror in document.mirroring:
        require(
            fsids.get(mirror.peer) in share.clusters,
            "mirroring",
            f"None of your clusters is declared as {mirror.peer}",
            "Correct the name, or ask a user with access to both clusters to apply this",
        )

"""SMB shares and their clusters as dependents. Samba has a mount only while a client is connected."""

from __future__ import annotations

import posixpath

import msgspec

from calamari_agent.protocol.subvolumes import NO_GROUP
from calamari_api.resources.used_by import Dependent

from ...cluster.command_output import typed
from ...cluster.dependents import Findings, Subject
from ...cluster.view import ClusterView
from ...errors import ClusterUnavailable, CommandRefused
from ..subvolumes import inventory
from .subjects import filesystem_of, is_reached_from, pool_of

POOL = ".smb"
"""The manager module `smb` creates it for its first cluster, and Samba reads its settings there."""
MAX_AGE_SECONDS = 5.0


class _Directory(msgspec.Struct):
    volume: str
    path: str = "/"
    subvolumegroup: str = ""
    subvolume: str = ""

    @property
    def root(self) -> str:
        """Return the shared path, or the top of the subvolume that contains it."""
        if self.subvolume:
            return f"/volumes/{self.subvolumegroup or NO_GROUP}/{self.subvolume}"
        base = f"/volumes/{self.subvolumegroup}" if self.subvolumegroup else "/"
        return posixpath.normpath(posixpath.join(base, self.path.lstrip("/")))


class _Share(msgspec.Struct):
    cluster_id: str
    share_id: str
    cephfs: _Directory | None = None

    def as_dependent(self, relation: str) -> Dependent:
        return Dependent("smb_share", f"{self.share_id} of {self.cluster_id}", relation)


class _Shares(msgspec.Struct):
    resources: list[_Share]


def stored_in_pool(subject: Subject) -> Findings:
    if pool_of(subject).name != POOL:
        return
    clusters, shares = _clusters_and_shares(subject)
    yield from (Dependent("smb_cluster", name, "data") for name in clusters)
    yield from (share.as_dependent("data") for share in shares)


def sharing_directory(subject: Subject) -> Findings:
    """Find the shares that reach a file system, a subvolume group or a subvolume."""
    _, shares = _clusters_and_shares(subject)
    for share in shares:
        if share.cephfs is None or share.cephfs.volume != filesystem_of(subject):
            continue
        if is_reached_from(subject, share.cephfs.root):
            yield share.as_dependent("export")


def named_by_earmark(subject: Subject) -> Findings:
    """Report an SMB earmark, which is the only sign of a Samba that the module does not manage."""
    earmark = inventory.one(subject.view, subject.id).earmark or ""
    if earmark.partition(".")[0] == "smb":
        yield Dependent("smb_cluster", f"(earmark {earmark})", "export")


def _clusters_and_shares(subject: Subject) -> tuple[list[str], list[_Share]]:
    view = subject.view
    if POOL not in view.osd_map.pool_by_name:
        return [], []
    if not subject.fresh:
        cached = view.cache("smb shares").get(None, lambda: _read(view), MAX_AGE_SECONDS)
        if not cached.stale:
            clusters, shares = cached.value
            return clusters, shares
    return _read(view)


def _read(view: ClusterView) -> tuple[list[str], list[_Share]]:
    # Without the filter, the reply would have the passwords of Samba's users
    only_shares = {"resource_names": ["ceph.smb.share"], "results": "full"}
    try:
        clusters, shares = view.asker.ask(
            [("smb cluster ls", {}), ("smb show", only_shares)], resume=False
        )
    except CommandRefused as error:
        raise ClusterUnavailable(f"The SMB shares cannot be read: {error.detail}") from error
    return typed(clusters, list[str]), typed(shares, _Shares).resources

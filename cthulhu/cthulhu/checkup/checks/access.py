"""Access that is wider than clients need."""

from __future__ import annotations

from collections.abc import Iterator

from calamari_api.scopes import Scope

from ...errors import listed
from ..check import DOCS, ERROR, WARNING, Found, check
from ..facts import AdminClients, OpenExports, PublicBuckets


@check(
    WARNING,
    "Clients use the admin key",
    "Whoever takes over such a client can delete every pool, and the key cannot be rotated "
    "without stopping these clients.",
    f"{DOCS}rados/operations/user-management/#authorization-capabilities",
    Scope.CEPHX,
)
def admin_key_in_use(clients: AdminClients) -> Iterator[Found]:
    if clients.hosts:
        yield Found(
            f"Programs on {listed(clients.hosts, 10)} stay connected as client.admin",
            "Give each a cephx user with only the caps that it needs.",
        )


@check(
    WARNING,
    "A bucket is public",
    "Anybody who reaches the gateway, or any S3 user, can use it as its policy or ACL allows.",
    f"{DOCS}radosgw/bucketpolicy/#creation-and-removal",
    Scope.S3,
)
def public_bucket(buckets: PublicBuckets) -> Iterator[Found]:
    for name, causes in buckets.by_id.items():
        cause = " and ".join(causes).replace("acl", "ACL")
        advice = f"Change its {cause}, or accept this finding if it is meant to be public."
        yield Found(f"The bucket {name} is public by its {cause}", advice, name)


@check(
    WARNING,
    "An NFS export is open to everybody",
    "Anybody who reaches a gateway can mount it, without authentication.",
    f"{DOCS}mgr/nfs/#create-cephfs-export",
    Scope.NFS,
)
def open_export(exports: OpenExports) -> Iterator[Found]:
    for it in exports.found:
        may = "read it" if it.read_only else "change it"
        yield Found(
            f"Every client may mount {it.pseudo_path} ({it.id}) and {may}"
            + ", even as root" * it.allows_root,
            "Limit it to the networks of its clients.",
            it.id,
            severity=ERROR if it.allows_root and not it.read_only else WARNING,
        )

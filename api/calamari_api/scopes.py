"""Scopes and permissions. A role has permissions for scopes, and each resource has one scope."""

from __future__ import annotations

from enum import StrEnum


class Permission(StrEnum):
    READ = "read"
    CREATE = "create"
    UPDATE = "update"
    DELETE = "delete"


class Scope(StrEnum):
    """In display order."""

    CLUSTER = "cluster"
    HEALTH = "health"
    LOG = "log"
    METRICS = "metrics"
    TASK = "task"
    HOST = "host"
    RESERVATION = "reservation"
    """Reserving a host sets its `noout`, and under cephadm stops its daemons."""
    KEY = "key"
    """A host whose minion key is accepted reports to Calamari and receives commands."""
    OSD = "osd"
    POOL = "pool"
    RBD = "rbd"
    """Block storage: images, their snapshots, the trash, namespaces and mirroring."""
    CEPHFS = "cephfs"
    """File systems, subvolumes, their snapshots, directories and clients."""
    NFS = "nfs"
    """An export gives its clients the data of a path or bucket."""
    S3 = "s3"
    """S3 users and buckets."""
    S3_KEY = "s3_key"
    """Showing an S3 secret key, which gives all the access of that user."""
    PG = "pg"
    CRUSH = "crush"
    CEPHX = "cephx"
    """cephx users and their caps."""
    CEPHX_KEY = "cephx_key"
    """Showing a cephx user's key, which gives all the access of that user."""
    CONFIG = "config"
    MAP = "map"
    """Cluster maps contain the data of all other scopes, and more."""
    COMMAND = "command"
    """Running arbitrary commands allows everything that Ceph can do."""
    ORCHESTRATOR = "orchestrator"
    """Which daemons run on which hosts and disks."""

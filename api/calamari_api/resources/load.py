"""The images, clients and users that cause the load."""

from __future__ import annotations

from typing import Annotated

import msgspec

from calamari_api.declaration import Parameter, Resource
from calamari_api.formats import Time, one_of
from calamari_api.scopes import Scope

SOURCES = ("rbd_image", "fs_client", "s3_user", "rados_client")
STATES = (
    *("measured", "incomplete", "measuring", "not_used"),
    *("needs_setting", "not_available", "no_answer"),
)


class LoadFix(msgspec.Struct):
    """What to enable so that a source reports. Calamari never enables it by itself."""

    resource: Annotated[str, one_of("mgr_module", "config_option")]
    """The resource that changes it"""
    name: str
    """The module to enable, or the option to set to true"""
    who: str | None = None
    """The section of the option"""


class LoadSource(msgspec.Struct):
    """The state of one source."""

    id: Annotated[str, one_of(*SOURCES)]
    state: Annotated[str, one_of(*STATES)]
    """incomplete: some daemons did not answer; measuring: ask again; not_used: the cluster has no
    such storage; needs_setting: see `fix`; not_available: this Ceph release or installation lacks
    it"""
    message: str
    """The state as a sentence"""
    fix: LoadFix | None
    measured_at: Time | None
    """When it last answered; null: not yet"""


class LoadConsumer(msgspec.Struct, kw_only=True):
    """An image, client or user that has I/O now. All figures are per second."""

    id: str
    """`<source>/<object>`"""
    source: Annotated[str, one_of(*SOURCES)]
    object: str
    """Its id in the resource named by `source`; for `rados_client`, such as client.4127"""
    user: str | None = None
    """The cephx user of a client"""
    host: str | None = None
    """The host name or address of a client"""
    path: str | None = None
    """What a CephFS client has mounted"""
    owner: str | None = None
    """The owner of the image or of the mounted subvolume, such as `the claim shop/postgres`"""
    ops: float
    """Reads, writes and metadata requests, as far as known"""
    bytes: float | None
    """Bytes read and written. Here and below, null means not known"""
    read_ops: float | None
    write_ops: float | None
    metadata_ops: float | None
    """Requests of a CephFS client to the MDS: the mean of about a minute"""
    read_bytes: float | None
    write_bytes: float | None


class LoadRow(msgspec.Struct):
    """Who causes the load now."""

    sources: list[LoadSource]
    """The sources that the caller may read"""
    consumers: list[LoadConsumer]
    """The top 100 of each source by operations and the top 100 by bytes, sorted by operations.
    RADOS clients include those that do the I/O of the other sources"""


RESOURCE = Resource(
    name="load",
    scope=Scope.CLUSTER,
    combines=(Scope.RBD, Scope.CEPHFS, Scope.S3, Scope.POOL),
    help="Who causes the load: the busiest images, CephFS clients, S3 users and RADOS clients. "
    "Sources are measured while somebody reads them: ask again every few seconds.",
    row=LoadRow,
    in_cluster=True,
    singleton=True,
    query=(Parameter("source", Annotated[str, one_of(*SOURCES)], "Measure only this source"),),
)

"""The rows of `load`."""

from __future__ import annotations

from collections.abc import Sequence
from typing import Annotated, Any

import msgspec

from ....formats import Time, one_of

SOURCES = ("rbd_image", "fs_client", "s3_user", "rados_client")
STATES = (
    *("measured", "incomplete", "measuring", "not_used"),
    *("needs_setting", "not_available", "no_answer"),
)


class LoadFix(msgspec.Struct):
    """What to enable so that a source reports. Calamari does not do it unasked."""

    resource: Annotated[str, one_of("mgr_module", "config_option")]
    """The resource that changes it"""
    name: str
    """The module to enable, or the option to set to true"""
    who: str | None = None
    """The section of the option"""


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
    ops: float
    """Reads, writes and metadata requests, as far as known"""
    bytes: float | None
    """Read and written; null, here and below: not known"""
    read_ops: float | None
    write_ops: float | None
    metadata_ops: float | None
    """Requests of a CephFS client to the MDS: the mean of about a minute"""
    read_bytes: float | None
    write_bytes: float | None


class LoadSource(msgspec.Struct):
    """The state of one source."""

    id: Annotated[str, one_of(*SOURCES)]
    state: Annotated[str, one_of(*STATES)]
    """incomplete: a part did not answer; measuring: ask again; not_used: the cluster has no such
    storage; needs_setting: see `fix`; not_available: not in this release or installation"""
    message: str
    """The state as a sentence"""
    fix: LoadFix | None
    measured_at: Time | None
    """When it last answered; null: not yet"""


class LoadRow(msgspec.Struct):
    """Who causes the load now."""

    sources: list[LoadSource]
    """Those that the caller may read"""
    consumers: list[LoadConsumer]
    """At most 100 of each source by operations and 100 by bytes; most operations first. RADOS
    clients include those that do the I/O of the other sources"""


class Reading(msgspec.Struct):
    """The result of one round of a source."""

    state: str
    message: str
    consumers: list[LoadConsumer] = []
    fix: LoadFix | None = None


MEASURING = Reading("measuring", "Measuring: the first figures take up to a minute")


def consumer(
    source: str,
    name: str,
    rates: Sequence[float] | None,
    metadata_ops: float | None = None,
    **facts: Any,
) -> LoadConsumer:
    """`rates` are reads, writes, bytes read and bytes written."""
    reads, writes, read, written = [round(it, 2) for it in rates] if rates else [None] * 4
    return LoadConsumer(
        id=f"{source}/{name}",
        source=source,
        object=name,
        ops=round((reads or 0) + (writes or 0) + (metadata_ops or 0), 2),
        bytes=round(rates[2] + rates[3], 2) if rates else None,
        read_ops=reads,
        write_ops=writes,
        metadata_ops=metadata_ops,
        read_bytes=read,
        write_bytes=written,
        **facts,
    )

"""The breakdown of one pool: the claims of the services, fitted to its stored bytes."""

from __future__ import annotations

import dataclasses
import logging
from collections.abc import Callable, Sequence
from datetime import timedelta
from math import inf
from urllib.parse import quote

import gevent
from msgspec.structs import replace

from calamari_agent.protocol.space import IMAGE_DATA
from calamari_api.breakdown import KINDS, BreakdownRow, LargeObject, PoolBreakdown
from calamari_api.unclean_pgs import StepFix

from ...base.clock import from_epoch, iso, now
from ...cluster.osd_map import ERASURE, Pool
from ...errors import CalamariError, split_fix
from ...unclean.words import counted
from . import files, images, listing, raw, s3
from .claims import SLACK, Claim, fitted
from .image_snapshots import DEFAULT_ORDER
from .subject import Subject

log = logging.getLogger(__name__)

TIMEOUT = 8.0
"""Seconds for one service. One that is slow holds up no other."""
FIRST_TIMEOUT = 20.0
"""The first list of all images takes longer, and there is no earlier figure to show meanwhile."""
KEPT = timedelta(hours=1)
KIND_OF_APPLICATION = {"rbd": "rbd", "cephfs": "cephfs", "rgw": "s3"}
NOT_EXACT = "Ceph does not tell the holes of sparse objects, nor the sizes of clones."
INCLUDED = {"rbd": "the trash and ", "cephfs": "", "rgw": "garbage, uploads, old versions and "}
"""What the live data of a service includes while it cannot be read."""
CAPS_OF_CONNECTION = "`calamari connection show` has the command that adds them."
UNSETTLED = "Replicas are missing or moving, and Ceph's own figure is imprecise until that ends."


class _LastClaims(dict[tuple[int, str], list[Claim]]):
    """By the id of the pool and the application."""


def breakdown_of(subject: Subject) -> PoolBreakdown:
    """Ask each service for its part. One that fails is judged from the pool's statistics."""
    pool, figures = subject.pool, subject.figures
    return PoolBreakdown(
        id=pool.id,
        name=pool.name,
        stored_bytes=figures.stored,
        breakdown=_rows(subject) if figures.stored else [],
        raw=raw.of_pool(subject.view.osd_map, pool, figures),
    )


def system_kind(subject: Subject) -> str | None:
    """Return the service whose metadata fills the whole pool; None for any other pool."""
    applications = subject.pool.application_metadata.keys()
    if applications and applications <= {"mgr", "mgr_devicehealth"}:
        return "mgr"
    if applications == {"nfs"}:
        return "nfs"
    return "cephfs" if applications == {"cephfs"} and files.is_metadata_pool(subject) else None


def _rows(subject: Subject) -> list[BreakdownRow]:
    stored = subject.figures.stored
    if kind := system_kind(subject):
        return [_row(subject, kind, stored, "exact", "The pool holds the service's metadata.")]
    claims = _claims(subject)
    if subject.figures.clones and all(claim.row.kind != "snapshots" for claim in claims):
        claims.append(_snapshots(subject))
    rows = fitted(stored, claims, _rest(subject, claims))
    *named, rest = rows
    if named and rest.bytes <= SLACK and not rest.largest:
        # So few bytes are the service's own metadata
        max(named, key=lambda row: row.bytes).bytes += rest.bytes
        rest.bytes = 0
        rest.message = "The other rows are not exact, so they may hide objects of other programs."
    for row in rows:
        if row.message and subject.view.connection:
            row.message = _without_command_for_caps(row.message)
        if row.accuracy != "exact" and not row.message:
            row.message = NOT_EXACT
    if subject.figures.is_unsettled:
        for row in rows:
            row.accuracy = "estimate"
        rest.message = f"{UNSETTLED} {rest.message or ''}".strip()
    return sorted(filter(_says_something, rows), key=lambda row: KINDS.index(row.kind))


def _without_command_for_caps(message: str) -> str:
    """Replace the `ceph auth` command in a message with a hint where to find it. That command is
    long, and would be in most rows of a cluster with a read-only key. Any other fix stays."""
    problem, fix = split_fix(message)
    return f"{problem}. {CAPS_OF_CONNECTION}" if " auth get " in fix else message


def _says_something(row: BreakdownRow) -> bool:
    return row.bytes > 0 or row.accuracy in ("at_least", "estimate")


def _row(subject: Subject, kind: str, size: int, accuracy: str, message: str) -> BreakdownRow:
    return BreakdownRow(
        kind=kind, bytes=size, accuracy=accuracy, measured_at=subject.measured_at, message=message
    )


def _claims(subject: Subject) -> list[Claim]:
    services: dict[str, Callable[[Subject], list[Claim]]] = {
        "rbd": images.claims,
        "cephfs": files.claims,
        "rgw": _of_gateway,
    }
    last = subject.view.state(_LastClaims)
    seconds = TIMEOUT if (subject.pool.id, "rbd") in last else FIRST_TIMEOUT
    calls = {name: gevent.spawn(_ask, subject, name, read) for name, read in services.items()}
    gevent.joinall([*calls.values()], seconds)
    by_kind: dict[str, Claim] = {}
    for application, call in calls.items():
        why = call.get() if call.ready() else f"The service has not answered in {seconds:g} s."
        found = last.setdefault((subject.pool.id, application), [])
        if why is not None:
            found = _as_old(found, why) or _unread(subject, application, why)
        for claim in found:
            # In a pool of several services, each would claim all clones
            by_kind.setdefault(claim.row.kind, claim)
    return list(by_kind.values())


def _of_gateway(subject: Subject) -> list[Claim]:
    """Buckets count the bytes of their objects, but an erasure-coded pool stores whole stripes."""
    stripe = raw.stripe_width(subject.view.osd_map, subject.pool)
    padding = subject.figures.objects * (stripe - 1)
    claims = [Claim.of(row) for row in s3.rows(subject)]
    return [
        dataclasses.replace(each, high=each.high + padding, spare=padding)
        if each.row.kind == "s3"
        else each
        for each in claims
    ]


def _ask(subject: Subject, application: str, read: Callable[[Subject], list[Claim]]) -> str | None:
    """Keep the claims of a service, even if they come late. Return why there are none."""
    try:
        claims = read(subject)
    except CalamariError as error:
        log.info("The breakdown of pool %s: %s", subject.pool.name, error)
        return str(error)
    subject.view.state(_LastClaims)[subject.pool.id, application] = claims
    return None


def _as_old(claims: Sequence[Claim], why: str) -> list[Claim]:
    """Return recent claims without their bounds, for a service that does not answer now."""
    oldest = iso(now() - KEPT)
    message = f"It is the last known figure. {why}"
    return [
        Claim(replace(claim.row, message=message), spare=claim.spare, is_mixed=True)
        for claim in claims
        if claim.row.measured_at > oldest
    ]


def _unread(subject: Subject, application: str, why: str) -> list[Claim]:
    """Return the claim of a service that cannot be read: whatever no other row explains."""
    if application not in subject.pool.application_metadata:
        return []
    message = f"It includes {INCLUDED[application]}any objects of other programs. {why}"
    row = _row(subject, KIND_OF_APPLICATION[application], 0, "", message)
    return [Claim(row, spare=inf, is_mixed=True)]


def _snapshots(subject: Subject) -> Claim:
    """Return the claim of the snapshots from the pool's statistics alone."""
    figures, pool = subject.figures, subject.pool
    message = (
        f"Ceph keeps {counted(figures.clones, 'object')} only for snapshots, which count like the "
        "pool's mean object. It removes those of deleted snapshots in the background."
    )
    row = _row(subject, "snapshots", _likely_size_of_clones(subject), "", message)
    row.step = "Delete the snapshots that nobody needs, the oldest first."
    if pool.pool_snaps:
        row.largest = [_with_pool_snapshots(subject)]
    listed = listing.last(subject.view, pool.id)
    if listed and listed.is_complete and not listed.has_shrunk(subject):
        heads = sum(listed.sizes.values()) + figures.stored_omap + listed.growth(subject)
        if heads < figures.stored:
            row.bytes = figures.stored - heads
    return Claim(row)


def _likely_size_of_clones(subject: Subject) -> int:
    figures = subject.figures
    if "rbd" not in subject.pool.application_metadata:
        return round(figures.clones * figures.mean_object_size)
    # Each image has a header with omap, and two further objects that are almost empty
    objects = figures.objects - figures.whiteouts - 3 * figures.omap_objects
    size = figures.stored_data * figures.clones // max(objects, figures.clones + 1)
    return min(size, figures.clones << DEFAULT_ORDER)


def _with_pool_snapshots(subject: Subject) -> LargeObject:
    pool = subject.pool
    large = LargeObject(resource="pool", id=str(pool.id), name=pool.name, bytes=None)
    large.message = f"It has {counted(len(pool.pool_snaps), 'pool snapshot')}."
    if len(pool.pool_snaps) == 1:
        name = pool.pool_snaps[0].name
        path = f"pool/{pool.id}/snapshot/{quote(name, safe='')}"
        large.fix = StepFix(
            f"Delete the snapshot {name} of the pool {pool.name}", "DELETE", path, None
        )
    return large


def _what_is_left(pool: Pool) -> str:
    sentences = ["No service names these bytes."]
    if "cephfs" in pool.application_metadata:
        sentences.append("Deleted files count here while they are open or not yet purged.")
    if pool.type == ERASURE:
        sentences.append("Ceph counts the objects of an erasure-coded pool in whole stripes.")
    return " ".join(sentences)


def _rest(subject: Subject, claims: Sequence[Claim]) -> Claim:
    """Return the claim of what no service has named."""
    row = _row(subject, "unexplained", 0, "", _what_is_left(subject.pool))
    listed = listing.last(subject.view, subject.pool.id)
    if listed is None:
        row.step = "Measure the pool, which lists its objects by prefix: `calamari usage measure`."
        return Claim(row)
    row.measured_at = iso(from_epoch(listed.when))
    row.largest = listed.largest_unknown()
    size = sum(map(listed.bytes_of, listed.unknown()))
    if size <= SLACK:
        row.message = "The measurement has found no objects of other programs."
    else:
        row.message = "These objects belong to no image, file system or bucket."
        row.step = (
            "Find out which program has written them, and delete them with that program or with "
            "`rados`. Calamari cannot tell whether they are needed."
        )
    if listed.has_shrunk(subject):
        row.message += " The pool has shrunk since, so some of the listed ones may be gone."
        return Claim(row)
    row.bytes = size
    if not claims:
        row.bytes += subject.figures.stored_omap
    # If the listed sizes exceed the pool's, the holes are most likely in the objects of images
    others = (each for each in listed.unknown() if not each.text.startswith(IMAGE_DATA))
    firm = sum(map(listed.bytes_of, others))
    return Claim(row, 0, listed.upper_bound(row.bytes, subject), firm=firm)

"""The unfinished uploads and old versions of buckets, which their statistics do not separate."""

from __future__ import annotations

import calendar
import errno
import time
from collections import Counter
from collections.abc import Iterator, Mapping, Sequence
from typing import Any, NamedTuple
from urllib.parse import unquote

from ..own_commands import Arguments
from ..protocol.problems import CommandError
from . import buckets
from .admin import PAGE, Admin
from .s3_xml import entries_of
from .signed import Refused

MEASURE_FOR = 3.0
"""Seconds after which a job returns what it has."""
_MARKER_OF = {"uploads": "upload-id-marker", "versions": "version-id-marker"}

Position = Sequence[str]
"""In a bucket: the listing, which is `uploads` or `versions`, and the key and id of an entry."""


class Upload(NamedTuple):
    size: int
    storage_class: str
    active_at: float
    """When it began, or got its last part."""


def measure(admin: Admin, arguments: Arguments) -> dict[str, Any]:
    """Add up the `listings` of each of the `buckets`, beginning in the first one at `after`.

    If the reply has an `after`, its last sums are partial, and the next job begins there.
    """
    began, found, after = time.monotonic(), [], arguments.get("after")
    for wanted in arguments["buckets"]:
        sums: dict[str, Any] = {kind: Counter() for kind in ("uploads", "versions", "current")}
        sums["idle_bytes"] = 0
        found.append(sums)
        try:
            for position in _add_up(admin, wanted, after, arguments["idle_before"], sums):
                if time.monotonic() - began > MEASURE_FOR:
                    return {"buckets": found, "after": position}
        except Refused as error:
            sums["error"] = error.message
        if time.monotonic() - began > MEASURE_FOR:
            break
        after = None
    return {"buckets": found, "after": None}


def abort_uploads(admin: Admin, arguments: Arguments) -> dict[str, int]:
    """Abort the uploads that have got no part since `idle_before`. Return how many were aborted,
    and how many were kept."""
    bucket = buckets.planned(admin, arguments)
    total, seen = bucket.uploads or 1, 0
    counts = {"aborted": 0, "kept": 0}
    for page in _pages(admin, bucket.name, "uploads", None):
        for _, entry in page:
            try:
                upload = _upload(admin, bucket.name, entry)
                if upload and upload.active_at <= arguments["idle_before"]:
                    query = {"uploadId": entry["UploadId"]}
                    admin.s3("DELETE", bucket.name, query, key=entry["Key"])
                    counts["aborted"] += 1
                elif upload:
                    counts["kept"] += 1
            except Refused as error:
                if error.code != errno.ENOENT:  # else its client has just ended it
                    raise
        seen += len(page)
        admin.client.on_progress(min(100, 100 * seen // total))
    return counts


def _add_up(
    admin: Admin,
    wanted: Mapping[str, Any],
    after: Position | None,
    idle_before: float,
    sums: dict[str, Any],
) -> Iterator[Position]:
    """Add to `sums`, and yield each position at which the work can be interrupted."""
    name, listings = wanted["bucket"], wanted["listings"]
    if "uploads" in listings and not (after and after[0] == "versions"):
        for page in _pages(admin, name, "uploads", after):
            for _, entry in page:
                if upload := _upload(admin, name, entry):
                    sums["uploads"][upload.storage_class] += upload.size
                    sums["idle_bytes"] += upload.size * (upload.active_at <= idle_before)
                yield _position("uploads", entry)
    if "versions" in listings:
        for page in _pages(admin, name, "versions", after):
            for kind, entry in page:
                if kind == "Version":
                    age = "versions" if entry.get("IsLatest") == "false" else "current"
                    sums[age][_class_of(entry)] += _number(entry, "Size")
            yield _position("versions", page[-1][1])


def _pages(
    admin: Admin, name: str, listing: str, after: Position | None
) -> Iterator[list[tuple[str, dict[str, str]]]]:
    """Yield the entries of a listing. Releases differ in how they encode its `NextKeyMarker`, so
    each page begins behind the last entry."""
    limit = "max-uploads" if listing == "uploads" else "max-keys"
    while True:
        query = {listing: "", "encoding-type": "url", limit: PAGE}
        if after and after[0] == listing:
            query.update({"key-marker": after[1], _MARKER_OF[listing]: after[2]})
        fields, entries = entries_of(admin.s3("GET", name, query))
        page = [(kind, {**it, "Key": unquote(it["Key"])}) for kind, it in entries if "Key" in it]
        if not page:
            return
        yield page
        if fields.get("IsTruncated") != "true":
            return
        after = _position(listing, page[-1][1])


def _position(listing: str, entry: Mapping[str, str]) -> Position:
    return listing, entry["Key"], entry.get("UploadId") or entry.get("VersionId", "")


def _upload(admin: Admin, name: str, entry: Mapping[str, str]) -> Upload | None:
    """List the parts of an upload. Returns None if it has ended meanwhile."""
    size, active_at, marker = 0, _time(entry, "Initiated"), None
    while True:
        query = {"uploadId": entry["UploadId"], "max-parts": PAGE, "part-number-marker": marker}
        try:
            fields, entries = entries_of(admin.s3("GET", name, query, key=entry["Key"]))
        except Refused as error:
            if error.code == errno.ENOENT:
                return None
            raise
        parts = [part for kind, part in entries if kind == "Part"]
        size += sum(_number(part, "Size") for part in parts)
        active_at = max([active_at, *(_time(part, "LastModified") for part in parts)])
        if not parts or fields.get("IsTruncated") != "true":
            return Upload(size, _class_of(fields), active_at)
        marker = _number(parts[-1], "PartNumber")


def _class_of(entry: Mapping[str, str]) -> str:
    return entry.get("StorageClass") or "STANDARD"


def _number(entry: Mapping[str, str], field: str) -> int:
    if not entry.get(field, "").isdigit():
        raise CommandError(errno.EIO, f"An entry of the gateway's listing has no {field}")
    return int(entry[field])


def _time(entry: Mapping[str, str], field: str) -> float:
    try:
        return calendar.timegm(time.strptime(entry.get(field, "")[:19], "%Y-%m-%dT%H:%M:%S"))
    except ValueError:
        raise CommandError(errno.EIO, f"An entry of the gateway's listing has no {field}") from None

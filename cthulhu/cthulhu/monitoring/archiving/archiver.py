"""Archiver: archives the series of removed daemons, pools, hosts and clusters, and later deletes
them. Runs in a thread. The series of a cluster with stale or unknown maps are left alone.
An object counts as gone since it was first missed or since its last point, whichever is later: what
still reports is not gone, whatever the maps say."""

from __future__ import annotations

import json
import logging
import os
import re
import shutil
import time
from collections.abc import Iterator, Mapping
from dataclasses import dataclass, field
from datetime import UTC, datetime
from pathlib import Path

from calamari_api.clusters import is_fsid

from ...metrics.whisper_files import SUFFIX, remove_empty_parents

log = logging.getLogger(__name__)

DAY = 86400.0
STATE_FILE = "gone.json"
_DATE = re.compile(r"(\d{4}-\d{2}-\d{2})(\.\d+)?")


DAEMONS = ("mon", "mgr", "mds", "rgw")
OF_CLUSTERS, OWN_OF_CLUSTERS = Path("ceph/cluster"), Path("calamari/cthulhu/cluster")
"""Each has a directory for each fsid: with Ceph's series, and with cthulhu's about the cluster."""


@dataclass(frozen=True)
class Present:
    """What exists for certain now."""

    osds: Mapping[str, frozenset[int]] = field(default_factory=dict)
    """By fsid, for clusters whose OSD map is current."""
    pools: Mapping[str, frozenset[int]] = field(default_factory=dict)
    hosts: frozenset[str] | None = None
    """As spelled in series names; None: unknown."""
    daemons: Mapping[str, Mapping[str, frozenset[str]]] = field(default_factory=dict)
    """By fsid and type (DAEMONS), spelled likewise."""
    clusters: frozenset[str] | None = None
    """The fsids of all clusters, also of those that are out of contact; None: unknown."""


@dataclass(frozen=True)
class SeriesOwner:
    """A daemon, pool, host or cluster that has series. `fsid` is None for a host."""

    kind: str
    name: str
    fsid: str | None
    path: Path
    """Its directory, relative to whisper's."""


@dataclass(frozen=True)
class Archived:
    owner: SeriesOwner
    since: float
    """Gone since, in epoch seconds."""
    where: Path


def daemon_component(identifier: str) -> str:
    """A daemon's id as spelled in series names."""
    return re.sub(r"[^A-Za-z0-9_-]+", "_", identifier) or "_"


def missing(whisper: Path, present: Present) -> Iterator[SeriesOwner]:
    """Objects that have series but no longer exist."""
    for kind, clusters in (("osd", present.osds), ("pool", present.pools)):
        for fsid, ids in clusters.items():
            for number, path in _numbered(whisper, fsid, kind):
                if number not in ids:
                    yield SeriesOwner(kind, str(number), fsid, path)
    for fsid, types in present.daemons.items():
        for kind, names in types.items():
            for directory in _directories(whisper / OF_CLUSTERS / fsid / kind):
                if directory.name not in names:
                    yield SeriesOwner(kind, directory.name, fsid, directory.relative_to(whisper))
    if present.hosts is not None:
        for directory in _directories(whisper / "servers"):
            if directory.name not in present.hosts:
                yield SeriesOwner("host", directory.name, None, directory.relative_to(whisper))
    if present.clusters is not None:
        yield from _missing_clusters(whisper, present.clusters)


def _missing_clusters(whisper: Path, fsids: frozenset[str]) -> Iterator[SeriesOwner]:
    for parent in (OF_CLUSTERS, OWN_OF_CLUSTERS):
        for directory in _directories(whisper / parent):
            fsid = directory.name
            if is_fsid(fsid) and fsid not in fsids:
                yield SeriesOwner("cluster", fsid, fsid, parent / fsid)


def _numbered(whisper: Path, fsid: str, kind: str) -> Iterator[tuple[int, Path]]:
    for directory in _directories(whisper / OF_CLUSTERS / fsid / kind):
        if directory.name.isascii() and directory.name.isdigit():
            yield int(directory.name), directory.relative_to(whisper)


def _directories(path: Path) -> list[Path]:
    try:
        return sorted(entry for entry in path.iterdir() if entry.is_dir())
    except FileNotFoundError:
        return []


def newest_point(directory: Path) -> float:
    """The latest mtime of the whisper files below; 0 if there are none."""
    newest = 0.0
    for parent, _, names in os.walk(directory):
        for name in names:
            if name.endswith(SUFFIX):
                try:
                    newest = max(newest, Path(parent, name).stat().st_mtime)
                except FileNotFoundError:
                    continue
    return newest


class Archiver:
    """`whisper` and `archive` must be on one file system. Records in `archive` since when each
    object is missing; losing that record only restarts the wait."""

    def __init__(
        self, whisper: Path, archive: Path, archive_after_days: float, delete_after_days: float
    ) -> None:
        self._whisper = whisper
        self._archive = archive
        self._archive_after = archive_after_days * DAY
        self._delete_after = delete_after_days * DAY

    def sweep(self, present: Present, now: float | None = None) -> list[Archived]:
        """Archive what has been gone long enough, and delete old archives. A failed move is logged
        and retried next time. Raises OSError if the record cannot be written or an archive not
        deleted."""
        now = time.time() if now is None else now
        done = self._archive_gone(present, now) if self._archive_after else []
        if self._delete_after:
            self._delete(now)
        return done

    def _archive_gone(self, present: Present, now: float) -> list[Archived]:
        previous = self._load_state()
        gone_since: dict[str, float] = {}
        done = []
        for owner in missing(self._whisper, present):
            key = str(owner.path)
            since = max(min(previous.get(key, now), now), newest_point(self._whisper / owner.path))
            if now - since < self._archive_after:
                gone_since[key] = since
                continue
            try:
                done.append(Archived(owner, since, self._move(owner.path, now)))
            except OSError as error:
                log.error("The series %s cannot be archived: %s", owner.path, error)
                gone_since[key] = since
        # Keep entries that cannot be checked now; drop those of objects that are back.
        gone_since |= {
            key: since for key, since in previous.items() if not _is_covered(key, present)
        }
        if gone_since != previous:
            self._save_state(gone_since)
        return done

    def _move(self, path: Path, now: float) -> Path:
        day = datetime.fromtimestamp(now, UTC).strftime("%Y-%m-%d")
        number = 1
        target = self._archive / day / path
        while target.exists():  # already archived today, then came back
            number += 1
            target = self._archive / f"{day}.{number}" / path
        target.parent.mkdir(parents=True, exist_ok=True)
        (self._whisper / path).rename(target)
        remove_empty_parents(self._whisper, self._whisper / path)
        return target

    def _delete(self, now: float) -> None:
        for directory in _directories(self._archive):
            found = _DATE.fullmatch(directory.name)
            if found is None:
                continue
            # Count from the end of the day, so that nothing is deleted early.
            ended = datetime.fromisoformat(found[1]).replace(tzinfo=UTC).timestamp() + DAY
            if now - ended >= self._delete_after:
                shutil.rmtree(directory)
                log.info("Deleted the series that were archived on %s", directory.name)

    def _load_state(self) -> dict[str, float]:
        try:
            content = json.loads((self._archive / STATE_FILE).read_text())
            return {str(key): float(since) for key, since in content.items()}
        except FileNotFoundError:
            return {}
        except (ValueError, TypeError, AttributeError) as error:
            log.warning(
                "%s cannot be read and will be recreated: %s", self._archive / STATE_FILE, error
            )
            return {}

    def _save_state(self, gone_since: dict[str, float]) -> None:
        self._archive.mkdir(parents=True, exist_ok=True)
        new = self._archive / f"{STATE_FILE}.new"
        new.write_text(json.dumps(gone_since, indent=0))
        new.replace(self._archive / STATE_FILE)


def _is_covered(key: str, present: Present) -> bool:
    """Whether `present` covers the object at that path."""
    parts = Path(key).parts
    if parts[:1] == ("servers",):
        return present.hosts is not None
    if Path(key).parent in (OF_CLUSTERS, OWN_OF_CLUSTERS):
        return present.clusters is not None
    if len(parts) <= 2:
        return False
    is_of_removed_cluster = present.clusters is not None and parts[2] not in present.clusters
    return parts[2] in present.osds or is_of_removed_cluster

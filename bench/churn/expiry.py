"""Checks that the series of what is gone expire, and that those of what exists stay.

`archive_after_days` is shortened in the settings. Two periods cannot be: an archive is deleted
whole days after its date, and an image's series when their retention has passed. So the archives
get an earlier date, and the files of deleted images an earlier time of modification.
"""

from __future__ import annotations

import contextlib
import itertools
import os
import re
import time
from collections import defaultdict
from collections.abc import Sequence
from datetime import date, timedelta
from pathlib import Path

from calamari_demo.api_client import ApiClient
from calamari_demo.ceph_cluster import CephCluster
from cthulhu.config import Config
from cthulhu.metrics.storage_classes import DAY, YEAR

from ..report import Report
from .calls import require, wait_until
from .clients import SCRAPE
from .objects import PASSING

ARCHIVE_AFTER = 100
"""Seconds."""
SETTINGS = {"interval": "30", "archive_after_days": str(ARCHIVE_AFTER / DAY)}
_FSID = re.compile(r"[0-9a-f]{8}(?:-[0-9a-f]{4}){3}-[0-9a-f]{12}")
_OF_CLUSTER = re.compile(r"ceph/cluster/[^/]+/(osd|pool)/(\d+)")


class Expiry:
    def __init__(self, config: Config, api: ApiClient, lasting: Sequence[CephCluster]) -> None:
        self._config, self._api = config, api
        self._clusters = lasting
        self._lasting = {ceph.fsid: {"osd": {"0"}, "pool": set[str]()} for ceph in lasting}
        self._numbers = itertools.count(1)
        self._seen_gone: dict[str, set[str]] = defaultdict(set)
        self._seen_lasting: set[Path] = set()
        self._wrongly_archived: set[Path] = set()
        self._archived_files = 0

    def age_files(self) -> None:
        """Note which series exist, and let the long periods pass for those of what is gone."""
        for ceph in self._clusters:
            self._lasting[ceph.fsid]["pool"] = _ids_of_lasting_pools(ceph)
        for kind, owners in self._passing_in_store().items():
            self._seen_gone[kind] |= owners
        self._seen_lasting |= self._lasting_files(self._config.whisper_path)
        self._age_archives()
        long_ago = time.time() - 2 * YEAR
        for file in self._config.whisper_path.glob(f"ceph/rbd/*/*{PASSING}*/*.wsp"):
            with contextlib.suppress(FileNotFoundError):
                if file.stat().st_mtime < time.time() - ARCHIVE_AFTER:
                    os.utime(file, (long_ago, long_ago))

    def _age_archives(self) -> None:
        expired = date.today() - timedelta(self._config.delete_after_days + 3)
        for archive in self._config.archive_path.glob("*/"):
            if not archive.name.startswith(str(expired)):
                self._wrongly_archived |= self._lasting_files(archive)
                self._archived_files += len(list(archive.rglob("*.wsp")))
                archive.rename(archive.with_name(f"{expired}.{next(self._numbers)}"))

    def add_to(self, report: Report) -> None:
        """Wait until all has expired, and judge what is left. Nothing may come or go any more."""
        with contextlib.suppress(TimeoutError):
            wait_until(self._has_all_expired, "the expiry", 3 * ARCHIVE_AFTER)
        whisper = self._config.whisper_path
        left = sorted(owner for owners in self._passing_in_store().values() for owner in owners)
        archives = len(list(self._config.archive_path.glob("*/")))
        empty = sum(not os.listdir(directory) for directory in whisper.rglob("*/"))
        lost = self._wrongly_archived | self._seen_lasting - self._lasting_files(whisper)
        scrape = require(self._api.get(SCRAPE), SCRAPE).text.splitlines()
        scraped = [line for line in scrape if self._is_of_passing(line)]
        report.rows |= {
            "gone, and had series": {kind: len(it) for kind, it in self._seen_gone.items()},
            "gone, and still have series": left,
            "files that were archived": self._archived_files,
            "archives left": archives,
            "empty directories left": empty,
            "files of what exists": len(self._seen_lasting),
            "files of what exists that were lost": len(lost),
            "lines of the scrape": len(scrape),
            "lines of the scrape about what is gone": len(scraped),
            "the first of them": scraped[:3],
        }
        report.aim("what is gone has left the scrape", not scraped)
        report.aim("the files of what is gone are deleted", not (left or archives or empty))
        is_scraped = all(any(fsid in line for line in scrape) for fsid in self._lasting)
        report.aim("the series of what exists stay", is_scraped and not lost)

    def _has_all_expired(self) -> bool:
        self.age_files()
        return not self._passing_in_store() and not any(self._config.archive_path.glob("*/"))

    def _passing_in_store(self) -> dict[str, set[str]]:
        """Find the passing objects that have a directory of series, by their kind."""
        found = defaultdict(set)
        for directory, _, _ in os.walk(self._config.whisper_path):
            if owner := self._passing_owner(directory):
                found[owner[0]].add(owner[1])
        return found

    def _passing_owner(self, path: str) -> tuple[str, str] | None:
        """Return the kind and the name of the passing object to which the path belongs."""
        if not (fsid := _FSID.search(path)):
            return None
        if fsid[0] not in self._lasting:
            return "cluster", fsid[0]
        if image := re.search(rf"ceph/rbd/.*{PASSING}\d+", path):
            return "image", image[0]
        numbered = _OF_CLUSTER.search(path)
        if numbered and numbered[2] not in self._lasting[fsid[0]][numbered[1]]:
            return numbered[1], numbered[0]
        return None

    def _lasting_files(self, root: Path) -> set[Path]:
        return {
            Path(directory, name).relative_to(root)
            for directory, _, names in os.walk(root)
            if not self._passing_owner(directory)
            for name in names
        }

    def _is_of_passing(self, line: str) -> bool:
        if not (fsid := _FSID.search(line)):
            return False
        if fsid[0] not in self._lasting or PASSING in line:
            return True
        lasting = self._lasting[fsid[0]]
        osds = set(re.findall(r'"osd\.(\d+)"', line))
        pools = set(re.findall(r'pool_id="(\d+)"', line))
        return bool(osds - lasting["osd"] or pools - lasting["pool"])


def _ids_of_lasting_pools(ceph: CephCluster) -> set[str]:
    """They include `.mgr`, which the manager creates at some time during the run."""
    pools = ceph.command("osd lspools")
    return {str(pool["poolnum"]) for pool in pools if not pool["poolname"].startswith(PASSING)}

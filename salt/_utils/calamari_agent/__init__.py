"""Calamari's agent: the code behind the Salt modules (`_modules/`) and engine (`_engines/`).

Runs in the minion's own Python, which may be older than the server's and may lack librados'
bindings: only the standard library is imported here, and `rados` where it exists.
"""

from __future__ import annotations

import hashlib
from pathlib import Path


def code_files() -> list[Path]:
    """All of the agent's code on this host."""
    package = Path(__file__).resolve().parent
    files = sorted(package.rglob("*.py"))
    for kind, name in (
        ("modules", "ceph.py"),
        ("modules", "ceph_daemon.py"),
        ("modules", "log_tail.py"),
        ("engines", "ceph_watch.py"),
    ):
        # Salt serves them from `_modules` and caches them in `modules`
        places = [package.parent.parent / (mark + kind) / name for mark in ("_", "")]
        files += [place for place in places if place.is_file()]
    return files


def code_stamps() -> list[tuple[int, int]]:
    return [(facts.st_size, facts.st_ctime_ns) for facts in map(Path.stat, code_files())]


def _digest() -> str:
    """A hash of the agent's code, so that the server can detect outdated agents."""
    digest = hashlib.sha256()
    for path in code_files():
        digest.update(path.read_bytes())
    return digest.hexdigest()[:8]


IMPORTED = code_stamps()
__version__ = "2.5.0+" + _digest()

"""List and tail a host's log files for Calamari (docs/agent.md).

Nothing outside the log root can be read, not even through a symbolic link. The root is `/var/log`,
or `calamari: log_root:` in the minion's configuration.
"""

from __future__ import annotations

import os
import stat
from collections.abc import Iterator
from pathlib import Path
from typing import Any

__virtualname__ = "log_tail"

DEFAULT_ROOT = "/var/log"
COMPRESSED = (".gz", ".bz2", ".xz", ".zip")
MAX_FILES = 10_000
MAX_LINES = 10_000
MAX_BYTES = 4 * 1024 * 1024
BLOCK = 64 * 1024


def __virtual__() -> str:
    return __virtualname__


def list_logs(subpath: str = ".") -> list[str] | None:
    """Paths of the log files below `subpath`, relative to the root, sorted; at most 10,000.

    Compressed files and rotated ones (whose names end with a digit) are left out. None when
    there is no such directory.
    """
    root = _root()
    top = _inside(root, subpath)
    if top is None or not top.is_dir():
        return None
    found: list[str] = []
    for path in _files(top):
        if len(found) >= MAX_FILES:
            break
        name = path.name
        if name.endswith(COMPRESSED) or name[-1].isdigit():
            continue
        # A link's target must be inside the root too.
        if _inside(root, str(path.relative_to(root))) is not None:
            found.append(str(path.relative_to(root)))
    return sorted(found)


def tail(subpath: str, n: int = 40) -> dict[str, Any] | None:
    """The last `n` lines of a log file: `{"lines": text, "size": bytes, "modified": epoch}`.

    At most 10,000 lines and 4 MiB are read, from the end. None when there is no such file.
    """
    path = _inside(_root(), subpath)
    if path is None or path.name.endswith(COMPRESSED):
        return None
    try:
        # O_NONBLOCK: opening a pipe would block forever.
        descriptor = os.open(path, os.O_RDONLY | os.O_NONBLOCK | os.O_NOFOLLOW)
    except OSError:
        return None
    facts = os.fstat(descriptor)
    if not stat.S_ISREG(facts.st_mode):
        os.close(descriptor)
        return None
    with os.fdopen(descriptor, "rb") as log:
        lines = _last_lines(log, facts.st_size, max(0, min(int(n), MAX_LINES)))
    return {"lines": "\n".join(lines), "size": facts.st_size, "modified": facts.st_mtime}


def _last_lines(log: Any, size: int, count: int) -> list[str]:
    if not count:
        return []
    position, data = size, b""
    # One line break more than lines, because the first line read may be a part of one.
    while position > 0 and len(data) < MAX_BYTES and data.count(b"\n") <= count:
        step = min(BLOCK, position)
        position -= step
        log.seek(position)
        data = log.read(step) + data
    whole = data.decode("utf-8", "replace").splitlines()
    return whole[-count:]


def _root() -> Path:
    section = __opts__.get("calamari") or {}  # noqa: F821
    return Path(os.path.realpath(section.get("log_root") or DEFAULT_ROOT))


def _inside(root: Path, subpath: str) -> Path | None:
    """The real path of `subpath`, None when that is not in the root."""
    if "\0" in subpath:
        return None
    path = Path(os.path.realpath(root / subpath.lstrip("/")))
    # Compare components, not strings: `/var/log2` is not inside `/var/log`.
    return path if path == root or root in path.parents else None


def _files(top: Path) -> Iterator[Path]:
    for directory, subdirectories, names in os.walk(top):
        subdirectories.sort()
        for name in sorted(names):
            path = Path(directory) / name
            if path.is_file():
                yield path

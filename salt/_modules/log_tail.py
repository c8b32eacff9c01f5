"""List and tail a host's log files for Calamari (docs/dev/agent.md).

The agent runs as root, and every role that may read logs can call it. So only Ceph's directories in
`/var/log` can be read, or else all of `calamari: log_root:` in the minion's configuration. Paths are
relative to that root. A symbolic link that leads elsewhere is not followed.

cephadm's daemons log to the journal. Each has the path `journal/<fsid>/<daemon>.log`, provided that
`/var/log/ceph/<fsid>`, where they would otherwise log, can be read.
"""

from __future__ import annotations

import json
import os
import runpy
import stat
import subprocess
import time
from collections.abc import Iterator
from datetime import datetime
from pathlib import Path
from typing import Any

DEFAULT_ROOT = Path("/var/log")
CEPHS_DIRECTORIES = ("ceph", "radosgw")
COMPRESSED = (".gz", ".bz2", ".xz", ".zip")
BINARY = (".journal", ".journal~", "btmp", "wtmp", "lastlog", "faillog", "tallylog", ".db")
CEPHADMS_DATA = Path("/var/lib/ceph")
CEPHADMS_LOGS = Path("/var/log/ceph")
SYSTEMD_TIMEOUT = 8
PRIORITIES = {"2": "SEC", "3": "ERR", "4": "WRN", "6": "INF", "7": "DBG"}
MAX_FILES = 10_000
MAX_LINES = 10_000
MAX_BYTES = 4 * 1024 * 1024
BLOCK = 64 * 1024


def list_logs(subpath: str = ".") -> list[str] | None:
    """Paths of the log files below `subpath`, relative to the root, sorted; at most 10,000.

    Left out are binary, compressed and rotated files (whose names end with a digit), and those to
    which cephadm's daemons do not write. None when there is no such directory.
    """
    root, readable = _places()
    top = Path(os.path.normpath(root / subpath.lstrip("/")))
    directories = readable if top == root else [top]
    directories = [each for each in directories if _resolved(each) and each.is_dir()]
    units = _units()
    found = [path for path in units if top in (root / path).parents]
    if root not in (top, *top.parents) or not (found or directories or top == root):
        return None
    unused = _unused_files(list(units.values()))
    for path in _files(directories):
        if len(found) >= MAX_FILES:
            break
        name = path.name
        if name.endswith(COMPRESSED + BINARY) or name[-1].isdigit():
            continue
        if (real := _resolved(path)) and real not in unused:
            found.append(str(path.relative_to(root)))
    return sorted(found)


def tail(subpath: str, n: int = 40) -> dict[str, Any] | None:
    """The last `n` lines of a log file: `{"lines": text, "size": bytes, "modified": epoch}`.

    At most 10,000 lines and 4 MiB are read, from the end. None when there is no such file.
    """
    count = max(0, min(int(n), MAX_LINES))
    if unit := _units().get(subpath.lstrip("/")):
        return _tail_of_journal(unit, count)
    root, _ = _places()
    path = _resolved(root / subpath.lstrip("/"))
    if path is None or path.name.endswith(COMPRESSED + BINARY):
        return None
    try:
        # O_NONBLOCK: opening a pipe would block forever.
        descriptor = os.open(path, os.O_RDONLY | os.O_NONBLOCK | os.O_NOFOLLOW)
    except OSError:
        return None
    facts = os.fstat(descriptor)
    # The user ceph owns its directories, and could have replaced one by a link since the check
    if not stat.S_ISREG(facts.st_mode) or not _resolved(Path(f"/proc/self/fd/{descriptor}")):
        os.close(descriptor)
        return None
    with os.fdopen(descriptor, "rb") as log:
        lines = _last_lines(log, facts.st_size, count)
    return {"lines": _without_secrets(lines), "size": facts.st_size, "modified": facts.st_mtime}


def _without_secrets(lines: list[str]) -> str:
    """Salt puts `_modules` and `_utils` side by side, as `modules` and `utils`."""
    root = Path(__file__).resolve().parent.parent
    rule = min(root.glob("*utils/calamari_agent/protocol/secret_rule.py"))
    return str(runpy.run_path(str(rule))["hidden_text"]("\n".join(lines)))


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


def _places() -> tuple[Path, list[Path]]:
    """Return the root of all paths, and the directories in it that may be read."""
    section = __opts__.get("calamari") or {}  # noqa: F821
    if section.get("log_root"):
        root = Path(os.path.realpath(section["log_root"]))
        return root, [root]
    return DEFAULT_ROOT, [DEFAULT_ROOT / name for name in CEPHS_DIRECTORIES]


def _resolved(path: Path) -> Path | None:
    """Return the real path, or None if that may not be read."""
    if "\0" in str(path):
        return None
    real = Path(os.path.realpath(path))
    # /var/log/ceph itself may be a link to another disk
    readable = {Path(os.path.realpath(each)) for each in _places()[1]}
    # Compare components, not strings: `/var/log2` is not inside `/var/log`.
    return None if readable.isdisjoint((real, *real.parents)) else real


def _files(tops: list[Path]) -> Iterator[Path]:
    for top in tops:
        for directory, subdirectories, names in os.walk(top):
            subdirectories.sort()
            for name in sorted(names):
                path = Path(directory) / name
                if path.is_file():
                    yield path


def _units() -> dict[str, str]:
    """The systemd units of cephadm's daemons on this host, by the paths of their logs."""
    found = {}
    for script in CEPHADMS_DATA.glob("*-*-*-*-*/*.*/unit.run"):
        fsid, daemon = script.parts[-3:-1]
        if _resolved(CEPHADMS_LOGS / fsid):
            found[f"journal/{fsid}/{daemon}.log"] = f"ceph-{fsid}@{daemon}.service"
    return found


def _unused_files(units: list[str]) -> set[Path]:
    """Their daemons' files that are empty, or older than the daemon's last start. That of an OSD
    ends with its creation, unless `log_to_file` is set."""
    if not units:
        return set()
    shown = _run("systemctl", "show", "--property=Id,InactiveExitTimestampMonotonic", "--", *units)
    unused = set()
    for block in shown.decode().strip().split("\n\n"):
        facts = dict(line.partition("=")[::2] for line in block.splitlines())
        fsid, _, daemon = facts["Id"][len("ceph-") : -len(".service")].partition("@")
        started = (
            time.time() - time.monotonic() + int(facts["InactiveExitTimestampMonotonic"]) / 1e6
        )
        for name in (f"ceph-{daemon}.log", f"ceph-client.{daemon}.log"):
            file = Path(os.path.realpath(CEPHADMS_LOGS / fsid / name))
            if file.is_file() and (not file.stat().st_size or file.stat().st_mtime < started):
                unused.add(file)
    return unused


def _tail_of_journal(unit: str, count: int) -> dict[str, Any]:
    """`size` is that of the text, since a unit's part of the journal has none."""
    fields = "MESSAGE,PRIORITY,CEPH_CHANNEL,CEPH_NAME,CEPH_RANK,CEPH_SEQ,TIMESTAMP"
    options = ["--quiet", "--all", "--output=json", f"--output-fields={fields}"]
    output = _run("journalctl", *options, f"--unit={unit}", f"--lines={count}")
    entries = [json.loads(line) for line in output.splitlines()]
    lines = "\n".join(map(_line_of, entries)).splitlines()[-count:] if count else []
    text = _without_secrets(lines)[-MAX_BYTES:]
    modified = int(entries[-1]["__REALTIME_TIMESTAMP"]) / 1e6 if entries else 0.0
    return {"lines": text, "size": len(text), "modified": modified}


def _line_of(entry: dict[str, Any]) -> str:
    """An entry of the cluster log, which a monitor writes, is formatted as in `ceph.log`."""
    message = entry.get("MESSAGE") or ""
    if isinstance(message, list):  # bytes that are not printable
        message = bytes(message).decode("utf-8", "replace")
    if "CEPH_CHANNEL" not in entry:
        return f"{_time(int(entry['__REALTIME_TIMESTAMP']))} {message.rstrip()}"
    origin = "{CEPH_NAME} ({CEPH_RANK}) {CEPH_SEQ} : {CEPH_CHANNEL}".format_map(entry)
    priority = PRIORITIES.get(entry["PRIORITY"], "INF")
    return f"{_time(int(entry['TIMESTAMP']) // 1000)} {origin} [{priority}] {message.rstrip()}"


def _time(microseconds: int) -> str:
    return (
        datetime.fromtimestamp(microseconds / 1e6).astimezone().strftime("%Y-%m-%dT%H:%M:%S.%f%z")
    )


def _run(*words: str) -> bytes:
    """Raises if it fails: an empty log would be misleading."""
    return subprocess.run(words, capture_output=True, timeout=SYSTEMD_TIMEOUT, check=True).stdout

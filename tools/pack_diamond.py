"""Pack the libraries that Diamond needs on a host, for the Salt state calamari.diamond.

    pack_diamond.py ARCHIVE PREFIX...

They are pure Python, and are taken from these Python environments. So a host gets the server's
locked versions from salt-master, and needs no package index.
"""

from __future__ import annotations

import io
import sys
import zipfile
from collections.abc import Iterator, Sequence
from pathlib import Path

ARCHIVE = Path(__file__).resolve().parents[1] / "salt/calamari/diamond/files/libraries.zip"
PACKAGES = "lib/python3*/site-packages"
PARTS = (
    (PACKAGES, "diamond/**/*.py"),
    (PACKAGES, "configobj/*.py"),
    (PACKAGES, "configobj-*/**/LICENSE"),
    ("", "share/diamond/collectors/*/*.py"),
    ("", "share/diamond/LICENSE"),
)
"""A directory below a prefix, and the files to take from it."""


def members(prefixes: Sequence[Path]) -> Iterator[tuple[str, Path]]:
    """Each file with its name in the archive. SystemExit when a library is not installed."""
    for place, pattern in PARTS:
        bases = [base for it in prefixes for base in (it.glob(place) if place else [it])]
        found = [(str(path.relative_to(it)), path) for it in bases for path in it.glob(pattern)]
        if not found:
            sys.exit(f"pack_diamond: there is no {pattern} in {', '.join(map(str, prefixes))}")
        yield from sorted(found)


def pack(archive: Path, prefixes: Sequence[Path]) -> None:
    """The same files give the same bytes: any change restarts Diamond on all hosts."""
    content = io.BytesIO()
    with zipfile.ZipFile(content, "w") as packed:
        for name, path in members(prefixes):
            packed.writestr(zipfile.ZipInfo(name), path.read_bytes(), zipfile.ZIP_DEFLATED)
    if not archive.exists() or archive.read_bytes() != content.getvalue():
        archive.write_bytes(content.getvalue())
        archive.chmod(0o644)


if __name__ == "__main__":
    pack(Path(sys.argv[1]), [Path(prefix) for prefix in sys.argv[2:]])

"""Sets Calamari's version in every file that has it: `make version NAME=2.5.0`.

The client and the agent are installed without the server, so each has a copy of the version.
"""

from __future__ import annotations

import argparse
import re
import shutil
import sys
from collections.abc import Mapping
from pathlib import Path

ROOT = Path(__file__).resolve().parents[1]

_NUMBER = "(?:0|[1-9][0-9]*)"
VALID = re.compile(rf"{_NUMBER}\.{_NUMBER}\.{_NUMBER}(?:\.dev{_NUMBER})?")
"""pip and dpkg sort these alike. tools/debian/build.sh translates no other suffix than `.dev`."""

_IN_CODE = re.compile(r'(?<=^__version__ = ")[^"+]+', re.MULTILINE)
_OF_A_SERVER = re.compile(r'(?<="version": ")[^"]+')
_OF_AN_AGENT = re.compile(r'(?<="version": ")[^"+]+(?=\+[0-9a-f]{8}")')
COPIES = {
    "cthulhu/cthulhu/__init__.py": _IN_CODE,
    "client/calamari_client/version.py": _IN_CODE,
    "salt/_utils/calamari_agent/__init__.py": _IN_CODE,
    "docs/reference/info.md": _OF_A_SERVER,
    "docs/reference/management_server.md": _OF_A_SERVER,
    "docs/reference/server.md": _OF_AN_AGENT,
}
"""Each file has a pattern that matches only the version. The pages have it in their examples."""


class VersionError(Exception):
    """The version is not valid, or a file does not have it where it is expected."""


def versions(root: Path) -> dict[str, set[str]]:
    """Return the versions that each file has. Raises OSError."""
    return {name: set(pattern.findall(_read(root / name))) for name, pattern in COPIES.items()}


def set_version(root: Path, version: str) -> list[str]:
    """Write the version, and return the names of the files that had another one.

    Raises VersionError or OSError, and then no file has changed.
    """
    if not VALID.fullmatch(version):
        raise VersionError(f"{version!r} is not a version such as 2.5.0 or 2.5.0.dev1")
    texts = {}
    for name, found in versions(root).items():
        if not found:
            raise VersionError(f"{name} has no version where tools/set_version.py expects one")
        if found != {version}:
            texts[name] = COPIES[name].sub(version, _read(root / name))
    _replace_all({root / name: text for name, text in texts.items()})
    return list(texts)


def _replace_all(texts: Mapping[Path, str]) -> None:
    """Replace each file, and put the earlier ones back after an error or an interrupt."""
    before = {path: _read(path) for path in texts}
    try:
        for path, text in texts.items():
            _replace(path, text)
    except BaseException:
        for path, text in before.items():
            if _read(path) != text:
                _replace(path, text)
        raise


def _replace(path: Path, text: str) -> None:
    new = path.with_name(f".{path.name}.new")
    try:
        new.write_text(text, encoding="utf-8")
        shutil.copymode(path, new)
        new.replace(path)
    finally:
        new.unlink(missing_ok=True)


def _read(path: Path) -> str:
    return path.read_text(encoding="utf-8")


def main() -> None:
    parser = argparse.ArgumentParser(usage="make version NAME=2.5.0", description=__doc__)
    parser.add_argument("version", metavar="NAME", help="such as 2.5.0 or 2.5.0.dev1")
    version = parser.parse_args().version
    try:
        changed = set_version(ROOT, version)
    except (VersionError, OSError) as error:
        sys.exit(f"The version was not changed: {error}")
    for name in changed:
        print(f"Wrote {name}")
    print(f"The version is {version}.")


if __name__ == "__main__":
    main()

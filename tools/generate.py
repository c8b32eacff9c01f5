"""Writes the checked-in files that follow from the source code: `make generate`.

It needs neither root nor a daemon. The examples in docs/reference need a live cluster, so they stay
as they are, and a new resource has none until `make docs` runs.
"""

from __future__ import annotations

import argparse
import os
import sys
from collections.abc import Iterator
from pathlib import Path

import django

from tools.reference_tables import Unexplained

ROOT = Path(__file__).resolve().parents[1]
REFERENCE = ROOT / "docs" / "reference"
OPERATIONS = ROOT / "client" / "calamari_client" / "operations.json"


def set_up_django() -> None:
    """Use the shipped settings, because the machine's may be unreadable or add resources."""
    os.environ["CALAMARI_CONFIG"] = str(ROOT / "conf" / "calamari.conf")
    os.environ["DJANGO_SETTINGS_MODULE"] = "calamari_web.settings"
    django.setup()


def generate() -> Iterator[str]:
    """Write the files that differ, and yield a line for each. Django must be set up.

    Raises Unexplained before anything is written if a setting or an error code lacks its line.
    """
    from tools.api_reference import offline
    from tools.client_reference import operations
    from tools.reference_tables import errors, settings

    earlier = offline.read_pages(REFERENCE)
    pages = offline.current_pages(earlier)
    pages["errors.md"] = errors.page()
    pages["settings.md"] = settings.page()
    yield from _write(OPERATIONS, operations.text())
    for name, text in pages.items():
        yield from _write(REFERENCE / name, text)
    for name in sorted(earlier.keys() - pages.keys()):
        (REFERENCE / name).unlink()
        yield f"Removed {(REFERENCE / name).relative_to(ROOT)}"

    # The client makes its commands from the table of operations, so this import comes last.
    from tools.client_reference import commands

    yield from _write(REFERENCE / "commands.md", commands.page())


def _write(path: Path, text: str) -> Iterator[str]:
    if not path.exists() or path.read_text(encoding="utf-8") != text:
        path.write_text(text, encoding="utf-8")
        yield f"Wrote {path.relative_to(ROOT)}"


def main() -> None:
    argparse.ArgumentParser(prog="make generate", description=__doc__).parse_args()
    set_up_django()
    changed = False
    try:
        for line in generate():
            print(line)
            changed = True
    except Unexplained as error:
        sys.exit(str(error))
    if not changed:
        print("The generated files are up to date.")


if __name__ == "__main__":
    main()

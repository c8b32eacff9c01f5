"""The client's table of operations, and the page of commands, say what the source code has.

`make generate` writes them again, and so do these tests with CALAMARI_WRITE_REFERENCE=1.
"""

from __future__ import annotations

import os
import subprocess
import sys
from pathlib import Path

import pytest

from calamari_client import operations
from tools.client_reference import operations as table

ROOT = Path(__file__).resolve().parents[2]


def require_current(path: Path, text: str) -> None:
    if os.environ.get("CALAMARI_WRITE_REFERENCE") == "1":
        path.write_text(text)
    assert path.read_text() == text, f"{path.name} should be written again: make generate"


def test_the_clients_table_has_the_declared_operations() -> None:
    require_current(Path(operations.PATH), table.text())


@pytest.mark.thorough
def test_the_page_of_commands_has_those_of_both_programs() -> None:
    """In a new process, because this one may have read the table before it was written again."""
    code = "from tools.client_reference.commands import page; print(page(), end='')"
    page = subprocess.check_output([sys.executable, "-c", code], cwd=ROOT, text=True)
    require_current(ROOT / "docs/reference/commands.md", page)
    shared, remote, local = page.split("## Only in ")
    assert "| `rbd resize IMAGE --size SIZE` |" in shared
    assert ("`user list`" in remote, "`initialize`" in local) == (True, True)

"""Links to the sections of the server's manual."""

from __future__ import annotations

from collections.abc import Callable, Iterable, Mapping
from typing import Any

ServerUrl = Callable[[], str]
"""Returns the address of the web server, or an empty string if that is not known."""


def unknown_url() -> str:
    return ""


def manual_lines(rows: Iterable[Mapping[str, Any]], server_url: ServerUrl) -> list[str]:
    """Return a line for each section that these risks or findings name. An older server names none."""
    paths = dict.fromkeys(row["manual"] for row in rows if row.get("manual"))
    if paths and (url := server_url()):
        return [f"Manual: {url.rstrip('/')}{path}" for path in paths]
    return [f"Manual: {path} on the Calamari server" for path in paths]

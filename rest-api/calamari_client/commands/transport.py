"""Call and Transport: all that the commands know of the way to the server."""

from __future__ import annotations

from collections.abc import Callable, Mapping
from dataclasses import dataclass, field
from typing import Any
from urllib.parse import quote

from ..connection import Reply

OWN_URLS = frozenset(
    {"cluster_spec", "daemon", "disk", "host", "orchestrator", "request", "service"}
)
"""Resources whose commands are at `<id>/<command>`; the others have `<id>/command/<command>`."""


@dataclass(frozen=True)
class Call:
    method: str
    resource: str
    id: str | None = None
    name: str | None = None
    """For GET a detail of the object, for POST a command."""
    body: Mapping[str, Any] | None = None
    fsid: str | None = None
    query: Mapping[str, str] = field(default_factory=dict)
    timeout: float | None = None
    if_match: str | None = None
    dry_run: bool = False
    """Change nothing, and reply as `POST preview/commands` does."""

    @property
    def path(self) -> str:
        """In the REST API."""
        scope = () if self.fsid is None else ("cluster", self.fsid)
        is_command = self.method == "POST" and self.name and self.resource not in OWN_URLS
        parts = *scope, self.resource, self.id, "command" if is_command else None, self.name
        return "/".join(quote(part, safe="") for part in parts if part is not None)


Transport = Callable[[Call], Reply]
"""Raises ApiError, Unreachable, OutcomeUnknown."""

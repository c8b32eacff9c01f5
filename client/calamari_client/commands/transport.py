"""Call and Transport: all that the commands know of the way to the server."""

from __future__ import annotations

from collections.abc import Callable, Mapping
from dataclasses import dataclass, field
from typing import Any
from urllib.parse import quote

from ..connection import Reply
from ..operations import operation_of
from ..retries import ALWAYS


@dataclass(frozen=True)
class Call:
    resource: str
    operation: str
    """As the table of operations names it. `get log/<file>` is a part of the detail `log`."""
    id: str | None = None
    body: Mapping[str, Any] | None = None
    fsid: str | None = None
    query: Mapping[str, Any] = field(default_factory=dict)
    timeout: float | None = None
    if_match: str | None = None
    dry_run: bool = False
    """Change nothing, and reply as `POST preview/commands` does."""
    is_optional: bool = False
    """The command can do without the reply, so it is not repeated, and `timeout` has no margin."""

    @property
    def declared(self) -> Mapping[str, Any]:
        return operation_of(self.resource, self.operation.partition("/")[0])

    @property
    def method(self) -> str:
        return str(self.declared["method"])

    @property
    def name(self) -> str:
        """The name of the detail or the command."""
        return self.operation.removeprefix("get ")

    @property
    def only_reads(self) -> bool:
        return self.dry_run or self.declared.get("retry", ALWAYS) == ALWAYS

    @property
    def path(self) -> str:
        """Its path in the REST API."""
        scope = "" if self.fsid is None else f"cluster/{quote(self.fsid, safe='')}/"
        is_literal = (self.resource, self.id) == ("role", "read/write")  # 2.1 needs the slash
        path: str = self.declared["path"].format(id=quote(self.id or "", safe="/" * is_literal))
        return scope + path + quote("".join(self.operation.partition("/")[1:]))


Transport = Callable[[Call], Reply]
"""Raises ApiError, Unreachable, OutcomeUnknown."""

"""Has the agent compile the text of a CRUSH map, without changing the cluster."""

from __future__ import annotations

from dataclasses import dataclass

import msgspec

from ..errors import Invalid
from .command_output import typed
from .crush import Crush
from .view import ClusterView

TIMEOUT = 60.0


class CompiledText(msgspec.Struct):
    version: int
    """Of the cluster's present CRUSH map."""
    digest: str
    rules: set[int]
    crush: Crush | None = None
    """None if crushtool cannot dump it."""


@dataclass
class _Latest:
    text: str = ""
    compiled: CompiledText | None = None


def compiled(view: ClusterView, text: str, fresh: bool = False) -> CompiledText:
    """Return what the text compiles to. The latest result is kept for the checks that follow the
    planning. Raises Invalid with crushtool's message, and what `ClusterView.call` raises."""
    latest = view.state(_Latest)
    if latest.compiled and latest.text == text and not fresh:
        return latest.compiled
    reply = view.call("ceph.crush_check", view.fsid, view.conf_name, text, timeout=TIMEOUT)
    if not reply["ok"]:
        raise Invalid(str(reply["message"]), field="text")
    latest.text, latest.compiled = text, (found := typed(reply, CompiledText))
    return found

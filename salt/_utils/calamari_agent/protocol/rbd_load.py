"""The manager's `rbd perf image stats`, and the names of its series. For Diamond and the server."""

from __future__ import annotations

import hashlib
import re
from collections.abc import Collection, Iterable, Mapping
from typing import Any

from .rbd_spec import Spec

RATES = ("read_ops", "write_ops", "read_bytes", "write_bytes")
COMMANDS = [("rbd perf image stats", {"sort_by": rate}) for rate in RATES]
"""Each returns the top 64. They name no pool: that would miss images with a data pool. The manager
ignores the OSDs' counters until the second command, so always send all."""
TARGET = ["mgr"]
"""If a monitor forwards them, the manager checks that monitor's caps and refuses."""
EXPIRES = 60.0
"""Seconds after the last command at which the manager tells the OSDs to stop counting."""
SERIES = "ceph.rbd"
"""Followed by fsid, image and rate. Not below `ceph.cluster`, whose series are kept for a year."""
LONGEST_COMPONENT = 200
"""It is the name of a directory."""


def component_of(image: Spec) -> str:
    """The id within the name of a series: `rbd/vm.1` is `rbd__vm_2E1`. Unique and reversible."""
    raw = str(image).encode(errors="replace")
    text = re.sub(rb"[^A-Za-z0-9/-]", lambda found: b"_%02X" % found[0][0], raw).decode()
    text = text.replace("/", "__")
    if len(text) <= LONGEST_COMPONENT:
        return text
    end = "_x" + hashlib.sha256(raw).hexdigest()[:16]
    pieces = re.findall("__|_.?.?|.", text[: LONGEST_COMPONENT - len(end)])
    return "".join(pieces[:-1]) + end  # the last may be half an escape


def id_of_component(component: str) -> str:
    """The reverse of `component_of`; a shortened id ends with an ellipsis."""

    def plain(found: re.Match[bytes]) -> bytes:
        if found[1].startswith(b"x"):
            return "…".encode()
        return b"/" if found[1] == b"_" else bytes([int(found[1], 16)])

    return re.sub(rb"_(_|[0-9A-F]{2}|x.*)", plain, component.encode()).decode(errors="ignore")


def images_of(
    replies: Iterable[Mapping[str, Any]], pools: Collection[str]
) -> dict[Spec, dict[str, float]]:
    """The figures of each image in the replies to COMMANDS, under the manager's names."""
    found: dict[Spec, dict[str, float]] = {}
    for reply in replies:
        names = reply["stat_descriptors"]
        for entry in reply["stats"]:
            for key, values in entry.items():
                index, _, name = key.partition("/")
                place = _pool_and_namespace(reply["pool_descriptors"][index], pools)
                found[Spec(*place, name)] = {names[i]: value for i, value in enumerate(values)}
    return found


def _pool_and_namespace(text: str, pools: Collection[str]) -> tuple[str, str]:
    """The manager joins them with a slash, which the name of a pool may contain."""
    pool, slash, namespace = text.rpartition("/")
    return (pool, namespace) if slash and text not in pools else (text, "")

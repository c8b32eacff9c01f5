"""SyncObjects: the cached, versioned maps of a cluster."""

from __future__ import annotations

import zlib
from dataclasses import dataclass, field
from enum import StrEnum
from typing import Any

import msgspec

from calamari_agent.protocol.secret_rule import hidden_config

from ..base.yielding import Pause, no_yield
from ..errors import NotReady
from .decoding import Parts, as_json, assemble, parts_of, spliced, unpack
from .maps import Config, Health, MdsMap, MonMap, MonStatus, PgSummary, QuorumStatus
from .osd_map import OsdMap
from .replies import BadReply, read
from .unusable_replies import UnusableReplies, UnusableReply

Version = int | str


class SyncType(StrEnum):
    """The maps we keep of every cluster."""

    OSD_MAP = "osd_map"
    MDS_MAP = "mds_map"
    MON_MAP = "mon_map"
    MON_STATUS = "mon_status"
    QUORUM_STATUS = "quorum_status"
    PG_SUMMARY = "pg_summary"
    HEALTH = "health"
    CONFIG = "config"


ORDERED = frozenset(
    {
        SyncType.OSD_MAP,
        SyncType.MDS_MAP,
        SyncType.MON_MAP,
        SyncType.MON_STATUS,
        SyncType.QUORUM_STATUS,
    }
)
"""Types whose version is an increasing number. The others' version is a digest."""

_DECODERS: dict[SyncType, Any] = {
    SyncType.MDS_MAP: MdsMap,
    SyncType.MON_MAP: MonMap,
    SyncType.MON_STATUS: MonStatus,
    SyncType.QUORUM_STATUS: QuorumStatus,
    SyncType.PG_SUMMARY: PgSummary,
    SyncType.HEALTH: Health,
    SyncType.CONFIG: Config,
}

COMMANDS = {
    SyncType.OSD_MAP: "osd dump",
    SyncType.MDS_MAP: "fs dump",
    SyncType.MON_MAP: "mon dump",
    SyncType.MON_STATUS: "mon_status",
    SyncType.QUORUM_STATUS: "quorum_status",
    SyncType.PG_SUMMARY: "pg dump",
    SyncType.HEALTH: "health",
    SyncType.CONFIG: "config show",
}
"""The command whose reply each map is made of."""
_ADDED_PARTS = {"tree": "osd tree", "crush": "osd crush dump"}
"""The parts that the agent adds to the OSD map and that are needed, with their commands."""

_FIRST_RELEASES = {
    "crush_node_flags": "octopus",
    "device_class_flags": "octopus",
    "stretch_mode": "pacific",
}
"""Parts of `osd dump`, with the first release of which every version has them."""


class BadSyncObject(Exception):
    """A map cannot be used. `reply` says why."""

    def __init__(self, sync_type: SyncType, error: BadReply) -> None:
        part, _, field_path = error.field_path.partition(".")
        if sync_type is SyncType.OSD_MAP and part in _ADDED_PARTS:
            error = BadReply(_ADDED_PARTS[part], field_path, error.cause)
        super().__init__(error.detail)
        self.reply = UnusableReply.of(error, sync_type)


class BadTransfer(ValueError):
    """An agent's message does not contain a map, or its delta has another base."""


@dataclass(frozen=True)
class SyncObject:
    """One version of one map. Immutable. `raw` is the JSON as the agent sent it."""

    type: SyncType
    version: Version
    raw: bytes
    when: float
    """Epoch seconds at which we received it."""
    data: Any = field(repr=False, compare=False)
    """The map as its typed struct (`OsdMap`, `Health`, ...)."""
    parts: Parts = field(default_factory=dict, repr=False, compare=False)
    """The raw parts of an OSD map, so that the next one can reuse what is unchanged."""
    repeats_former: bool = field(default=False, compare=False)
    """An OSD map in which only backfills have changed something, and nothing that `data` has."""

    @classmethod
    def from_wire(
        cls,
        sync_type: str,
        payload: dict[str, Any],
        when: float,
        pause: Pause = no_yield,
        former: SyncObject | None = None,
    ) -> SyncObject:
        """From an agent's `{"version", "encoding", "data"}`, or from a delta to `former`
        (docs/dev/agent.md). Raises BadSyncObject, BadTransfer."""
        try:
            kind = SyncType(sync_type)
            version = int(payload["version"]) if kind in ORDERED else payload["version"]
            if "splices" in payload:
                raw = spliced(former.raw if former else b"", payload, pause)
            elif payload.get("encoding") == "zlib+json":
                raw = unpack(payload["data"], pause)
            else:
                raw = msgspec.json.encode(payload["data"])
        except (ValueError, KeyError, TypeError, zlib.error) as error:
            raise BadTransfer(f"{sync_type}: {error!r}") from error
        pause()
        return cls.from_raw(kind, version, raw, when, pause, former)

    @classmethod
    def from_raw(
        cls,
        kind: SyncType,
        version: Version,
        raw: bytes,
        when: float,
        pause: Pause = no_yield,
        former: SyncObject | None = None,
    ) -> SyncObject:
        """Raises BadSyncObject, or ValueError for an invalid version."""
        if kind in ORDERED:
            version = int(version)
        raw, regular_parts = as_json(raw)
        parts: Parts = {}
        repeats_former = False
        try:
            if kind is SyncType.OSD_MAP:
                parts = regular_parts or parts_of(raw, COMMANDS[kind])
                pause()
                known = (former.parts, former.data) if former is not None else None
                data = assemble(parts, OsdMap, COMMANDS[kind], pause, known)
                _require_parts_of_release(data, parts)
                if former is not None and _differ_in_backfills(former.parts, parts):
                    repeats_former = data.is_same_as(former.data)
                if former is not None and repeats_former:
                    vars(data).update(vars(former.data))  # what has been derived from it
            else:
                data = read(raw, _DECODERS[kind], COMMANDS[kind], pause)
            if kind is SyncType.CONFIG and (shown := hidden_config(data)) != data:
                data, raw = shown, msgspec.json.encode(shown)  # from an older agent
        except BadReply as error:
            raise BadSyncObject(kind, error) from error
        return cls(kind, version, raw, when, data, parts, repeats_former)


def _differ_in_backfills(former: Parts, parts: Parts) -> bool:
    """Some resources read parts that `OsdMap` lacks, such as the blocklist and the upmaps."""
    changed = {name for name in former.keys() | parts.keys() if former.get(name) != parts.get(name)}
    return "pg_temp" in changed and changed <= {"epoch", "modified", "osds", "pg_temp"}


def _require_parts_of_release(osd_map: OsdMap, parts: Parts) -> None:
    """Raises BadReply if a part is missing whose default is only right for older releases."""
    for name, release in _FIRST_RELEASES.items():
        if name not in parts and osd_map.is_at_least(release):
            raise BadReply(COMMANDS[SyncType.OSD_MAP], name, "is missing")


class SyncObjects:
    """The newest map of each type, from any source."""

    def __init__(self) -> None:
        self._held: dict[SyncType, SyncObject] = {}
        self.unusable_replies = UnusableReplies()

    def get(self, sync_type: SyncType) -> SyncObject:
        """Raises NotReady when no usable map of this type has been received yet."""
        if held := self._held.get(sync_type):
            return held
        if unusable := self.unusable_replies.of(sync_type):
            raise NotReady(unusable.sentence)
        raise NotReady(f"The {sync_type} of this cluster has not been received yet")

    def peek(self, sync_type: SyncType) -> SyncObject | None:
        return self._held.get(sync_type)

    def version(self, sync_type: SyncType) -> Version | None:
        held = self._held.get(sync_type)
        return held.version if held else None

    def is_newer(self, sync_type: SyncType, version: Version) -> bool:
        held = self._held.get(sync_type)
        if held is None:
            return True
        if sync_type in ORDERED:
            return int(version) > int(held.version)
        return version != held.version

    def accept(self, candidate: SyncObject) -> bool:
        """Keep `candidate` if it is newer; returns whether it was."""
        if not self.is_newer(candidate.type, candidate.version):
            return False
        self._held[candidate.type] = candidate
        return True

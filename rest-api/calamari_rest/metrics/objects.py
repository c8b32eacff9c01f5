"""The objects that graphs can show, as cthulhu currently knows them."""

from __future__ import annotations

from collections.abc import Callable, Sequence
from typing import Any

import msgspec
from rest_framework.request import Request

from calamari_api.space_left import SpaceLeft
from calamari_rest.remote import DecodedReplies, caller_of, rpc
from cthulhu import wire
from cthulhu.metrics.measures import Scope
from cthulhu.rpc.client import RpcError


class Osd(msgspec.Struct):
    id: int
    server: str | None = None


class _OsdState(msgspec.Struct):
    up: bool
    in_: bool = msgspec.field(name="in")


class _PgSummary(msgspec.Struct):
    all: dict[str, int] = {}


class _Pool(msgspec.Struct):
    id: int
    name: str = ""


class _Mds(msgspec.Struct):
    name: str = ""


class _MdsMap(msgspec.Struct):
    info: dict[str, _Mds] = {}


class _Filesystem(msgspec.Struct):
    mdsmap: _MdsMap


class _FsMap(msgspec.Struct):
    filesystems: list[_Filesystem] = []
    standbys: list[_Mds] = []


class _OsdRatios(msgspec.Struct):
    nearfull_ratio: float = 0.0
    full_ratio: float = 0.0


class _FleetRow(msgspec.Struct):
    space_left: SpaceLeft | None = None


class Objects:
    """The objects of one cluster, as the caller may see them. RpcError (404) if it is unknown."""

    _decoded = DecodedReplies(64)

    def __init__(self, request: Request, fsid: str) -> None:
        self.fsid = fsid
        self._caller = caller_of(request)
        self.is_connected = False

    @classmethod
    def forget(cls) -> None:
        cls._decoded.entries.clear()

    @classmethod
    def of_known_cluster(cls, request: Request, fsid: str) -> Objects:
        objects = cls(request, fsid)
        row = rpc().get("cluster", fsid, caller=objects._caller).decode()
        objects.is_connected = bool(row.get("connected"))
        return objects

    def checked(self, scope: Scope, identifier: str) -> str:
        """The id as used in series names. Raises RpcError (404) for an unknown object."""
        if scope is Scope.MDS:
            if identifier not in self.mdss():
                words = f"Object of type mds with id {identifier} not found"
                raise RpcError(
                    wire.Problem(status=404, code="not_found", title="Not found", detail=words)
                )
        elif scope.has_objects:
            resource = {Scope.HOST: "server"}.get(scope, str(scope))
            rpc().get(resource, identifier, fsid=self.fsid, caller=self._caller)
        # cthulhu takes `007` for `7`.
        return str(int(identifier)) if scope in (Scope.POOL, Scope.OSD) else identifier

    def ids(self, scope: Scope) -> Sequence[str]:
        match scope:
            case Scope.POOL:
                return [str(pool.id) for pool in self.pools()]
            case Scope.OSD:
                return list(self.osds())
            case Scope.HOST:
                return self.hosts()
            case Scope.MON:
                return self.mons()
            case Scope.MDS:
                return self.mdss()
        return (self.fsid,)

    def pools(self) -> list[_Pool]:
        found: list[_Pool] = self._list("pool", "id,name", list[_Pool])
        return found

    def osds(self) -> dict[str, Osd]:
        """By id as a string, in id order. The result is cached: do not modify it."""
        found: dict[str, Osd] = self._list(
            "osd", "id,server", list[Osd], lambda osds: {str(osd.id): osd for osd in osds}
        )
        return found

    def hosts(self) -> list[str]:
        return self._column("server", "fqdn")

    def mons(self) -> list[str]:
        """Empty while there is no mon map yet."""
        try:
            return self._column("mon", "name")
        except RpcError as error:
            if error.problem.status != 404:
                raise
            return []

    def mdss(self) -> list[str]:
        found = self._map("mds_map", _FsMap) or _FsMap()
        active = [mds.name for each in found.filesystems for mds in each.mdsmap.info.values()]
        return sorted({*active, *(mds.name for mds in found.standbys)} - {""})

    def osd_counts(self) -> dict[str, int]:
        found: dict[str, int] = self._list("osd", "up,in", list[_OsdState], _counted)
        return found

    def pg_states(self) -> dict[str, int]:
        """Placement groups by combined state, such as `active+clean`."""
        found: _PgSummary = self._map("pg_summary", _PgSummary) or _PgSummary()
        return found.all

    def ratios(self) -> tuple[float, float]:
        """The nearfull and full ratios; 0 if not known yet."""
        found = self._map("osd_map", _OsdRatios) or _OsdRatios()
        return found.nearfull_ratio, found.full_ratio

    def space_left(self) -> SpaceLeft | None:
        """cthulhu's judgement, from the fleet, which waits for no cluster. None if it is not current."""
        try:
            reply = rpc().list("fleet", query=[("cluster", self.fsid)], caller=self._caller)
        except RpcError:
            return None
        rows = msgspec.convert(reply.decode(), list[_FleetRow])
        left = rows[0].space_left if rows else None
        return left if left and not left.stale else None

    def _column(self, resource: str, field: str) -> list[str]:
        return [row[field] for row in self._list(resource, field, list[dict[str, Any]])]

    def _list(
        self, resource: str, fields: str, kind: Any, shape: Callable[[Any], Any] = lambda rows: rows
    ) -> Any:
        """`shape` transforms the rows before they are cached."""
        query = [("fields", fields)]
        return self._decoded.get(
            (self.fsid, resource, fields),
            lambda etag: rpc().list(
                resource, fsid=self.fsid, query=query, caller=self._caller, if_none_match=etag
            ),
            lambda body: shape(msgspec.json.decode(body, type=kind)),
        )

    def _map(self, name: str, kind: Any) -> Any:
        return self._decoded.raw_map(self.fsid, name, kind, self._caller)


def _counted(osds: list[_OsdState]) -> dict[str, int]:
    return {
        "total": len(osds),
        "up": sum(osd.up for osd in osds),
        "in": sum(osd.in_ for osd in osds),
    }

"""Placement groups: queried from the cluster, and scrubbed."""

from __future__ import annotations

from collections.abc import Iterable, Sequence
from typing import Any

import msgspec

from cthulhu.cluster.sync_objects import SyncType
from cthulhu.cluster.view import ClusterView
from cthulhu.errors import NotFound
from cthulhu.requests.factory import RequestFactory
from cthulhu.requests.plan import Plan
from cthulhu.resource import ClusterResource, Query

COMMANDS = ("scrub", "deep_scrub", "repair")
_WORDS = {"scrub": "scrub", "deep_scrub": "deep-scrub", "repair": "repair"}


class PgPlainRow(msgspec.Struct):
    """A placement group."""

    id: str
    """Pool id and number, such as 1.2f"""
    pool: str
    """Name of the pool"""
    state: str
    """States joined by +, such as active+clean"""
    up: list[int]
    """OSDs that CRUSH chose"""
    acting: list[int]
    """OSDs that serve it now"""
    up_primary: int
    """-1: none"""
    acting_primary: int
    """-1: none"""


class PgPlainRequestFactory(RequestFactory):
    """Starts scrubs and repairs."""

    def apply(self, pgid: str, command: str, arguments: dict[str, Any]) -> Plan | None:
        word = _WORDS[command]
        return Plan(
            kind="rados",
            headline=f"Initiating {word} on {self.view.name}-pg{pgid}",
            commands=[(f"pg {word}", {"pgid": pgid})],
        )

    def valid_commands(self, pgids: Iterable[str]) -> dict[str, list[str]]:
        return {pgid: list(COMMANDS) for pgid in pgids}


class PgPlainResource(ClusterResource):
    name = "pg_plain"
    maps = (SyncType.OSD_MAP, SyncType.PG_SUMMARY)
    max_age = 10.0
    factory = PgPlainRequestFactory
    commands = COMMANDS

    def rows(self, view: ClusterView) -> Sequence[PgPlainRow]:
        dump = view.ask([("pg dump", {"dumpcontents": ["pgs_brief"]})])[0]
        pools = {pool.id: pool.name for pool in view.osd_map.pools}
        return [
            PgPlainRow(
                id=group["pgid"],
                pool=pools.get(int(group["pgid"].partition(".")[0]), ""),
                state=group["state"],
                up=group["up"],
                acting=group["acting"],
                up_primary=group["up_primary"],
                acting_primary=group["acting_primary"],
            )
            for group in dump["pg_stats"]
        ]

    def parse_id(self, text: str) -> str:
        return text

    def select(
        self, view: ClusterView, rows: Sequence[PgPlainRow], query: Query
    ) -> Sequence[PgPlainRow]:
        """`?pool=<id>`: those of this pool."""
        if "pool" not in query:
            return rows
        pool = query["pool"][-1]
        if int(pool) not in view.osd_map.pool_by_id:
            raise NotFound.of("pool", pool)
        return [row for row in rows if row.id.partition(".")[0] == pool]


RESOURCE = PgPlainResource()

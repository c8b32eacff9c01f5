"""The flags and settings that a movement changes, and how each is restored.

What already has the wanted value is not held, and what somebody has changed since is not restored.
"""

from __future__ import annotations

from collections.abc import Iterable
from typing import Any, Final

from ..cluster.osd_map import OsdMap
from ..cluster.queries import Command
from ..cluster.view import ClusterView
from .record import Hold

BALANCER: Final = Hold("balancer", "Ceph's balancer is off")
FLAG: Final = Hold("flag", "The flag norebalance is set")
"""Unlike nobackfill, it lets degraded PGs recover, even if cthulhu stays down for days."""
AUTOSCALER, INITIAL_WEIGHT = "autoscaler", "initial_weight"
_OPTION: Final = {"who": "osd", "name": "osd_crush_initial_weight"}


def of_balancer(view: ClusterView) -> list[Hold]:
    return [BALANCER] if _ask(view, "balancer status")["active"] else []


def of_flag(osd_map: OsdMap) -> list[Hold]:
    return [] if "norebalance" in osd_map.flag_names else [FLAG]


def of_autoscaler(osd_map: OsdMap) -> list[Hold]:
    """For each pool, because the flag noautoscale of some releases overwrites the pools' modes."""
    return [
        Hold(AUTOSCALER, f"The autoscaler only warns for pool {pool.name}", pool=pool.id)
        for pool in osd_map.pools
        if pool.pg_autoscale_mode == "on"
    ]


def of_initial_weight(view: ClusterView) -> list[Hold]:
    before = _initial_weight(view)
    return (
        []
        if _is_zero(before)
        else [Hold(INITIAL_WEIGHT, "New OSDs get the CRUSH weight 0", before)]
    )


def to_take(holds: Iterable[Hold], osd_map: OsdMap) -> list[Command]:
    commands: dict[str, Command] = {
        BALANCER.kind: ("balancer off", {}),
        FLAG.kind: ("osd set", {"key": "norebalance"}),
        INITIAL_WEIGHT: ("config set", _OPTION | {"value": "0"}),
    }
    return [
        command
        for hold in holds
        for command in (
            [commands[hold.kind]] if hold.pool is None else _mode(osd_map, hold.pool, "on", "warn")
        )
    ]


def to_restore(holds: Iterable[Hold], view: ClusterView) -> list[Command]:
    """`view` must have the current OSD map."""
    commands: list[Command] = []
    for hold in holds:
        if hold.pool is not None:
            commands += _mode(view.osd_map, hold.pool, "warn", "on")
        elif hold == BALANCER:
            commands.append(("balancer on", {}))
        elif hold == FLAG:
            commands.append(("osd unset", {"key": "norebalance"}))
        elif _is_zero(_initial_weight(view)):
            given = _OPTION | ({"value": hold.before} if hold.before else {})
            commands.append(("config set" if hold.before else "config rm", given))
    return commands


def _mode(osd_map: OsdMap, pool_id: int, before: str, after: str) -> list[Command]:
    pool = osd_map.pool_by_id.get(pool_id)
    if pool is None or pool.pg_autoscale_mode != before:
        return []
    return [("osd pool set", {"pool": pool.name, "var": "pg_autoscale_mode", "val": after})]


def _initial_weight(view: ClusterView) -> str | None:
    for row in _ask(view, "config dump"):
        if (row["section"], row["name"], row.get("mask", "")) == (*_OPTION.values(), ""):
            return str(row["value"])
    return None


def _is_zero(value: str | None) -> bool:
    return value is not None and float(value) == 0


def _ask(view: ClusterView, prefix: str) -> Any:
    return view.asker.ask([(prefix, {})], resume=False)[0]

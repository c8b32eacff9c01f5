"""A daemon's performance counters, read by the agent on its host or over the connection."""

from __future__ import annotations

import zlib
from typing import Any

import msgspec

from calamari_api.resources.osd import CounterRow, CountersRow

from ...base.clock import from_epoch, iso, now
from ...cluster.agent_commands import tell
from ...cluster.command_output import typed
from ...cluster.queries import Command
from ...cluster.view import ClusterView
from ...errors import AgentFailed, NoReply

TIMEOUT = 10.0
_TIME = 1
"""The bit of a counter's type that marks seconds."""


class _Schema(msgspec.Struct):
    """An entry of `perf schema`."""

    type: int = 0
    metric_type: str = ""
    description: str = ""
    units: str = ""


class _Average(msgspec.Struct):
    avgcount: int
    sum: float


class _Reply(msgspec.Struct):
    schema: dict[str, dict[str, _Schema]]
    dump: dict[str, dict[str, Any]]


def counters_of(view: ClusterView, daemon: str, timeout: float = TIMEOUT) -> CountersRow:
    """`daemon` is like `osd.3`. Raises NoReply, AgentFailed, and what `tell` raises."""
    kind, _, name = daemon.partition(".")
    host = view.servers.fqdn_of_service(view.fsid, kind, name)
    minion_id = view.servers.minion_of(host) if host else None
    if host is None and view.connection is None:
        raise NoReply(f"No host reports {daemon}, so its counters cannot be read")
    if minion_id is None:
        what = f"Reading the counters of {daemon}"
        commands: list[Command] = [("perf schema", {}), ("perf dump", {})]
        schema, dump = tell(view, what, host, [kind, name], commands, timeout)
        return CountersRow(iso(now()), _rows(typed({"schema": schema, "dump": dump}, _Reply), kind))
    answer = view.call(
        "ceph.perf_counters", view.fsid, daemon, timeout=timeout, minion_id=minion_id
    )
    try:
        reply = msgspec.json.decode(zlib.decompress(answer["data"]), type=_Reply, strict=False)
        return CountersRow(iso(from_epoch(answer["at"])), _rows(reply, kind))
    except (msgspec.DecodeError, KeyError, TypeError, zlib.error) as error:
        raise AgentFailed(f"The counters of {daemon} cannot be read: {error}") from error


def _rows(reply: _Reply, kind: str) -> list[CounterRow]:
    """The group named after the daemon type matters most and comes first."""
    groups = sorted(reply.dump.items(), key=lambda item: (item[0] != kind, item[0]))
    return [
        row
        for group, values in groups
        for name, value in values.items()
        if (row := _row(group, name, value, reply.schema.get(group, {}).get(name, _Schema())))
    ]


def _row(group: str, name: str, value: Any, entry: _Schema) -> CounterRow | None:
    """None for non-numeric values, such as histograms."""
    kind, count = ("counter" if entry.metric_type == "counter" else "gauge"), None
    if isinstance(value, dict) and {"avgcount", "sum"} <= value.keys():
        average = msgspec.convert(value, _Average, strict=False)
        kind, count, value = "average", average.avgcount, average.sum
    if isinstance(value, bool) or not isinstance(value, int | float):
        return None
    return CounterRow(
        id=f"{group}.{name}",
        group=group,
        name=name,
        description=entry.description,
        unit=_unit(name, entry),
        kind=kind,
        value=float(value),
        count=count,
    )


def _unit(name: str, entry: _Schema) -> str | None:
    """Many byte counters are marked as such only by their name."""
    if entry.type & _TIME:
        return "seconds"
    return "bytes" if entry.units == "bytes" or name.endswith("_bytes") else None

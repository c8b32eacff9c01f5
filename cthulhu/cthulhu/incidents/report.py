"""An incident as a Markdown document."""

from __future__ import annotations

import re
from collections.abc import Iterable, Iterator, Sequence

from calamari_agent.protocol.secret_rule import hidden_text
from calamari_api.resources.incident import (
    DamagedShard,
    IncidentRow,
    SavedGraph,
    Suspect,
    TimelineEntry,
)

from ..base.clock import from_epoch
from . import anonymous
from .anonymous import Anonymizer
from .evidence import Round
from .latency import text_of

MOST_OPS = 30
MOST_POINTS = 120


class Report:
    """With an `anonymizer`, it also leaves out texts in which any name can occur: the arguments of
    commands, the headlines of requests, the values of options that are no numbers, and most of the
    cluster's log."""

    def __init__(self, title: str, anonymizer: Anonymizer | None) -> None:
        self._title, self._anonymizer = title, anonymizer

    def markdown(
        self,
        row: IncidentRow,
        timeline: Sequence[TimelineEntry],
        rounds: Sequence[Round],
        graphs: Sequence[SavedGraph],
    ) -> str:
        text = self._text
        lines = [f"# {text(self._title)}", "", f"Opened: {_moment(row.opened_at)} UTC"]
        lines += [f"Ended: {_moment(row.ended_at)} UTC" if row.ended_at else "It is still open."]
        lines += ["", text(row.conclusion), *self._list("## Signs", row.signs)]
        for number, it in enumerate(row.suspects, 1):
            title = f"## Suspect {number}: {text(it.name)} ({it.confidence} evidence)"
            lines += self._list(title, [*self._reasons(it), *it.unchecked, it.advice])
        taken = (
            # The step for an option has its value
            f"{'A step' if self._anonymizer and it.suspect.startswith('option:') else it.summary} "
            f"({_moment(it.noticed_at)}): {it.outcome.replace('_', ' ')}"
            for it in row.steps
        )
        lines += self._list("## Steps that were taken", taken)
        lines += self._list("## Ruled out", (f"{it.name}: {it.reason}" for it in row.ruled_out))
        for pg in row.damaged:
            shards = (
                f"“{it.object}”{_whose(it)} on osd.{it.osd} ({it.host}, {it.disk}): {', '.join(it.errors)}"
                for it in pg.shards
            )
            lines += self._list(f"## Inconsistent PG {pg.id}", [pg.verdict, *shards])
        lines += self._list("## Notes", row.notes)
        lines += self._table("## Timeline", "time (UTC)|kind|what|who", self._entries(timeline))
        if rounds:
            worst = max(
                rounds, key=lambda it: sum(op.seconds for o in it.osds.values() for op in o.ops)
            )
            lines += self._round(worst)
        for graph in graphs:
            lines += self._graph(graph, row)
        return "\n".join(lines) + "\n"

    def _text(self, text: object) -> str:
        """Names come from users, so none of it may be read as markup."""
        plain = hidden_text(" ".join(str(text).split()))
        plain = self._anonymizer(plain) if self._anonymizer else plain
        return re.sub(r"[\\`*<>\[\]|&]|(?<![^\W_])_|_(?![^\W_])", r"\\\g<0>", plain)

    def _reasons(self, it: Suspect) -> Iterable[str]:
        """An option that 2.2.0 has accused has its values only within sentences."""
        if self._anonymizer and (it.clues or it.kind == "option"):
            return map(anonymous.reason, it.clues)
        return it.reasons

    def _list(self, title: str, items: Iterable[str]) -> list[str]:
        lines = [f"- {self._text(it)}" for it in items]
        return ["", title, "", *lines] if lines else []

    def _table(self, title: str, head: str, rows: Iterable[Sequence[object]]) -> list[str]:
        lines = [f"| {' | '.join(map(self._text, it))} |" for it in rows]
        rule = "|---" * (head.count("|") + 1) + "|"
        return ["", title, "", f"| {head.replace('|', ' | ')} |", rule, *lines] if lines else []

    def _entries(self, timeline: Sequence[TimelineEntry]) -> Iterator[Sequence[object]]:
        for it in timeline:
            text = anonymous.entry_text(it) if self._anonymizer else it.text
            if text:
                yield _moment(it.when), it.kind, text, it.who or ""

    def _round(self, found: Round) -> list[str]:
        def time(seconds: float | None) -> str:
            return text_of(seconds) if seconds else ""

        ops = [(osd, op) for osd, it in found.osds.items() for op in it.ops]
        pings = [
            (osd, *ping[:2], max(ping[2:])) for osd, it in found.osds.items() for ping in it.pings
        ]
        checks = [f"{code}: {it[0]}" for code, it in found.checks.items()]
        return [
            *self._list(f"## Health at {_moment(from_epoch(found.when).isoformat())}", checks),
            *self._table(
                "## Commit latency",
                "OSD|recent|usual|its device class",
                (
                    (f"osd.{osd}", time(it.recent), time(it.usual), time(it.peers))
                    for osd, it in sorted(found.latency.items(), key=lambda it: -it[1].recent)
                ),
            ),
            *self._table(
                "## Slowest operations",
                "OSD|time|waits for|replicas|operation",
                (
                    (
                        f"osd.{osd}",
                        time(op.seconds),
                        op.waits_for,
                        op.replicas or "",
                        op.description,
                    )
                    for osd, op in sorted(ops, key=lambda it: -it[1].seconds)[:MOST_OPS]
                ),
            ),
            *self._table(
                "## Slowest heartbeats",
                "from|to|network|time",
                (
                    (f"osd.{osd}", f"osd.{peer}", network, time(seconds))
                    for osd, peer, network, seconds in sorted(pings, key=lambda it: -it[3])[:10]
                ),
            ),
            *self._table(
                "## Pings",
                "from|to|small ones lost|large ones lost|MTU",
                (
                    (host, to, f"{it.lost}/{it.sent}", f"{it.large_lost}/{it.large_sent}", it.mtu)
                    for host, evidence in found.hosts.items()
                    for to, it in evidence.probes.items()
                ),
            ),
        ]

    def _graph(self, graph: SavedGraph, row: IncidentRow) -> list[str]:
        """The points that are nearest to the beginning."""
        opened = row.opened_at[:19]
        values = [dict(it.points) for it in graph.series]
        times = {at: from_epoch(at).isoformat() for it in values for at in it}
        before = [at for at in sorted(times) if times[at] < opened][-MOST_POINTS // 3 :]
        shown = [*before, *(at for at in sorted(times) if times[at] >= opened)][:MOST_POINTS]
        return self._table(
            f"## {graph.title} ({graph.unit})",
            "|".join(["time (UTC)", *(self._text(it.name) for it in graph.series)]),
            (
                [times[at][11:19], *(f"{it[at]:.4g}" if at in it else "" for it in values)]
                for at in shown
            ),
        )


def _moment(time: str) -> str:
    return time[:19].replace("T", " ")


def _whose(shard: DamagedShard) -> str:
    """Quotation marks delimit the names, so that an anonymous report replaces them."""
    owner = f" of “{shard.owner}”" if shard.owner else ""
    return f" in the image “{shard.image}”{owner}" if shard.image else ""

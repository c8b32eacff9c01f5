"""Timeline: events, requests, other tools' commands, changes of maps and options, and logs."""

from __future__ import annotations

import re
from collections import defaultdict
from collections.abc import Iterable, Iterator, Sequence
from contextlib import suppress
from datetime import datetime

import msgspec

from calamari_agent.protocol.secret_rule import hidden_text
from calamari_api.resources.difference import DifferenceRow
from calamari_api.resources.incident import TimelineChange, TimelineEntry
from calamari_api.resources.log_entry import LogEntryRow

from ..base.clock import from_epoch, iso
from ..cluster.audit_log import commands_in
from ..cluster.log_queries import last_lines
from ..cluster.monitor import ClusterMonitor
from ..errors import CalamariError
from ..history import changes
from ..persistence import incidents as table
from ..persistence.store import Store
from .evidence import Round
from .wording import text_of_change

BEFORE = 3600.0
MAX_ENTRIES = 150
"""Entries of one kind: before the incident, at its beginning, and at its end."""
_BOOT = re.compile(r"osd\.\d+ \S+ boot$")
"""The change of the OSD map says the same."""
_ORDERLY_STOP = re.compile(r"osd\.\d+ marked itself down")
"""Without this line a stop counts as a failure, so cephadm's many lines must not crowd it out."""
_REPEATED = (
    "Health check ",
    "Health detail",
    "overall HEALTH_",
    "Cluster is now",
    "[WRN]",
    "[ERR]",
    " ",
)
"""The events have the health checks."""


class Timeline:
    def __init__(self, opened_at: float, entries: Iterable[TimelineEntry] = ()) -> None:
        self._opened_at = opened_at
        self.entries = [*entries]
        self._changes_until = from_epoch(opened_at - BEFORE)
        self._has_old_log = False

    def update(self, store: Store, cluster: ClusterMonitor) -> None:
        since, fsid = from_epoch(self._opened_at - BEFORE), cluster.fsid
        # The map and the options are recorded apart, so one may arrive after a later one
        new = [(at.timestamp(), row) for at, row in changes.since(store, fsid, self._changes_until)]
        self._changes_until = max(
            self._changes_until, from_epoch(cluster.update_time.timestamp() - 15)
        )
        self._add(
            *of_changes(new),
            *(
                TimelineEntry(iso(it.when), "event", it.message, topic=_topic(it.matter))
                for it in store.run(table.events, fsid, since, 2 * MAX_ENTRIES)
                if it.service_type != "osd"  # the change of the OSD map says the same
            ),
            *(
                TimelineEntry(iso(when), "request", headline, user or "Calamari")
                for when, headline, user in store.run(table.requests, fsid, since, 2 * MAX_ENTRIES)
            ),
        )
        self.add_log(cluster)

    def add_log(self, cluster: ClusterMonitor) -> None:
        self._add(*_of_log(cluster.log.latest(1000, "*", "info")))

    def add_old_log(self, cluster: ClusterMonitor) -> None:
        """Once: the lines that cthulhu has not seen, because it has started since."""
        if not self._has_old_log and not cluster.stale:
            self._has_old_log = True
            with suppress(CalamariError):
                self._add(
                    *_of_log(last_lines(cluster.view, cluster.log, 200, "cluster", "info")[0])
                )

    def add_round(self, found: Round) -> None:
        seen = {(it.who, it.text) for it in self.entries if it.kind == "kernel"}
        self._add(
            *(
                TimelineEntry(iso(from_epoch(when)), "kernel", text, host)
                for host, evidence in found.hosts.items()
                for when, text in evidence.kernel
                # The time of a message is computed again in each round, and differs a little
                if (host, text) not in seen
            ),
            *(
                TimelineEntry(
                    iso(from_epoch(it.when)), "crash", f"{it.daemon}: {it.what}", it.daemon
                )
                for it in found.crashes
            ),
        )

    def _add(self, *new: TimelineEntry) -> None:
        since, opened = (iso(from_epoch(self._opened_at - it)) for it in (BEFORE, 0))
        clean = (msgspec.structs.replace(it, text=hidden_text(it.text)[:500]) for it in new)
        parts = defaultdict[tuple[str, bool], list[TimelineEntry]](list)
        # An entry that 2.2.0 has stored gives way to the same one with fields
        entries_by_key = {(it.when, it.kind, it.text, it.who): it for it in (*self.entries, *clean)}
        for it in sorted(entries_by_key.values(), key=lambda it: (it.when, it.text)):
            if it.when >= since:
                kind = "stop" if _ORDERLY_STOP.match(it.text) else it.kind
                parts[kind, it.when >= opened].append(it)
        kept: set[TimelineEntry] = set()
        for (_, is_during_incident), entries in parts.items():
            kept.update(entries[-MAX_ENTRIES:])
            if is_during_incident:
                kept.update(entries[:MAX_ENTRIES])
        self.entries = sorted(kept, key=lambda it: (it.when, it.text))


def _topic(matter: str | None) -> str | None:
    return matter and matter.partition(".")[0]


def of_changes(found: Iterable[tuple[float, DifferenceRow]]) -> Iterator[TimelineEntry]:
    """The same change of several objects is one entry."""
    names = defaultdict[tuple[float, TimelineChange], list[str]](list)
    for when, it in found:
        values = it.before_name or it.before, it.after_name or it.after
        before, after = (value and hidden_text(value)[:500] for value in values)
        names[when, TimelineChange(it.kind, (), it.change, it.field, before, after)].append(it.name)
    for (when, common), each in names.items():
        change = msgspec.structs.replace(common, names=tuple(each))
        kind = "option" if change.kind == "config_option" else "map"
        yield TimelineEntry(iso(from_epoch(when)), kind, text_of_change(change), change=change)


def _of_log(rows: Sequence[LogEntryRow]) -> Iterator[TimelineEntry]:
    def stamp(when: datetime) -> str:
        """Each source of a line has another precision."""
        return iso(when.replace(microsecond=when.microsecond // 10_000 * 10_000))

    for row in rows:
        is_repeated = row.message.startswith(_REPEATED) or _BOOT.match(row.message)
        if row.stamp and row.channel != "audit" and not is_repeated:
            yield TimelineEntry(
                stamp(datetime.fromisoformat(row.stamp)), "log", row.message, row.who
            )
    for it in commands_in(rows):
        who = it.user + f" from {it.address}" * bool(it.address)
        yield TimelineEntry(stamp(it.when), "command", it.text, who, it.prefix)

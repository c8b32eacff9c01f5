"""Ceph's own work takes what the clients need: backfill, PG splits, scrubs, snapshot trimming.

Then PGs are in that state, and the OSDs read and write more than the clients account for."""

from __future__ import annotations

import re
from collections.abc import Iterator, Sequence

from calamari_api.resources.incident import Clue

from .. import counters, load
from ..background_work import RUNNING
from ..case import RECENT_CHANGE, Case, Change, Subject, time_of
from ..clues import CONTEXT, clue
from ..hypothesis import Depth, Hypothesis
from ..symptoms import SLOW, SPREADING, Kind, Symptoms
from . import options, placement

NAMES = {
    "backfill": "backfill and recovery",
    "pg_split": "the splitting or merging of PGs",
    "scrub": "scrubbing",
    "snaptrim": "snapshot trimming",
}
STATES = {"backfill": "backfilling or recovering", "scrub": "scrubbing", "snaptrim": "snaptrim"}
OPTIONS = {
    "backfill": re.compile("backfill|recover|mclock_profile"),
    "scrub": re.compile("scrub|mclock_profile"),
    "snaptrim": re.compile("trim|mclock_profile"),
}
AT_ONCE_SECONDS = 2.0
_OSD_ITEM = re.compile(r"item osd\.(\d+)")


def hypotheses(case: Case, seen: Symptoms) -> Iterator[Hypothesis]:
    if SLOW not in seen.present:
        return
    busy, share = load.busy_osds(case, seen), counters.background_share(case)
    for kind, osds in case.now.work.items():
        about = {SLOW} | seen.of(Kind.COMMITS, on=busy.intersection(osds))
        it = Hypothesis(_subject(kind), Depth.OBSERVED, about, seen.of(*SPREADING), kind)
        states = (pair for each in case.now.pgs.values() for pair in each.items())
        if count := sum(count for state, count in states if RUNNING[kind].search(state)):
            it.support("pgs_at_work", count=count, state=STATES[kind])
        else:
            it.depth = Depth.PLACE
            it.support("pgs_were_at_work", state=STATES[kind])
        if share is None:
            it.cannot_check("work_unknown")
        elif share >= load.NOTABLE_SHARE:
            it.support("background_share", share=share)
        else:
            it.refute("little_background")
        if kind == "scrub":  # some always run, and Ceph holds them back for any other work
            it.depth = min(it.depth, Depth.SETTING)
        if busy.isdisjoint(osds):
            it.depth = Depth.GUESS
        _add_origin(case, it, kind)
        yield it


def _subject(kind: str) -> Subject:
    return Subject("work", kind, NAMES[kind])


def _of_one_command(case: Case, changes: Sequence[Change]) -> Clue | None:
    """Describe the newest change of CRUSH as a whole, if it has changed several OSDs."""
    newest = changes[0]
    fields = [change.field for change in changes if newest.when - change.when <= AT_ONCE_SECONDS]
    osds = {int(found[1]) for found in map(_OSD_ITEM.fullmatch, fields) if found}
    if newest.kind != "crush_node" or len(osds) < 2:
        return None
    for host in case.layout.by_host(osds):
        if osds == {*case.layout.osds_of[host]}:
            return clue("crush_changed_host", host=host, osds=osds)
    return clue("crush_changed_osds", osds=osds)


def _add_origin(case: Case, it: Hypothesis, kind: str) -> None:
    """What has started the work says nothing about its effect, so it is only context."""
    if kind == "backfill":
        pools = case.layout.osd_map.pool_by_id
        moving = [pools[pool] for pool in case.now.pgs if pool in pools]
        changes = [*placement.changes_of(case, moving)]
        for change, _, single in changes[:1]:
            found = _of_one_command(case, [other for other, _, _ in changes]) or single
            found.source = CONTEXT
            it.clues.append(found)
            it.support_by_author(case, change, "osd ")
            if change.field.startswith(("pg_num", "pgp_num")):
                it.subject, it.advice = _subject("pg_split"), "pg_split"
    elif kind == "snaptrim":
        for change in reversed(case.changes):
            is_fewer = change.field == "snapshots" and len(change.after or "") < len(
                change.before or ""
            )
            if is_fewer and change.when >= case.opened_at - RECENT_CHANGE:
                it.support("snapshots_removed", pool=change.name)
                it.support_by_author(case, change, "osd pool rmsnap")
                break
    else:
        for entry in reversed(case.timeline):
            is_order = entry.kind == "command" and (entry.topic or "").endswith("scrub")
            if is_order and time_of(entry) >= case.opened_at - RECENT_CHANGE:
                it.support("ordered", user=(entry.who or "").partition(" ")[0], command=entry.topic)
                break
    it.clues += [each.clue for each in options.settings(case) if OPTIONS[kind].search(each.name)][
        :2
    ]

"""A monitor, a manager or an MDS has failed, or a client of CephFS holds up the others.

Ceph names these in its health details and in its log."""

from __future__ import annotations

import re
from collections.abc import Iterable, Iterator

from calamari_api.resources.incident import Clue, Suspect

from ...work.objects import Objects
from ...work.planned import PlannedWork, work_behind
from ..case import Case, Subject
from ..clues import clue
from ..hypothesis import Depth, Hypothesis
from ..signs import skewed
from ..symptoms import SLOW, Kind, Symptom, Symptoms

_MDS = re.compile(r"(mds\.[^\s(]+)\(mds\.\d+\)")
IN_HEALTH = {
    "MON_DOWN": re.compile(r"(mon\.\S+) .*is down"),
    "MON_DISK_CRIT": re.compile(r"(mon\.\S+) has"),
    "MDS_DAMAGE": _MDS,
    "MDS_READ_ONLY": _MDS,
}
IN_LOG = {
    "mgr": re.compile(r"Manager daemon (\S+) is unresponsive"),
    "mds": re.compile(r"(?:Replacing daemon|MDS daemon) mds\.(\S+) (?:as rank|is removed)"),
}
OF_CLIENTS = "MDS_CLIENT_LATE_RELEASE", "MDS_CLIENT_RECALL", "MDS_CLIENT_OLDEST_TID"
_CLIENT = re.compile(r"client_id: (\d+)")
_KEEPS_CAPS = re.compile(r"client\.(\d+) isn't responding to mclientcaps")


def hypotheses(case: Case, seen: Symptoms) -> Iterator[Hypothesis]:
    requests = seen.of(Kind.REQUESTS)
    for daemon, found in _failed(case):
        if work := _work_behind(case, daemon, found):
            seen.planned.append(work)
            continue
        about = {Symptom(Kind.SERVICE, daemon)}
        it = Hypothesis(Subject.named("daemon", daemon), Depth.PLACE, about, clues=[found])
        it.also = requests if daemon.startswith("mds.") else set()
        it.advice = "clock" if found.code == "clock_skew" else ""
        yield it
    for client, found in _holding(case, has_waiters=bool(requests)):
        subject = Subject("client", client, f"the CephFS client.{client}")
        yield Hypothesis(
            subject, Depth.OBSERVED, {Symptom(Kind.SERVICE, client)}, requests, clues=[found]
        )
    for line in case.now.checks.get("MDS_SLOW_REQUEST", []):
        if named := _MDS.match(line):
            it = Hypothesis(Subject.named("daemon", named[1]), Depth.GUESS, requests)
            it.support("ceph_reports", check="MDS_SLOW_REQUEST", quote=line)
            yield it
    for line in case.now.checks.get("SLOW_OPS", [])[:1]:
        for daemon in re.findall(r"mon\.[\w.-]+", line):
            it = Hypothesis(Subject.named("daemon", daemon), Depth.GUESS, {SLOW})
            it.support("ceph_reports", check="SLOW_OPS", quote=line.rstrip("."))
            yield it


def _work_behind(case: Case, daemon: str, found: Clue) -> PlannedWork | None:
    """Return the work that has stopped the daemon, if this clue only shows its absence."""
    objects = Objects.of(daemons=[daemon])
    if found.code == "ceph_logs":
        quote = found.values["quote"]
        when = max(at for at, _ in case.logged(re.compile(re.escape(quote)), 30))
        return work_behind(case.work, objects, when)
    if found.code in ("laggy", "left_its_rank") or found.values.get("check") == "MON_DOWN":
        # Ceph does not say since when it is absent, so any work of this incident counts
        for work in reversed(case.work):
            now = case.now.when
            if work_behind([work], objects, work.since, still_at=now):
                return work
    return None


def recall_full_disks(
    case: Case, standing: Iterable[Hypothesis], former: Iterable[Suspect]
) -> None:
    """Name its full disk among the reasons of a monitor: Ceph drops that check when it has ended."""
    lines = [
        *case.now.earlier_checks.get("MON_DISK_CRIT", []),
        *(
            reason.values["quote"]
            for suspect in former
            for reason in suspect.clues
            if reason.code == "disk_was_full" or reason.values.get("check") == "MON_DISK_CRIT"
        ),
        *case.now.checks.get("MON_DISK_CRIT", []),
    ]
    matches = filter(None, map(IN_HEALTH["MON_DISK_CRIT"].match, lines))
    quotes = {f"daemon:{found[1]}": found.string for found in matches}
    for hypothesis in standing:
        checks = {reason.values.get("check") for reason in hypothesis.clues}
        if hypothesis.subject.id in quotes and checks & {"MON_DOWN", "MON_DISK_CRIT"}:
            hypothesis.advice = "monitor_disk"
            if "MON_DISK_CRIT" not in checks:
                quote = quotes[hypothesis.subject.id]
                hypothesis.clues.insert(0, clue("disk_was_full", quote=quote))


def _failed(case: Case) -> Iterator[tuple[str, Clue]]:
    checks = case.now.checks
    for daemon, seconds in skewed(checks.get("MON_CLOCK_SKEW", [])).items():
        yield daemon, clue("clock_skew", seconds=seconds)
    for code, pattern in IN_HEALTH.items():
        earlier = {it[1] for it in map(pattern.match, case.now.earlier_checks.get(code, [])) if it}
        for found in filter(None, map(pattern.match, checks.get(code, []))):
            if found[1] not in earlier:
                yield found[1], clue("ceph_reports", check=code, quote=found.string)
    for kind, pattern in IN_LOG.items():
        for _, found in case.logged(pattern, 30):
            yield f"{kind}.{found[1]}", clue("ceph_logs", quote=found.string.rstrip("."))
    for daemon in case.now.laggy:
        yield daemon, clue("laggy", daemon=daemon)
    for daemon in case.now.vacated:
        yield daemon, clue("left_its_rank", daemon=daemon)
    for crash in case.new_crashes:
        if not crash.daemon.startswith("osd."):
            yield crash.daemon, clue("crashed", daemon=crash.daemon, message=crash.what)


def _holding(case: Case, has_waiters: bool) -> Iterator[tuple[str, Clue]]:
    """The other warnings about clients are common, and mostly harmless."""
    for code in OF_CLIENTS if has_waiters else OF_CLIENTS[:1]:
        for line in case.now.checks.get(code, []):
            if (found := _CLIENT.search(line)) and line not in case.now.earlier_checks.get(
                code, []
            ):
                yield found[1], clue("ceph_reports", check=code, quote=line)
    for _, found in case.logged(_KEEPS_CAPS) if has_waiters else ():
        yield found[1], clue("ceph_logs", quote=found.string)

"""The signs of Ceph's health checks: one for each object that a check names."""

from __future__ import annotations

import re
from collections.abc import Collection, Iterator
from functools import lru_cache

from msgspec.structs import replace

from ..cluster.maps import HealthCheck
from ..cluster.service_io import FILE_SYSTEM
from ..events.event import Severity
from ..monitoring.health.advice import OF_A_REPLAY, advice_for, fitting_advice
from ..monitoring.health.affected import affected, host_in_maintenance
from ..monitoring.health.false_alarms import is_false_alarm
from ..monitoring.notifications.problem import Impact, Problem
from ..work.objects import NO_OBJECTS, Objects, flag_name
from .causes import Causes
from .look import Look
from .merging import CRASH, DAMAGE, FULL, LATE_SCRUBS, SLOW
from .outages import FAILED_HOST, OSDS_DOWN
from .unclean import INACTIVE

MAX_LINES = 500
MAX_LINE_LENGTH = 240
COMPLETE_BELOW_LINES = 30
"""Ceph lists at most 30 crashes and 50 PGs, so an object may be missing from a longer list."""
FLAG_CHECKS = "OSD_FLAGS", "OSDMAP_FLAGS"
_LATE_SCRUBS = re.compile(r"PG_NOT_(DEEP_)?SCRUBBED")
_KINDS = (
    (re.compile(r"PG_DAMAGED|OBJECT_UNFOUND|OSD_SCRUB_ERRORS"), DAMAGE, Impact.DAMAGED),
    (re.compile(r"PG_DEGRADED"), "check/PG_DEGRADED", Impact.REDUCED_REDUNDANCY),
    (OSDS_DOWN, "check/OSD_DOWN", Impact.NONE),
    (_LATE_SCRUBS, LATE_SCRUBS, Impact.NONE),
    (re.compile(r"OSD_FULL|POOL_FULL"), FULL, Impact.NONE),
    (re.compile(r"(OSD|POOL)_NEARFULL"), "check/OSD_NEARFULL", Impact.NONE),
    (re.compile(r"(OSD|POOL)_BACKFILLFULL"), "check/OSD_BACKFILLFULL", Impact.NONE),
    (re.compile(r"MDS_ALL_DOWN"), FILE_SYSTEM, Impact.FILE_SYSTEM_DOWN),
    (re.compile(r"MDS_DAMAGE"), FILE_SYSTEM, Impact.DAMAGED),
    (re.compile(r"FS_DEGRADED|FS_WITH_FAILED_MDS|MDS_UP_LESS_THAN_MAX"), FILE_SYSTEM, Impact.NONE),
    (re.compile(r"SLOW_OPS|OSD_SLOW_PING_TIME_\w+|MDS_SLOW_\w+"), SLOW, Impact.SLOW),
)
"""Several checks describe the same trouble, so their signs have one name."""
_DAEMON_TYPES = "osd", "mon", "mgr", "mds", "rgw"
_OWN_FLAGS = re.compile(r"(?:\S+ )?(\S+) has flags ([a-z,]+)")
_PGS_DOWN = re.compile(r"pgs? (down|incomplete)")


def check_signs(look: Look, causes: Causes | None, covered: Collection[str]) -> Iterator[Problem]:
    """Yield the signs of all checks, except those that other signs have `covered`.

    `causes` is None while there is no usable OSD map.
    """
    for code, check in look.checks.items():
        if code in covered:
            continue
        if is_false_alarm(look.view, code):
            yield _false_alarm_sign(look, code, check)
            continue
        signs = [_sign(look, causes, code, check, *named) for named in _named(code, check)]
        if len(check.detail) >= COMPLETE_BELOW_LINES and code not in FLAG_CHECKS:
            former = [sign for sign in look.memory.signs or () if code in sign.checks]
            signs += [replace(sign, summary=signs[0].summary) for sign in former[:MAX_LINES]]
        if code in FLAG_CHECKS and any(sign.planned for sign in signs):
            # The flags that work holds are no problem, but the summary counts them
            signs = [replace(sign, summary="", details=[]) for sign in signs if not sign.planned]
        by_subject: dict[frozenset[str], Problem] = {}
        for sign in signs:
            by_subject.setdefault(sign.subjects, sign)
        yield from _advised(look, code, [*by_subject.values()])


def _advised(look: Look, code: str, signs: list[Problem]) -> list[Problem]:
    """Return the signs of one check with the step that fits the case, and the first with its cause."""
    advice = fitting_advice(look.view, code)
    if advice is None or not signs:
        return signs
    first, *others = (replace(sign, step=advice.step) for sign in signs)
    causes = [advice.cause] if advice.cause else []
    return [replace(first, details=[*causes, *first.details]), *others]


def _false_alarm_sign(look: Look, code: str, check: HealthCheck) -> Problem:
    """Return a warning, because the check can hide a real error behind Ceph's HEALTH_ERR."""
    subject = f"check {code}"
    return Problem(
        name=f"false_alarm/{code}",
        topic="health",
        title=f"Ceph raises a false alarm: {check.summary.message} ({code})",
        details=[advice_for(look.view, code) or ""],
        subjects=frozenset([subject]),
        checks=frozenset([code]),
        since=look.since(subject, code),
        page=f"health/{code}",
    )


def _named(code: str, check: HealthCheck) -> list[tuple[str, Objects, str]]:
    """Return a label, the objects and the line for each thing that a check names."""
    summary = check.summary.message
    lines = _lines(check)
    if code in FLAG_CHECKS:
        named = [(flag, Objects.of(flags=[flag]), f"{flag} is set") for flag in _flags(check)]
    elif code.endswith("_CRASH"):
        named = [(line, _objects_in(line), line) for line in lines]
    elif _LATE_SCRUBS.fullmatch(code):
        named = []  # the late PGs change all the time, and their pools say nothing of the cause
    elif code == "SLOW_OPS":
        daemons = sorted(_objects_in(summary).daemons)
        named = [(name, Objects.of(daemons=[name]), f"{name} has slow ops") for name in daemons]
    else:
        found = [(_objects_in(line), line) for line in lines]
        named = [(_label(code, objects), objects, line) for objects, line in found if objects]
    return named or [("", NO_OBJECTS, summary)]


def _lines(check: HealthCheck) -> list[str]:
    """Return the beginning of each detail. One of cephadm can have a whole log of SSH."""
    lines = [detail.message.partition("\n")[0] for detail in check.detail[:MAX_LINES]]
    return [
        line if len(line) <= MAX_LINE_LENGTH else f"{line[:MAX_LINE_LENGTH]}…" for line in lines
    ]


def _flags(check: HealthCheck) -> Iterator[str]:
    for line in check.detail:
        if match := _OWN_FLAGS.fullmatch(line.message):
            yield from (flag_name(flag, match[1]) for flag in match[2].split(","))
    yield from (found.id for found in affected(check.summary.message, []) if found.kind == "flag")


def _label(code: str, objects: Objects) -> str:
    """Return what tells these objects from others. Only damage is followed PG by PG."""
    if objects.pgs and code not in ("PG_DAMAGED", "OBJECT_UNFOUND"):
        return " ".join(sorted({f"pool {pg.partition('.')[0]}" for pg in objects.pgs}))
    names = objects.pgs or objects.daemons or objects.hosts | objects.pools | objects.file_systems
    return " ".join(sorted(names))


@lru_cache(maxsize=4096)
def _objects_in(line: str) -> Objects:
    # cephadm appends the error's text, whose words would be taken for further hosts and daemons
    if failed := FAILED_HOST.match(line):
        return Objects.of(hosts=[failed[1]])
    found = affected("", [line])
    in_maintenance = host_in_maintenance(line)

    def ids(kind: str) -> list[str]:
        return [named.id for named in found if named.kind == kind]

    return Objects.of(
        hosts=[in_maintenance] if in_maintenance else ids("host"),
        daemons=[f"{kind}.{name}" for kind in _DAEMON_TYPES for name in ids(kind)],
        pools=ids("pool"),
        pgs=ids("pg"),
        file_systems=ids("fs"),
    )


def _sign(
    look: Look,
    causes: Causes | None,
    code: str,
    check: HealthCheck,
    label: str,
    objects: Objects,
    line: str,
) -> Problem:
    kinds = ((name, impact) for pattern, name, impact in _KINDS if pattern.fullmatch(code))
    name, impact = next(kinds, (f"check/{code}", Impact.NONE))
    if causes and code.startswith("MDS_") and objects.daemons:
        systems = causes.file_systems_of(objects.daemons)
        if code in OF_A_REPLAY and not systems.isdisjoint(look.unserved_file_systems):
            name = FILE_SYSTEM
        if name == FILE_SYSTEM:
            objects |= Objects.of(file_systems=systems)
    if code == "MDS_INSUFFICIENT_STANDBY" and look.unserved_file_systems:
        name = FILE_SYSTEM
        objects = Objects.of(file_systems=look.unserved_file_systems)
    subject = f"check {code} {label}".strip()
    sign = Problem(
        name="paused" if objects.flags & {"pauserd", "pausewr"} else name,
        topic="service" if name in (SLOW, FILE_SYSTEM) else "health",
        severity=Severity.ERROR if check.severity == "HEALTH_ERR" else Severity.WARNING,
        impact=impact,
        title=f"{line} ({code})",
        summary=f"{check.summary.message} ({code})",
        details=[line] if label else [it for it in _lines(check) if it != check.summary.message],
        subjects=frozenset([subject]),
        objects=objects,
        checks=frozenset([code]),
        since=look.since(subject, code),
        page=f"health/{code}",
    )
    if objects.flags:
        sign.planned = look.planned([objects], look.now)
        return sign
    if causes is None:
        if code == INACTIVE and _PGS_DOWN.search(check.summary.message):
            sign.impact = Impact.BLOCKED
            sign.severity = Severity.CRITICAL
        return sign
    sign.causes = causes.behind_check(code, objects, sign.since)
    if sign.severity > Severity.ERROR and code != "SLOW_OPS" and name != CRASH:
        sign.planned = look.planned(sign.causes, sign.since)
    return sign

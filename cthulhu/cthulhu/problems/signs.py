"""Sign: a health check, an alert or another finding that a problem is made of."""

from __future__ import annotations

import re
from collections import defaultdict
from collections.abc import Iterable, Iterator, Sequence
from dataclasses import dataclass
from enum import Enum, auto

from ..cluster.monitor import ClusterMonitor
from ..events.event import Severity
from ..monitoring.alerts import messages
from ..monitoring.alerts.measures import (
    FINDING,
    RESERVATION_OVERDUE,
    UNSAFE_GRANTS,
    WITHOUT_CONTACT,
)
from ..persistence.alerts import Alert, Rule

MOST_LINES = 5
CHECKUP_PAGE = "health?tab=checkup"
BLOCKED = "blocked I/O"
DAMAGE = "check PG_DAMAGED", "check OBJECT_UNFOUND", "check OSD_SCRUB_ERRORS"
FLAG_CHECKS = "OSD_FLAGS", "OSDMAP_FLAGS"


class Role(Enum):
    """What a sign can follow from."""

    OF_ABSENCE = auto()
    """Daemons that are down, whether that is planned or not."""
    OF_FAULT = auto()
    """Only daemons that have failed."""
    OWN = auto()
    """Nothing else: it is a problem of its own."""


_OF_ABSENCE = re.compile(
    r"OSD_(\w+_)?DOWN|MON_DOWN|MGR_DOWN|PG_DEGRADED|PG_AVAILABILITY|OBJECT_MISPLACED|SLOW_OPS"
    r"|OSD_SLOW_PING_TIME_\w+|MON_CLOCK_SKEW|MON_NETSPLIT|FS_DEGRADED|FS_WITH_FAILED_MDS"
    r"|MDS_(INSUFFICIENT_STANDBY|ALL_DOWN|UP_LESS_THAN_MAX|SLOW_REQUEST|SLOW_METADATA_IO)"
    r"|CEPHADM_(FAILED_DAEMON|HOST_CHECK_FAILED|REFRESH_FAILED|APPLY_SPEC_FAIL)|HOST_IN_MAINTENANCE"
    r"|DEGRADED_STRETCH_MODE|RECOVERING_STRETCH_MODE|NVMEOF_GATEWAY_DOWN"
)
_OF_FAULT = re.compile(
    r"RECENT_CRASH|BLUESTORE_(SLOW_OP_ALERT|SPURIOUS_READ_ERRORS)|\w+_STALLED_READ_ALERT"
    r"|OSD_TOO_MANY_REPAIRS|OSD_UNREACHABLE|MON_DISK_CRIT"
)
_LATENCIES = "latency", "commit_latency", "apply_latency"


@dataclass(frozen=True)
class Sign:
    subject: str
    title: str
    severity: Severity
    role: Role
    since: float
    details: Sequence[str] = ()
    topic: str = "health"
    page: str = "health"


def of_health(cluster: ClusterMonitor, now: float) -> Iterator[Sign]:
    for code, check in cluster.view.health.unmuted.items():
        role = Role.OF_FAULT if _OF_FAULT.fullmatch(code) else Role.OWN
        since = cluster.health_log.since(code)
        yield Sign(
            subject=f"check {code}",
            title=f"{check.summary.message} ({code})",
            severity=Severity.ERROR if check.severity == "HEALTH_ERR" else Severity.WARNING,
            role=Role.OF_ABSENCE if _OF_ABSENCE.fullmatch(code) else role,
            since=since.timestamp() if since else now,
            details=shortened([line.message for line in check.detail]),
            page=f"health/{code}",
        )


def of_clients(cluster: ClusterMonitor, latencies: Sequence[str], now: float) -> Iterator[Sign]:
    """`latencies` are the present signs of the open incident that Ceph's health lacks."""
    if blocked := cluster.client_io.blocked:
        causes = ", ".join(cause.id for cause in blocked)
        title = f"Some or all clients cannot read or write ({causes})"
        yield Sign(BLOCKED, title, Severity.CRITICAL, Role.OF_ABSENCE, now)
    if latencies:
        yield Sign("latency", latencies[0], Severity.WARNING, Role.OF_ABSENCE, now, latencies[1:])


def of_alerts(cluster: ClusterMonitor, firing: Iterable[tuple[Rule, Alert]]) -> Iterator[Sign]:
    """Yield one sign for each rule, because a wrong threshold can fire for thousands of objects."""
    by_rule = defaultdict[Rule, list[Alert]](list)
    for rule, alert in firing:
        by_rule[rule].append(alert)
    for rule, alerts in by_rule.items():
        measure = messages.measure_of(rule)
        if measure == WITHOUT_CONTACT:
            continue
        role = Role.OF_FAULT if measure in (RESERVATION_OVERDUE, UNSAFE_GRANTS) else Role.OWN
        texts = [_text(cluster, rule, alert) for alert in alerts[:MOST_LINES]]
        more = [f"and {len(alerts) - len(texts)} more"] if len(alerts) > len(texts) else []
        yield Sign(
            subject=f"alert {rule.id}",
            title=texts[0] if len(alerts) == 1 else f"{rule.name} ({len(alerts)} alerts)",
            severity=Severity(rule.severity),
            role=Role.OF_FAULT if rule.measure in _LATENCIES else role,
            since=min(alert.since for alert in alerts).timestamp(),
            details=[*texts, *more] if len(alerts) > 1 else (),
            topic="alert",
            page=CHECKUP_PAGE if rule.scope == FINDING.scope else "health?tab=alerts",
        )


def _text(cluster: ClusterMonitor, rule: Rule, alert: Alert) -> str:
    if why := cluster.view.state(messages.Reasons).get(rule.measure, {}).get(alert.object):
        return f"{rule.name}: {why}"
    return messages.began(rule, alert, messages.phrase(rule.scope, alert.object, cluster.view))


def shortened(lines: Sequence[str], most: int = MOST_LINES) -> list[str]:
    return [*lines[:most], *([f"and {len(lines) - most} more"] if len(lines) > most else [])]

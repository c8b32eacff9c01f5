"""All signs of a cluster that is in contact."""

from __future__ import annotations

from collections import defaultdict
from collections.abc import Iterable, Iterator, Mapping, Sequence

from msgspec.structs import replace

from calamari_api.resources.work import Kind, State

from ..cluster.client_io import GRACE
from ..cluster.service_io import FILE_SYSTEM, OBJECT_STORE
from ..cluster.space import has_reached_quota
from ..cluster.sync_objects import SyncType
from ..errors import listed
from ..events.event import Severity
from ..monitoring.alerts import measures, messages
from ..monitoring.health.advice import advice_for_blocked
from ..monitoring.notifications.problem import Impact, Problem
from ..persistence.alerts import Alert, Rule
from ..work.claims import Work
from ..work.objects import Objects
from .causes import Causes
from .checks import check_signs
from .full import is_effect_of_full, with_full_signs
from .look import TOGETHER_SECONDS, Look
from .merging import DAMAGE, FULL, SLOW
from .outages import outage_signs
from .pgs import PgWatch
from .unclean import DEGRADED, INACTIVE, UncleanPgs, repeating_findings

MAX_ALERTS_OF_A_RULE = 200
"""A wrong threshold can fire for thousands of objects."""
UNUSABLE_REPLY_EFFECT = "What rests on it is stale or unknown until Ceph gives a usable reply"
_BLOCKED = {"paused": "paused", "unfound": DAMAGE}
"""The name of the signs for each cause that blocks pools, other than inactive PGs and space."""


def cluster_signs(
    look: Look, firing: Iterable[tuple[Rule, Alert]], slowness: Iterable[tuple[int | None, str]]
) -> list[Problem]:
    if not look.has(SyncType.OSD_MAP):
        return [*_unusable_reply_signs(look), *check_signs(look, None, ())]
    pgs = look.view.state(PgWatch)
    unclean = UncleanPgs(look)
    pg_signs = pgs.signs(look, unclean)
    outages = outage_signs(look, pgs)
    causes = Causes(look, pgs)
    pg_signs += unclean.signs(pgs.lacking[DEGRADED] | pgs.lacking[INACTIVE], pgs.blocking)
    covered = {code for sign in (*outages, *pg_signs) for code in sign.checks}
    stuck_work = [*_work_signs(look, outages)]
    of_checks = with_full_signs(look, [*check_signs(look, causes, covered)])
    repeating = repeating_findings(pg_signs, look.view)
    firing = [(rule, alert) for rule, alert in firing if not alert.object.startswith(repeating)]
    full = [sign for sign in of_checks if sign.name == FULL]
    firing = [pair for pair in firing if not (full and is_effect_of_full(look, *pair, full))]
    return [
        *_unusable_reply_signs(look),
        *outages,
        *pg_signs,
        *of_checks,
        *_blocked_signs(look),
        *_blocked_service_signs(look, causes, outages),
        *(_latency_sign(look, causes, osd, text) for osd, text in slowness),
        *stuck_work,
        *_alert_signs(look, firing, stuck_work, _quota_signs(look, of_checks)),
    ]


def alert_subject(alert: Alert) -> str:
    return f"alert {alert.rule} {alert.object}"


def is_risk_rule(rule: Rule) -> bool:
    """Return whether the alerts of a rule say what could go wrong, as the checkup does."""
    return rule.scope == measures.FINDING.scope or messages.measure_of(rule) == measures.UNSAFE


def _unusable_reply_signs(look: Look) -> Iterator[Problem]:
    for reply in look.view.unusable_replies.all():
        yield Problem(
            name=f"reply/{reply.sync_type or reply.command}",
            topic="health",
            is_unchecked=True,
            title=reply.sentence,
            plain_title=f"The reply to `{reply.command}` cannot be used",
            details=[UNUSABLE_REPLY_EFFECT],
            subjects=frozenset([f"reply {reply.sync_type or reply.command}"]),
            since=reply.since,
            page="health",
        )


def _blocked_signs(look: Look) -> Iterator[Problem]:
    for row in look.cluster.client_io.blocked:
        if row.id not in _BLOCKED:
            continue
        pools = [pool.name for pool in row.pools]
        subject = f"blocked {row.id}"
        verbs = "read or write" if row.reads else "write"
        yield Problem(
            name=_BLOCKED[row.id],
            topic="service",
            severity=Severity.CRITICAL,
            impact=Impact.BLOCKED,
            title=row.reason,
            details=[f"Clients of {listed(pools, 8)} cannot {verbs}"],
            subjects=frozenset([subject]),
            objects=Objects.of(pools=pools),
            since=look.since(subject),
            page="health",
        )


def _blocked_service_signs(
    look: Look, causes: Causes, outages: Sequence[Problem]
) -> Iterator[Problem]:
    """Yield the signs of file systems without a serving rank, and of S3 without a gateway."""
    for row in look.cluster.client_io.blocked:
        if row.id not in (FILE_SYSTEM, OBJECT_STORE):
            continue
        subject = " ".join(["blocked", row.id, *row.file_systems])
        since = look.since(subject)
        if row.file_systems:
            behind = causes.behind_file_systems(row.file_systems, since - GRACE)
        else:
            behind = causes.behind_object_store(outages)
        yield Problem(
            name=row.id,
            topic="service",
            severity=Severity.CRITICAL,
            impact=Impact.BLOCKED,
            title=row.reason,
            details=[advice] if (advice := advice_for_blocked(look.view, row)) else [],
            subjects=frozenset([subject]),
            objects=Objects.of(file_systems=row.file_systems),
            causes=behind,
            since=since,
            page="health",
        )


def _latency_sign(look: Look, causes: Causes, osd: int | None, text: str) -> Problem:
    subject = "latency" if osd is None else f"latency osd.{osd}"
    since = look.since(subject)
    behind = causes.behind_latency(osd, since)
    return Problem(
        name=SLOW,
        topic="service",
        impact=Impact.SLOW,
        title=text,
        subjects=frozenset([subject]),
        objects=Objects.of(daemons=[] if osd is None else [f"osd.{osd}"]),
        causes=behind,
        since=since,
        planned=look.planned(behind, since),
        page="health",
    )


def _work_signs(look: Look, outages: Sequence[Problem]) -> Iterator[Problem]:
    for work in look.work:
        if work.state is not State.NEEDS_PERSON or work.kind is Kind.REQUEST:
            continue
        subject = f"work {work.id}"
        since = look.since(subject)
        recent = [sign for sign in outages if abs(since - sign.since) < TOGETHER_SECONDS]
        reserved = [work.absence.host] if work.absence and work.kind is Kind.RESERVATION else []
        yield Problem(
            name=f"work/{work.id}",
            topic="work",
            title=f"{work.name} needs a person",
            plain_title="Some work needs a person",
            details=[work.status],
            scoped_details=frozenset([work.status]),
            subjects=frozenset([subject]),
            objects=Objects.of(hosts=reserved),
            causes=[sign.objects for sign in recent if _breaks_grant(look, sign, work)],
            since=since,
            page="work",
        )


def _breaks_grant(look: Look, outage: Problem, work: Work) -> bool:
    """Return whether a failed daemon shares its pools, or the quorum, with a granted host."""
    if work.kind is not Kind.RESERVATION or outage.planned:
        return False
    osd_map = look.view.osd_map
    own_osds = [osd for host in work.acts_on.hosts for osd in osd_map.osds_on(host)]
    own_pools = {pool for osd in own_osds for pool in osd_map.pools_by_osd[osd]}
    kind, _, name = min(outage.objects.daemons, default="").partition(".")
    if kind == "osd":
        return not own_pools.isdisjoint(osd_map.pools_by_osd.get(int(name), ()))
    return kind == "mon" and any(daemon.startswith("mon.") for daemon in work.acts_on.daemons)


def _quota_signs(look: Look, signs: Sequence[Problem]) -> dict[str, Problem]:
    """Return the sign with which Ceph itself tells of a pool's quota, by the id of the pool."""
    found = {}
    for sign in signs:
        is_near = "POOL_NEAR_FULL" in sign.checks
        for name in sign.objects.pools if is_near or sign.name == FULL else ():
            pool = look.view.osd_map.pool_by_name.get(name)
            if pool and (is_near or has_reached_quota(pool)):
                found[str(pool.id)] = sign
    return found


def _alert_signs(
    look: Look,
    firing: Iterable[tuple[Rule, Alert]],
    stuck_work: Sequence[Problem],
    of_quotas: Mapping[str, Problem],
) -> Iterator[Problem]:
    by_rule = defaultdict[Rule, list[Alert]](list)
    for rule, alert in firing:
        by_rule[rule].append(alert)
    reservations = [sign for sign in stuck_work if sign.objects.hosts]
    for rule, alerts in by_rule.items():
        measure = messages.measure_of(rule)
        if measure == measures.WITHOUT_CONTACT:
            continue
        alerts.sort(key=lambda alert: alert.since)
        for alert in alerts[:MAX_ALERTS_OF_A_RULE]:
            sign = _alert_sign(look, rule, alert)
            if len(alerts) > 1:
                sign.summary = f"{rule.name} ({len(alerts)} alerts)"
            if reservations and measure in (measures.UNSAFE_GRANTS, measures.RESERVATION_OVERDUE):
                same = reservations[0]
                sign = replace(sign, name=same.name, objects=same.objects, causes=same.causes)
            if measure in measures.OF_POOL_QUOTAS and (check := of_quotas.get(alert.object)):
                sign = replace(sign, name=check.name, objects=check.objects, since=check.since)
            yield sign


def _alert_sign(look: Look, rule: Rule, alert: Alert) -> Problem:
    why = look.view.state(messages.Reasons).get(rule.measure, {}).get(alert.object)
    phrase = messages.phrase(rule.scope, alert.object, look.view)
    is_finding = rule.scope == measures.FINDING.scope
    return Problem(
        name=f"alert/{rule.id}",
        topic="alert",
        severity=Severity(rule.severity),
        title=f"{rule.name}: {why}" if why else messages.began(rule, alert, phrase),
        plain_title="The checkup has found a risk" if is_finding else "",
        is_risk=is_risk_rule(rule),
        subjects=frozenset([alert_subject(alert)]),
        since=alert.since.timestamp(),
        page="health?tab=checkup" if is_finding else "health?tab=alerts",
    )

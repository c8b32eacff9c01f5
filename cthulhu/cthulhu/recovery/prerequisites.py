"""What both clusters need before any image can be copied, or be used after a failover."""

from __future__ import annotations

import shlex
from collections.abc import Callable, Iterator, Sequence
from contextlib import suppress
from typing import NamedTuple

from calamari_api.resources.recovery_plan import ReadinessCheck
from calamari_api.verdict import Verdict

from ..cluster.confirmation import rounded_size
from ..cluster.pg_reports import why_figures_are_missing
from ..cluster.space import available
from ..errors import CalamariError, ClusterUnavailable, listed
from ..storage.cephx import users
from ..storage.rbd.mirror_copies import NO_SCHEDULES, Listed
from ..storage.rbd.mirror_pairs import duration
from ..storage.rbd.mirror_sites import Site, is_in_contact
from ..storage.rbd.mirror_verdicts import judge_daemons
from . import client_users, data_pools, obstacles, room
from .deploying import Deployer, has_daemon
from .plan import RecoveryPlan
from .pool_steps import schedule_words
from .pools import Half, halves_of, in_cluster
from .reading import Reading

MAX_AGE_SECONDS = 45.0
"""Of the queries that a reading does not include. Plans of the same cluster share them."""
MAX_COMMANDS = 50
NAMED = 5
NOT_SET_UP = "set the plan up"


class Finding(NamedTuple):
    verdict: Verdict
    commands: Sequence[str] = ()


def checks(reading: Reading, deployer: Deployer) -> list[ReadinessCheck]:
    """Return the checks `pools`, `peering`, `daemons`, `schedules`, `space` and `cephx_users`.

    If only one cluster answers, they judge that one. What they need then is noted in the plan.
    """
    data_pools.note(reading)
    sites = [*reading.sites.values()]
    judged = [site for site in sites if not site.error] or sites
    fsids = {site.fsid for site in judged}
    halves = [half for half in halves_of(reading) if half.site.fsid in fsids]
    where = "both clusters" if len(judged) == 2 else judged[0].name
    blocking = [found for site in sites for found in obstacles.in_maps(reading.plan, site.view)]
    errors = [(found.cause, Finding(Verdict.error(found.sentence))) for found in blocking]
    full = [finding for cause, finding in errors if cause in obstacles.OF_SPACE]
    blocked = [finding for cause, finding in errors if cause not in obstacles.OF_SPACE]

    def of_halves(judge: Callable[[Half], Finding]) -> list[Finding]:
        return [_guarded(judge, half) for half in halves]

    daemons = of_halves(lambda half: _of_daemons(half, deployer))
    pools = blocked + of_halves(_of_pool)
    pools += [Finding(Verdict.warning(fault)) for fault in data_pools.faults(reading)]
    return [
        _check("pools", pools, f"The pools and namespaces are in {where}"),
        _check("peering", of_halves(_of_peering), "The pools are peered in both directions"),
        _check("daemons", daemons, f"rbd-mirror runs in {where}"),
        _check(
            "schedules", of_halves(_of_schedules), f"The schedules in {where} meet the target age"
        ),
        _check("space", full + of_halves(_of_space), f"There is space in {where}"),
        _check("cephx_users", [_of_users(reading)], f"The users of the pools are in {where}"),
    ]


def _guarded(judge: Callable[[Half], Finding], half: Half) -> Finding:
    if half.site.error:
        return Finding(Verdict.unknown(half.site.why_unread))
    try:
        return judge(half)
    except CalamariError as error:
        return Finding(Verdict.unknown(f"{half.site.name}: {error.detail}"))


def _check(name: str, findings: Sequence[Finding], if_well: str) -> ReadinessCheck:
    worst = Verdict.worst((finding.verdict for finding in findings), "The plan has no pool")
    if worst.is_ok:
        return ReadinessCheck(name, Verdict.ok(if_well))
    alike = [finding.verdict.reason for finding in findings if finding.verdict.state == worst.state]
    reason = ". ".join([*dict.fromkeys(alike)][:2])
    commands = dict.fromkeys(line for finding in findings for line in finding.commands)
    return ReadinessCheck(name, Verdict(worst.state, reason), [*commands][:MAX_COMMANDS])


def _of_pool(half: Half) -> Finding:
    if half.is_missing:
        return Finding(Verdict.error(half.why_unread), [in_cluster(half.site, half.creation)])
    if half.why_unread:
        return Finding(Verdict.unknown(half.why_unread))
    if missing := [half.spec(namespace) for namespace in half.missing_namespaces]:
        what = f"{half.site.name} lacks the namespace {listed(missing, NAMED)}: {NOT_SET_UP}"
        return Finding(Verdict.warning(what))
    return Finding(Verdict.ok())


def _of_peering(half: Half) -> Finding:
    return Finding(half.peering_verdict)


def _of_daemons(half: Half, deployer: Deployer) -> Finding:
    site = half.site
    if half.why_unread:
        return Finding(Verdict.unknown(half.why_unread))
    if half.peering.daemons:
        problem = judge_daemons(site.name, half.peering)
        return Finding(problem.verdict if problem else Verdict.ok())
    if half.peering.daemons is None and half.peering.mirror_uuid:
        return Finding(Verdict.unknown(f"The manager of {site.name} does not list its daemons"))
    verdict = Verdict.warning(f"No rbd-mirror of {site.name} copies the pool {half.pool}")
    cache = site.view.cache("has rbd-mirror")
    with suppress(CalamariError):  # the verdict holds without the commands
        if not cache.get(None, lambda: has_daemon(site.view), MAX_AGE_SECONDS).value:
            return Finding(verdict, deployer.commands(site.view))
    return Finding(verdict)


def _of_schedules(half: Half) -> Finding:
    """Judge both clusters, because Ceph does not mirror schedules and a failover needs them."""
    site, target_age = half.site, half.reading.plan.target_age
    if half.why_unread:
        return Finding(Verdict.unknown(half.why_unread))
    if half.peering.intervals is None and half.peering.mirror_uuid:
        return Finding(Verdict.unknown(f"{NO_SCHEDULES} of {site.name}"))
    if missing := [half.spec(namespace) for namespace in half.unscheduled_namespaces]:
        what = f"{site.name} has no mirror snapshot schedule for {listed(missing, NAMED)}"
        return Finding(Verdict.warning(f"{what}: {NOT_SET_UP}"))
    slow = {
        half.spec(namespace): (interval, shlex.join(_schedule_words(half, namespace)))
        for namespace in half.namespaces
        if (interval := half.interval(namespace)) and interval >= target_age
    }
    slow = slow or dict(_slow_images(half))
    if not slow:
        return Finding(Verdict.ok())
    longest = max(interval for interval, _ in slow.values())
    what = (
        f"{site.name} takes a mirror snapshot of {listed([*slow], NAMED)} only every "
        f"{duration(longest)}, which cannot meet the target age of {duration(target_age)}"
    )
    return Finding(Verdict.warning(what), [in_cluster(site, line) for _, line in slow.values()])


def _slow_images(half: Half) -> Iterator[tuple[str, tuple[int, str]]]:
    """Yield the primaries whose own schedule replaces that of their namespace, and is too slow."""
    for image in half.reading.mirrored.values():
        copy = image.copies.get(half.site.fsid)
        if copy is None or image.left_out or copy.pool != half.pool_id or not copy.is_scheduled:
            continue
        if copy.interval and copy.interval >= half.reading.plan.target_age:
            words = [*_schedule_words(half, copy.namespace), f"--image={copy.name}"]
            yield image.spec, (copy.interval, shlex.join(words))


def _of_space(half: Half) -> Finding:
    site, reading = half.site, half.reading
    if half.why_unread:
        return Finding(Verdict.unknown(half.why_unread))
    # Nothing arrives from a cluster that cannot be read
    coming = [] if half.other.why_unread else _yet_to_copy(half)
    if site.fsid == reading.active and not coming:
        return Finding(Verdict.ok())
    pool = site.view.osd_map.pool_by_id[half.pool_id]
    subject = f"The pool {half.pool} of {site.name}"
    if pool.flags & {"nearfull", "backfillfull"}:
        return Finding(Verdict.warning(f"{subject} is nearly full"))
    if why_missing := why_figures_are_missing(site.view, str(pool.id)):
        return Finding(Verdict.unknown(f"{site.name}: {why_missing}"))
    if (usage := room.usage_of(site, pool.id)) is None:
        return Finding(Verdict.unknown(f"The free space of {site.name} is not known"))
    free = available(pool, usage.max_avail, usage.stored, usage.objects)
    needed = sum(map(room.bytes_at_most, coming))
    if needed <= free:
        return Finding(Verdict.ok())
    what = f"{rounded_size(free)} free, and up to {rounded_size(needed)} have yet to be copied"
    return Finding(Verdict.warning(f"{subject} has {what}"))


def _yet_to_copy(half: Half) -> list[Listed]:
    """Return the other cluster's images of which this pool has no complete copy."""
    source = half.other
    found = half.reading.not_mirrored(source.site) + room.being_copied(half.reading, source.site)
    source_pool = source.pool_id
    return [image for image in found if image.pool == source_pool]


def _of_users(reading: Reading) -> Finding:
    """Compare the users of the cluster that would take over with the other's last known clients."""
    plan = reading.plan
    active = reading.sites[reading.active]
    standby = reading.other(active)
    if not is_in_contact(standby.view):
        active, standby = standby, active
    try:
        if is_in_contact(active.view):
            _read_users(plan, active)
        present = _read_users(plan, standby)
    except ClusterUnavailable as error:
        return Finding(Verdict.unknown(error.detail))
    if active.fsid not in plan.client_caps:
        return Finding(Verdict.unknown(f"The cephx users of {active.name} were never read"))
    lacking = client_users.lacking(plan.client_caps[active.fsid], present, plan.places)
    if not lacking:
        return Finding(Verdict.ok())
    what = (
        f"After a failover, {listed([*lacking], NAMED)} could not use the images in "
        f"{standby.name}. Add the users or caps there, and give their keys to the clients"
    )
    return Finding(Verdict.warning(what), [in_cluster(standby, line) for line in lacking.values()])


def _read_users(plan: RecoveryPlan, site: Site) -> users.Users:
    """Return the cluster's users, and note its clients in the plan. Raises ClusterUnavailable."""
    cannot = f"The cephx users of {site.name} cannot be read"
    if not is_in_contact(site.view):
        raise ClusterUnavailable(f"{cannot}: There is no contact with it")
    try:
        cached = users.recent(site.view, MAX_AGE_SECONDS)
    except CalamariError as error:
        raise ClusterUnavailable(f"{cannot}: {error.detail}") from error
    if cached.stale:
        raise ClusterUnavailable(f"{cannot} now")
    clients = client_users.clients_of(cached.value, plan.places)
    plan.client_caps = plan.client_caps | {site.fsid: clients}
    return cached.value


def _schedule_words(half: Half, namespace: str) -> list[str]:
    return schedule_words(half.pool, namespace, half.reading.plan.target_age)

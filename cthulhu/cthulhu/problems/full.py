"""The one sign of full OSDs, and that of each pool at its quota. It replaces those of Ceph's checks."""

from __future__ import annotations

from collections.abc import Collection, Sequence

from calamari_api.resources.raised_ratio import DEFAULT_SECONDS
from calamari_api.unclean_pgs import StepFix

from ..base.clock import from_epoch
from ..cluster import s3_gateways
from ..cluster.confirmation import rounded_size
from ..cluster.osd_map import OsdMap, Pool
from ..errors import Conflict, listed
from ..events.event import Severity
from ..monitoring.alerts import messages
from ..monitoring.health import pool_advice
from ..monitoring.notifications.problem import Impact, Problem
from ..persistence.alerts import Alert, Rule
from ..rados.holds import headroom
from ..rados.holds.full_ratio import Raised
from ..rados.holds.headroom import Figures, Fills, percent
from ..unclean.words import MOST_NAMES, counted, is_or_are, named_osds
from ..work.objects import Objects
from .full_contents import Contents, growth_lines
from .full_facts import FullFacts
from .look import TOGETHER_SECONDS, Look
from .merging import FULL

CAUSES = "full", "quota"
"""Those of blocked I/O that these signs state."""
_OF_QUOTAS = frozenset({"POOL_FULL", "POOL_NEAR_FULL"})
_OF_OSDS = frozenset(
    f"{kind}_{state}" for kind in ("OSD", "POOL") for state in ("FULL", "BACKFILLFULL", "NEARFULL")
)
_CLIENTS_WRITE_TOO = "Clients can then write too, and may use up that room."


def with_full_signs(look: Look, of_checks: Sequence[Problem]) -> list[Problem]:
    """Return the signs of what is full, and those signs of checks that have another cause."""
    osd_map = look.view.osd_map
    blocked = {
        row.id: [osd_map.pool_by_id[it.id] for it in row.pools if it.id in osd_map.pool_by_id]
        for row in look.cluster.client_io.blocked
    }
    signs, others = [], [*of_checks]
    # A second pool at its quota is a second problem, but one full OSD blocks many pools
    for pool in blocked.get("quota", ()):
        signs.append(_quota_sign(look, pool))
        others = _take_over(signs[-1], others, _OF_QUOTAS, signs[-1].objects)
    if sign := _osd_sign(look, blocked.get("full", [])):
        signs.insert(0, sign)
        others = _take_over(sign, others, _OF_OSDS, _sharing_osds(look, sign.objects.pools))
    return [*signs, *others]


def is_effect_of_full(look: Look, rule: Rule, alert: Alert, full: Sequence[Problem]) -> bool:
    """Return whether an alert only says that a full pool or OSD is filling up.

    An earlier one is a problem already, which would be sent as resolved if it were left out.
    """
    if rule.measure != "fill" or rule.scope not in ("osd", "pool"):
        return False
    name, since = messages.name_of(rule.scope, alert.object, look.view), alert.since.timestamp()
    return any(
        name in sign.objects.pools | sign.objects.daemons
        for sign in full
        if since > sign.since - TOGETHER_SECONDS
    )


def _take_over(
    sign: Problem, others: Sequence[Problem], codes: frozenset[str], related: Objects
) -> list[Problem]:
    """Add the signs of these checks about related objects to `sign`, and return the rest."""
    rest: list[Problem] = []
    taken: list[Problem] = []
    for other in others:
        is_related = not other.objects or other.objects.overlaps(related)
        (taken if is_related and other.checks <= codes else rest).append(other)
    sign.checks = sign.checks.union(*(other.checks for other in taken))
    sign.objects = sign.objects.union([other.objects for other in taken])
    # A further full OSD is news. The subjects of the lesser checks belong to earlier problems
    sign.subjects = sign.subjects.union(*(it.subjects for it in taken if "OSD_FULL" in it.checks))
    return rest


def _sharing_osds(look: Look, names: Collection[str]) -> Objects:
    """Return the OSDs of these pools, and all pools on them."""
    osd_map = look.view.osd_map
    rules = {pool.rule_id for pool in osd_map.pools if pool.name in names}
    osds = frozenset[int]().union(*(osd_map.osds_by_rule.get(rule, ()) for rule in rules))
    pools = [pool.name for pool in _pools_on(look, osds)]
    return Objects.of(daemons=(f"osd.{osd}" for osd in osds), pools=[*names, *pools])


def _pools_on(look: Look, osds: Collection[int]) -> list[Pool]:
    by_rule = look.view.osd_map.osds_by_rule
    rules = {rule for rule, members in by_rule.items() if not members.isdisjoint(osds)}
    return [pool for pool in look.view.osd_map.pools if pool.rule_id in rules]


def _sign(look: Look, subject: str, check: str, title: str, pools: Sequence[Pool]) -> Problem:
    place = f"pools/{pools[0].id}" if len(pools) == 1 else "pools"
    return Problem(
        name=FULL,
        topic="service",
        severity=Severity.CRITICAL,
        impact=Impact.BLOCKED,
        title=title,
        subjects=frozenset([subject]),
        objects=Objects.of(pools=[pool.name for pool in pools]),
        since=look.since(subject, check),
        page=f"{place}?tab=contents",
    )


def _add_contents(look: Look, sign: Problem, pools: Sequence[Pool]) -> Contents | None:
    """Add what has grown and what can be freed, as far as that is known."""
    facts = look.view.state(FullFacts)
    sign.details += growth_lines(facts.growth(), pools)
    if (breakdown := facts.breakdown.value) is None:
        return None
    of_gateway = s3_gateways.pools_of(look.view.osd_map)
    is_gateway_blocked = any(
        "full" in it.flags for it in of_gateway if not it.name.endswith(".data")
    )
    are_deletions_blocked = bool(s3_gateways.why_deletions_wait(look.view.osd_map))
    contents = Contents(breakdown, pools, is_gateway_blocked, are_deletions_blocked)
    sign.details += contents.lines()
    sign.details_by_scope = contents.largest_by_scope()
    return contents


def _quota_sign(look: Look, pool: Pool) -> Problem:
    quotas = [rounded_size(pool.quota_max_bytes)] if pool.quota_max_bytes else []
    quotas += [counted(pool.quota_max_objects, "object")] if pool.quota_max_objects else []
    title = f"the pool {pool.name} has reached its quota"
    title += f" of {' or '.join(quotas)}" if quotas else ""
    sign = _sign(look, f"blocked quota {pool.name}", "POOL_FULL", title, [pool])
    _add_contents(look, sign, [pool])
    advice = pool_advice.about_quotas([pool])
    sign.step = advice.step if advice else ""
    return sign


def _osd_sign(look: Look, blocked: Sequence[Pool]) -> Problem | None:
    """It lasts while the ratio is raised, because the OSDs are then as full as before."""
    osd_map, facts = look.view.osd_map, look.view.state(FullFacts)
    raised, figures = facts.raised, facts.figures.value
    fills = figures.fills if figures else {}
    if not (blocked or raised):
        return None
    osds, ratio = headroom.full_osds(osd_map), raised.before if raised else osd_map.full_ratio
    if raised and not blocked:
        osds = _still_too_full(osd_map, fills, ratio)
    pools = blocked or _pools_on(look, osds) or osd_map.pools
    title = f"{named_osds(osds)} {is_or_are(len(osds))} full" if osds else "an OSD is full"
    sign = _sign(look, "blocked full", "OSD_FULL", title, pools)
    sign.details = _fill_lines(look, osds, fills, ratio)
    if blocked:
        sign.details.append(f"Clients of {listed(_largest_first(facts, blocked), 4)} cannot write")
    has_room = figures and not (blocked or osds)
    contents = None if has_room else _add_contents(look, sign, pools)
    needed = _bytes_to_free(osds, fills, ratio, contents.stored_bytes) if contents else None
    steps = [f"About {rounded_size(needed)} of stored data must be freed."] if needed else []
    if not has_room:
        steps.append(pool_advice.step_for_full_osds(osd_map, osds))
    is_used_up = bool(blocked) and headroom.is_used_up(osd_map, fills)
    if raised and not raised.is_restoring:
        steps.append(_about_deadline(raised, is_used_up))
    is_enough = bool(needed and contents and contents.spare_bytes >= needed)
    if raised and not blocked:
        sign.severity, sign.impact = Severity.WARNING, Impact.NONE
        sign.title = (
            f"Writes go on only because the full ratio is raised to {percent(raised.ratio)}"
        )
        if raised.is_restoring:
            sign.title = f"The full ratio goes back to {percent(raised.before)}"
    elif figures and osds and not is_enough and (is_used_up or not raised):
        steps.append(_offer_raise(look, sign, figures))
    sign.step = " ".join(filter(None, steps))
    return sign


def _still_too_full(osd_map: OsdMap, fills: Fills, usual_ratio: float) -> list[int]:
    """Return the OSDs that keep the ratio from being restored. The fills are some seconds old, so
    one that the OSD map no longer calls nearfull is left out."""
    least = usual_ratio - headroom.MARGIN
    osds = [osd for osd, fill in fills.items() if fill.ratio >= least]
    if osd_map.nearfull_ratio > least:
        return osds
    marked = {osd.id for osd in osd_map.osds if any(it.endswith("full") for it in osd.state)}
    return [osd for osd in osds if osd in marked]


def _largest_first(facts: FullFacts, pools: Sequence[Pool]) -> list[str]:
    breakdown = facts.breakdown.value
    stored = {pool.id: pool.stored_bytes for pool in breakdown.pools} if breakdown else {}
    return [pool.name for pool in sorted(pools, key=lambda pool: -stored.get(pool.id, 0))]


def _fill_lines(look: Look, osds: Sequence[int], fills: Fills, ratio: float) -> list[str]:
    hosts = look.view.osd_map.hostname_by_osd
    known = sorted((fills[osd] for osd in osds if osd in fills), key=lambda fill: -fill.ratio)
    places = {it.id: f" on {hosts[it.id]}" if it.id in hosts else "" for it in known}
    named = [f"osd.{it.id}{places[it.id]} is at {percent(it.ratio)}" for it in known]
    which = "usual full ratio" if look.view.state(FullFacts).raised else "full ratio"
    sentences = listed(named, MOST_NAMES), f"The {which} is {percent(ratio)}"
    return [". ".join(filter(None, sentences))]


def _bytes_to_free(osds: Sequence[int], fills: Fills, ratio: float, stored: int) -> int | None:
    """Estimate the stored bytes that must go. Each OSD loses the same share of its data."""
    known = [fills[osd] for osd in osds if osd in fills and fills[osd].kb_used_data]
    shares = [(it.kb_used - (ratio - headroom.MARGIN) * it.kb) / it.kb_used_data for it in known]
    share = max(shares, default=0.0)
    return round(share * stored) if 0 < share <= 1 else None


def _about_deadline(raised: Raised, is_used_up: bool) -> str:
    deadline = f"{from_epoch(raised.expires_at):%Y-%m-%d %H:%M} UTC"
    text = (
        f"Calamari restores the full ratio of {percent(raised.before)} as soon as there is room,"
        f" and at {deadline} at the latest."
    )
    if is_used_up:
        return f"The room up to the raised ratio of {percent(raised.ratio)} is used up. {text}"
    return f"{text} If there is no room by then, writes stop again."


def _offer_raise(look: Look, sign: Problem, figures: Figures) -> str:
    """Give the sign its fix, and return the sentences about it. Nothing without a manager."""
    osd_map = look.view.osd_map
    if look.view.manager_contact.doubt:
        return ""
    try:
        ratio = headroom.raised_ratio(osd_map, *figures)
    except Conflict as refusal:
        return f"{refusal.detail}."
    if look.cluster.read_only:
        return (
            f"If a deletion needs room, run `ceph osd set-full-ratio {ratio:g}`, and go back to"
            f" {osd_map.full_ratio:.6g} afterwards. {_CLIENTS_WRITE_TOO}"
        )
    body = {"expires_in": DEFAULT_SECONDS}
    sign.fix = StepFix("Raise the full ratio for an hour at most", "POST", "raised_ratio", body)
    return (
        f"If a deletion needs room, `calamari full-ratio raise` raises the ratio to"
        f" {percent(ratio)} for an hour at most. {_CLIENTS_WRITE_TOO}"
    )

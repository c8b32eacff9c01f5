"""Carries the suspects of an incident from one round to the next.

A fault that has passed keeps its best evidence. A suspect goes when later rounds rule it out, and
the longer it has stood, the more of them that takes: the first moments after a repair mislead."""

from __future__ import annotations

from collections.abc import Container, Sequence

from calamari_api.resources.incident import Clue, RuledOut, Suspect

from . import attempts, damage, steps, unexplained
from .advice import ADVICE
from .case import LEAD, Case, Subject
from .causes import clients, options, services
from .clues import clue, sentence
from .hypothesis import Depth, Hypothesis
from .judging import Judgement, confidence_of, judge
from .record import STOPPED, Incident, Standing
from .symptoms import SPREADING, Kind, Symptoms
from .wording import names_of

MOST_SUSPECTS, MOST_RULED_OUT, MOST_REASONS = 8, 12, 6
MOST_DOUBTS = 3
TROUBLE_HAS_ENDED = "no_harm", "only_timing", "little_background"
"""These refute a hypothesis about the present, and not one about the past."""
LIMITS = "pool", "flag", "setting", "osd"
"""Suspects of these kinds block clients by a quota, a flag or a ratio, which leaves no effect behind."""
LEVELS = {"weak": 0, "moderate": 1, "strong": 2}
SCORES = {"weak": 20, "moderate": 45, "strong": 70}
"""The least of each, on which clients of 2.2.0 may rely."""
GRAVITY = {
    **dict.fromkeys((Kind.BLOCKED, Kind.INACTIVE), 3),
    **dict.fromkeys((Kind.DOWN, Kind.STOPPED, Kind.ERRORS, Kind.SERVICE, Kind.PACKETS), 2),
    Kind.COMMITS: 1,
}


def update(incident: Incident, case: Case, stoppable: Container[str] | None = ()) -> None:
    """For `stoppable`, see `steps.offer_for`. None: the maps are outdated, so no step is offered or
    judged."""
    judgement = judge(case, withdrawn := attempts.withdrawn(incident))
    if stoppable is not None:
        attempts.notice(incident, case, judgement.seen)
        attempts.review(incident, case, judgement)
        if attempts.withdrawn(incident) != withdrawn:
            judgement = judge(case, attempts.withdrawn(incident))
    _keep_images(incident, case, judgement)
    services.recall_full_disks(case, judgement.standing, incident.suspects)
    ongoing = {suspect.id for suspect in incident.suspects if suspect.is_current}
    _review_former(incident, judgement)
    current = [it for it in judgement.standing if not _is_aftermath(incident, it, case.now.when)]
    _add_current(incident, current, ongoing, case.now.when)
    _add_ruled_out(incident, judgement.dropped)
    incident.damaged = damage.merged(incident.damaged, case)
    if stoppable is not None:
        _offer(incident, case, current, stoppable)
    unexplained.update(incident, case, judgement.seen)
    _note_stops(incident, case, judgement.seen)


def _note_stops(incident: Incident, case: Case, seen: Symptoms) -> None:
    """Record who has stopped daemons, and whether anything else has gone wrong meanwhile."""
    for work in seen.planned:
        work.has_stopped_daemons = True
    if seen.unplanned:
        incident.notes[STOPPED] = f"{names_of(seen.unplanned)}: stopped in an orderly way."
    if seen.failures or seen.not_joining or case.now.blocked or "SLOW_OPS" in case.now.checks:
        incident.had_fault = True


def _keep_images(incident: Incident, case: Case, judgement: Judgement) -> None:
    """A round may not link a client to the image for which it is already accused."""
    images = {
        f"client:{found.values['client']}": suspect
        for suspect in incident.suspects
        for found in suspect.clues
        if suspect.kind == "image" and "client" in found.values
    }
    for hypothesis in judgement.standing:
        image = images.get(hypothesis.subject.id)
        if image and (name := image.id.removeprefix("image:")) in case.now.images:
            hypothesis.subject, hypothesis.advice = Subject("image", name, image.name), "image"


def _review_former(incident: Incident, judgement: Judgement) -> None:
    """Of the suspects that this round does not show."""
    current = {it.subject.id for it in judgement.standing}
    dropped = {hypothesis.subject.id: hypothesis for hypothesis in judgement.dropped}
    withdrawn = attempts.withdrawn(incident)
    for former in [*incident.suspects]:
        standing = incident.standings.setdefault(former.id, Standing())
        former.step, former.is_current = None, former.id in current
        if former.is_current:
            continue
        against = _against_the_past(dropped.get(former.id), standing)
        if former.id in withdrawn:
            against = clue("step_did_not_help")
        is_replaced = any(_replaces(it, former, standing) for it in judgement.standing)
        standing.doubts = standing.doubts + 1 if against or is_replaced else 0
        needed = min(max(1, standing.rounds), MOST_DOUBTS - is_replaced)
        is_slight = standing.gravity < GRAVITY[Kind.DOWN] or former.confidence == "weak"
        # The first round may have come before the work was declared, or the stop was logged
        is_planned = _is_stopped_by_work(former, judgement.seen)
        was_fleeting = standing.rounds == 1 and (is_slight or is_planned)
        if standing.doubts >= needed or was_fleeting or former.id in withdrawn:
            incident.suspects.remove(former)
            if against:
                incident.ruled_out.insert(0, _ruled_out(former, against))


def _is_stopped_by_work(suspect: Suspect, seen: Symptoms) -> bool:
    if suspect.kind == "daemon":
        daemons = {suspect.name}
    elif suspect.kind in ("osd", "host") and seen.stopped.issuperset(suspect.osds):
        daemons = {f"osd.{osd}" for osd in suspect.osds}
    else:
        return False
    return any(daemons.issubset(work.daemons) for work in seen.planned)


def _against_the_past(dropped: Hypothesis | None, standing: Standing) -> Clue | None:
    """Return the refutation of a suspect, unless it only shows that the fault has passed."""
    if dropped is None or dropped.refutation is None:
        return None
    code = dropped.refutation.code
    if code in TROUBLE_HAS_ENDED or (code == "explained" and _is_fading(dropped, standing)):
        return None
    return dropped.refutation


def _is_fading(hypothesis: Hypothesis, standing: Standing) -> bool:
    """Return whether this round shows less of the suspect's mechanism than an earlier one did."""
    return hypothesis.depth < standing.depth


def _replaces(new: Hypothesis, former: Suspect, standing: Standing) -> bool:
    """Recovery and the clients' backlog follow many a repair, so load replaces only other load, or
    what has not been established."""
    if not standing.about or not {*standing.about} <= new.explains:
        return False
    is_load, was_load = "load" in new.sources, any(it.source == "load" for it in former.clues)
    if is_load and not was_load and standing.rounds >= MOST_DOUBTS:
        return False
    return LEVELS[confidence_of(new)] >= LEVELS[former.confidence] and new.depth >= standing.depth


def _is_aftermath(incident: Incident, new: Hypothesis, now: float) -> bool:
    """Symptoms outlast their cause by a little, and then seem to have none but their place."""
    if new.depth > Depth.PLACE or any(it.id == new.subject.id for it in incident.suspects):
        return False
    passed = (incident.standings[it.id] for it in incident.suspects if not it.is_current)
    return any(
        now - it.seen_at <= LEAD and not it.doubts and new.about <= {*it.explains} for it in passed
    )


def _add_current(
    incident: Incident, hypotheses: Sequence[Hypothesis], ongoing: Container[str], now: float
) -> None:
    """Add or renew the suspects of this round. `ongoing` has the ids of those of the round before."""
    suspects = {it.id: it for it in incident.suspects}
    for it in hypotheses:
        standing = incident.standings.setdefault(it.subject.id, Standing())
        is_fading = it.subject.id in suspects and _is_fading(it, standing)
        standing.rounds, standing.doubts = standing.rounds + 1, 0
        if not is_fading:
            standing.depth, standing.about = it.depth, [*sorted(it.about, key=str)[:100]]
        standing.explains, standing.seen_at = [*sorted(it.explains, key=str)[:200]], now
        is_outage = any(symptom.kind is Kind.DOWN for symptom in it.about)
        if is_outage and it.subject.id not in ongoing:
            standing.outage_began_at = now
        standing.gravity = max(
            standing.gravity, *(GRAVITY.get(each.kind, 0) for each in it.explains)
        )
        # What is left of a passing fault has many explanations, which say nothing about the fault
        has_rival = not is_fading and any(each.code == "rival" for each in it.unchecked)
        if standing.rounds == 1:
            it.cannot_check("first_round")
            if (
                it.subject.osds
                and it.depth <= Depth.PLACE
                and standing.gravity < GRAVITY[Kind.DOWN]
            ):
                continue  # a burst that is too short to show in the load is as slow for one round
        best, former = _suspect(it), suspects.get(it.subject.id)
        if former and not has_rival and LEVELS[former.confidence] > LEVELS[best.confidence]:
            best = former
        best.score = SCORES[best.confidence] + 5 * standing.gravity + min(9, standing.rounds)
        suspects[best.id] = best
    incident.suspects = _ranked(incident, list(suspects.values()))[:MOST_SUSPECTS]
    kept = {it.id for it in incident.suspects} | {it.subject.id for it in hypotheses}
    incident.standings = {it: incident.standings[it] for it in kept}


def _ranked(incident: Incident, suspects: list[Suspect]) -> list[Suspect]:
    """Sort by score. A fault that had passed before the latest outage began comes last: it has had
    more rounds to gain its score, but it is not the cause. So does a limit that has been lifted,
    while something else blocks clients."""
    standings = incident.standings
    outage_began_at = max(
        (standings[suspect.id].outage_began_at for suspect in suspects), default=0
    )

    def has_blocked(suspect: Suspect) -> bool:
        return any(kind == Kind.BLOCKED for kind, _ in standings[suspect.id].about)

    is_blocked = any(suspect.is_current and has_blocked(suspect) for suspect in suspects)

    def rank(suspect: Suspect) -> tuple[bool, int, int, str]:
        had_passed = standings[suspect.id].seen_at + LEAD < outage_began_at
        is_lifted = suspect.kind in LIMITS and has_blocked(suspect) and not suspect.is_current
        return (
            had_passed or (is_lifted and is_blocked),
            -suspect.score,
            -len(suspect.clues),
            suspect.id,
        )

    return sorted(suspects, key=rank)


def _add_ruled_out(incident: Incident, dropped: Sequence[Hypothesis]) -> None:
    found = {it.id: it for it in incident.ruled_out}
    for it in dropped:
        only_waits = it.subject.osds and all(each.kind in SPREADING for each in it.about)
        if it.refutation and not only_waits:
            found.setdefault(it.subject.id, _ruled_out(it.subject, it.refutation))
    for suspect in incident.suspects:
        found.pop(suspect.id, None)
        if any(it.code in ("more_demand", "more_work") for it in suspect.clues):
            found.pop(clients.ANY.id, None)
    reasons = [reason for suspect in incident.suspects for reason in suspect.clues]
    kept = [entry for entry in found.values() if not any(_cites(it, entry) for it in reasons)]
    incident.ruled_out = kept[:MOST_RULED_OUT]


def _cites(reason: Clue, entry: RuledOut) -> bool:
    """Return whether a suspect's reason is this change, which then has a part in the trouble."""
    values = reason.values
    if reason.code == "option_changed":
        return entry.id == options.subject_of(values["section"], values["option"]).id
    if reason.code == "option_overridden":
        return entry.kind == "option" and entry.id.endswith(f":{values['option']}")
    if reason.code in ("crush_changed_host", "crush_changed_osds"):
        items = [values.get("host"), *(f"osd.{osd}" for osd in values["osds"])]
        return entry.id in {f"crush:{item}" for item in items}
    return "item" in values and entry.id == f"crush:{values['item']}"


def _ruled_out(it: Subject | Suspect, against: Clue) -> RuledOut:
    return RuledOut(it.id, it.kind, it.name, sentence(against), against)


def _suspect(it: Hypothesis) -> Suspect:
    subject, clues = it.subject, it.clues[:MOST_REASONS]
    return Suspect(
        id=subject.id,
        kind=subject.kind,
        name=subject.name,
        host=subject.host,
        osds=[*subject.osds[:100]],
        score=0,
        confidence=confidence_of(it),
        reasons=[*map(sentence, clues)],
        advice=it.own_advice or ADVICE[it.advice or subject.kind],
        step=None,
        clues=clues,
        unchecked=[*map(sentence, it.unchecked)],
        is_current=True,
    )


def _offer(
    incident: Incident, case: Case, standing: Sequence[Hypothesis], stoppable: Container[str]
) -> None:
    """The last offer stays on record, because a step may be taken just before its evidence fades."""
    for pg in incident.damaged:
        pg.step = steps.for_damage(case.layout.osd_map.fsid, pg)
    strong = {it.subject.id: it for it in standing if confidence_of(it) == "strong"}
    first = next((it for it in incident.suspects if it.id in strong), None)
    if first is None or attempts.is_pending(incident):
        return
    if offer := steps.offer_for(case, strong[first.id].subject, stoppable):
        offer.beside = [it for it in strong if it != first.id]
        offer.oldest = case.now.oldest
        incident.offer, first.step = offer, offer.step

"""Readiness: whether a failover would work now. The images are judged here, the rest in `prerequisites`."""

from __future__ import annotations

import time
from collections.abc import Iterator, Sequence
from dataclasses import dataclass

from calamari_api.resources.recovery_plan import ReadinessCheck, RecoveryImageRow, WatchedCopy
from calamari_api.verdict import Verdict

from ..base.clock import optional_iso
from ..errors import listed
from ..storage.rbd.mirror_pairs import Pair, duration, is_whole, moment
from ..storage.rbd.mirror_verdicts import STOPPED, judge
from . import drill_verdict
from .named_verdicts import worst_of
from .plan import RecoveryPlan
from .reading import PlanImage, Reading

VALID_SECONDS = 180.0
NAMED = 5
NO_FAULT = "Each mirrored image has one primary and a complete copy"


@dataclass(frozen=True)
class Judged:
    """One mirrored image."""

    spec: str
    copy_time: int
    copy: Verdict
    age: Verdict
    content: Verdict
    mirroring: Verdict
    """What stops its copy. Other checks say that once for all images."""


@dataclass(frozen=True)
class Readiness:
    reading: Reading
    checks: list[ReadinessCheck]
    images: list[RecoveryImageRow]
    oldest_copy: int

    @property
    def why_outdated(self) -> str:
        age = time.time() - self.reading.at
        return f"The clusters were last read {duration(age)} ago" if age > VALID_SECONDS else ""

    @property
    def verdict(self) -> Verdict:
        found = Verdict.worst((check.verdict for check in self.checks), "Nothing was checked")
        contact = _of_contact(self.reading)
        if not contact.is_ok and found.reason != contact.reason:
            return Verdict(found.state, f"{contact.reason}. {found.reason}")
        return Verdict.ok() if found.is_ok else found


def assess(reading: Reading, prerequisites: Sequence[ReadinessCheck]) -> Readiness:
    plan = reading.plan
    ours = [image for image in reading.mirrored.values() if not image.left_out]
    judged = {image.global_id: _judge(reading, image) for image in ours}
    checks = [ReadinessCheck("contact", _of_contact(reading)), *prerequisites]
    if plan.namespaces:
        found = [*judged.values()]
        verdicts = {
            "not_mirrored": _of_not_mirrored(reading),
            "copies": worst_of([(image.spec, image.copy) for image in found], NO_FAULT),
            "age": _of_age(plan, found),
            "drill": drill_verdict.of_drills(reading),
        }
        checks += [ReadinessCheck(name, _if_read(reading, verdicts[name])) for name in verdicts]
    checks += _of_watched("directories", plan.directories, plan.directory_copies)
    checks += _of_watched("zones", plan.zones, plan.zone_copies)
    rows = [_row(reading, image, judged.get(image.global_id)) for image in reading.images]
    oldest = min((image.copy_time for image in judged.values()), default=0)
    return Readiness(reading, checks, rows, oldest)


def _judge(reading: Reading, image: PlanImage) -> Judged:
    leader = reading.sites[reading.leading(image)]
    follower = reading.other(leader)
    pair = reading.pair_in(follower.fsid, image)
    content = drill_verdict.of_content(reading, image)
    if pair is None or not (is_whole(pair.own) or pair.own.primary):
        missing = Verdict.warning(f"{follower.name} has no complete copy of it yet")
        if follower.why_unread:
            missing = Verdict.unknown(f"Its copy in {follower.name} cannot be read")
        return Judged(image.spec, 0, missing, Verdict.ok(), content, Verdict.ok())
    pool = follower.pools[pair.own.pool]
    problem, verdict = judge(pair, follower.peering(pool), leader.peering(pool))
    if problem in (None, "not_replaying") and pair.other and pair.other.problem == "no_schedule":
        problem, verdict = pair.other.problem, pair.other.verdict
    # The age says whether a copy without a problem is in time, and one that has just begun has no report
    is_of_copy = problem not in (None, "not_replaying", *STOPPED)
    copy = verdict if is_of_copy else Verdict.ok()
    mirroring = verdict if problem in STOPPED else Verdict.ok()
    copy_time = 0 if pair.own.primary else pair.complete_until
    age = _age_of(pair, copy_time, reading.plan.target_age)
    return Judged(image.spec, copy_time, copy, age, content, mirroring)


def _age_of(pair: Pair, copy_time: int, target_age: int) -> Verdict:
    if pair.is_proved_complete:
        return Verdict.ok()
    if not copy_time:
        how = ", because it is mirrored by a journal" if pair.own.mode == "journal" else ""
        return Verdict.unknown(f"The age of its copy is not known{how}")
    age = time.time() - copy_time
    if age <= target_age:
        return Verdict.ok()
    return Verdict.warning(
        f"Its copy is {duration(age)} old, and the target is {duration(target_age)}"
    )


def _row(reading: Reading, image: PlanImage, judged: Judged | None) -> RecoveryImageRow:
    verified = reading.verified(image)
    verdict = (
        Verdict.unknown(image.left_out) if image.left_out else Verdict.warning("It is not mirrored")
    )
    if judged:
        verdict = Verdict.worst([judged.content, judged.copy, judged.mirroring, judged.age], "")
    primary_in = [fsid for fsid, copy in image.copies.items() if copy.primary]
    if not image.global_id:
        sites = reading.sites.values()
        primary_in = [site.fsid for site in sites if image.spec in reading.not_mirrored_specs(site)]
    return RecoveryImageRow(
        id=image.spec,
        owner=reading.owner_of(image.spec),
        global_id=image.global_id or None,
        primary_in=primary_in,
        copy_time=optional_iso(judged.copy_time if judged else 0),
        verified_at=optional_iso(verified.at if verified and not verified.differs_at else 0),
        left_out=image.left_out or None,
        verdict=_if_read(reading, verdict),
    )


def _of_contact(reading: Reading) -> Verdict:
    for site in reading.sites.values():
        if site.why_unread:
            return Verdict.unknown(site.why_unread)
    return Verdict.ok("Both clusters answer")


def _if_read(reading: Reading, verdict: Verdict) -> Verdict:
    """Keep a known problem, but no `ok` that rests on the last state of a lost cluster."""
    contact = _of_contact(reading)
    return verdict.outdated(contact.reason) if verdict.is_ok and not contact.is_ok else verdict


def _of_not_mirrored(reading: Reading) -> Verdict:
    specs = [image.spec for image in reading.images if not image.global_id]
    if specs:
        return Verdict.warning(f"Not mirrored: {listed(specs, NAMED)}")
    return Verdict.ok("All images are mirrored")


def _of_age(plan: RecoveryPlan, images: Sequence[Judged]) -> Verdict:
    timed = sorted(
        (image for image in images if image.copy_time), key=lambda image: image.copy_time
    )
    untimed = [image for image in images if not image.copy_time]
    if_well = ""
    if timed:
        if_well = f"The oldest copy is from {moment(timed[0].copy_time)}"
        if spread := timed[-1].copy_time - timed[0].copy_time:
            if_well += f", {duration(spread)} before the newest"
    return worst_of([(image.spec, image.age) for image in (*timed, *untimed)], if_well)


def _of_watched(
    check: str, names: Sequence[str], copies: Sequence[WatchedCopy]
) -> Iterator[ReadinessCheck]:
    read = {copy.name: copy.verdict for copy in copies}
    verdicts = [
        (name, read.get(name, Verdict.unknown("It has not been read yet"))) for name in names
    ]
    if verdicts:
        yield ReadinessCheck(check, worst_of(verdicts))

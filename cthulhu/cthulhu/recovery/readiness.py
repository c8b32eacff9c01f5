"""Readiness: whether a failover would work now. The images are judged here, the rest in `prerequisites`."""

from __future__ import annotations

import time
from collections.abc import Iterator, Mapping, Sequence
from dataclasses import dataclass

from calamari_api.resources.recovery_plan import (
    MOVES,
    ReadinessCheck,
    RecoveryImageRow,
    WatchedCopy,
)
from calamari_api.verdict import Verdict

from ..base.clock import optional_iso
from ..errors import listed
from ..storage.rbd.mirror_pairs import Pair, duration, has_own_writes, is_whole, moment
from ..storage.rbd.mirror_verdicts import STOPPED, judge
from . import drill_verdict
from .named_verdicts import worst_of
from .operation import Operation
from .plan import RecoveryPlan
from .reading import PlanImage, Reading
from .run import count_images
from .takeover import Holdings

VALID_SECONDS = 180.0
SWITCH_SECONDS = 120.0
"""For this long, it is normal that a switch leaves an image without a primary."""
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
    lacks_primary: bool = False


@dataclass(frozen=True)
class Readiness:
    reading: Reading
    checks: list[ReadinessCheck]
    images: list[RecoveryImageRow]
    oldest_copy: int
    holdings: Mapping[str, Holdings]
    """By fsid."""
    without_primary: list[str]
    last_known: Mapping[str, Verdict]
    """The images' checks when both clusters were last read, unless a primary has changed since."""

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


def assess(
    reading: Reading,
    prerequisites: Sequence[ReadinessCheck],
    operation: Operation | None,
    former: Readiness | None,
) -> Readiness:
    """Judge the images. `operation` is the one that has not ended."""
    plan = reading.plan
    ours = [image for image in reading.mirrored.values() if not image.left_out]
    turns = operation.open_turns if operation and operation.kind in MOVES else []
    moving = {turn.global_id for turn in turns}
    judged = {image.global_id: _judge(reading, image, image.global_id in moving) for image in ours}
    found = [*judged.values()]
    holdings = {fsid: Holdings.of(reading, site) for fsid, site in reading.sites.items()}
    verdicts = {}
    if plan.namespaces:
        verdicts = {
            "not_mirrored": _of_not_mirrored(reading),
            "copies": _of_copies(reading, found, holdings),
            "age": _of_age(plan, found),
            "drill": drill_verdict.of_drills(reading),
        }
    last_known = verdicts if _of_contact(reading).is_ok else _still_known(former, reading, holdings)
    checks = [ReadinessCheck("contact", _of_contact(reading)), *prerequisites]
    for name, verdict in verdicts.items():
        checks.append(ReadinessCheck(name, _if_read(reading, verdict, last_known.get(name))))
    checks += _of_watched("directories", plan.directories, plan.directory_copies)
    checks += _of_watched("zones", plan.zones, plan.zone_copies)
    rows = [_row(reading, image, judged.get(image.global_id)) for image in reading.images]
    oldest = min((image.copy_time for image in judged.values()), default=0)
    without_primary = sorted(image.spec for image in found if image.lacks_primary)
    return Readiness(reading, checks, rows, oldest, holdings, without_primary, last_known)


def _still_known(
    former: Readiness | None, reading: Reading, holdings: Mapping[str, Holdings]
) -> Mapping[str, Verdict]:
    """Return the last known verdicts, unless a failover or a demotion has outdated them."""
    if former is None:
        return {}
    read = [fsid for fsid, site in reading.sites.items() if not site.why_unread]
    is_same = all(holdings[fsid].primaries == former.holdings[fsid].primaries for fsid in read)
    return former.last_known if is_same else {}


def _judge(reading: Reading, image: PlanImage, is_moving: bool) -> Judged:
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
    if problem == "no_primary" and follower.error:  # it may have been promoted there since
        problem = None
    if problem == "no_primary" and is_moving and _was_just_demoted(image):
        verdict = Verdict.warning("It has no primary while it is being switched")
    # The age says whether a copy without a problem is in time, and one that has just begun has no report
    is_of_copy = problem not in (None, "not_replaying", *STOPPED)
    copy = verdict if is_of_copy else Verdict.ok()
    mirroring = verdict if problem in STOPPED else Verdict.ok()
    copy_time = 0 if pair.own.primary else pair.complete_until
    age = _age_of(pair, copy_time, reading.plan.target_age)
    return Judged(image.spec, copy_time, copy, age, content, mirroring, problem == "no_primary")


def _was_just_demoted(image: PlanImage) -> bool:
    demoted = [copy for copy in image.copies.values() if has_own_writes(copy)]
    return any(time.time() - copy.role_seen_at < SWITCH_SECONDS for copy in demoted)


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


def _if_read(reading: Reading, verdict: Verdict, last_known: Verdict | None = None) -> Verdict:
    """Keep a known problem, but no `ok` that rests on the last state of a lost cluster."""
    contact = _of_contact(reading)
    if contact.is_ok or not verdict.is_ok:
        return verdict
    if last_known is None or last_known.is_unknown:
        return contact
    return last_known.outdated(contact.reason)


def _of_copies(
    reading: Reading, images: Sequence[Judged], holdings: Mapping[str, Holdings]
) -> Verdict:
    worst = worst_of([(image.spec, image.copy) for image in images], NO_FAULT)
    active = reading.sites[reading.active]
    standby = reading.other(active)
    here, there = holdings[active.fsid].primaries, holdings[standby.fsid].primaries
    if not (here and there and _of_contact(reading).is_ok):
        return worst
    split = Verdict.warning(
        f"The primaries are in both clusters: {count_images(len(here))} in {active.name}, and "
        f"{listed(there, NAMED)} in {standby.name}"
    )
    return Verdict.worst([worst, split], "")


def _of_not_mirrored(reading: Reading) -> Verdict:
    specs = [image.spec for image in reading.images if not image.global_id]
    if specs:
        return Verdict.warning(f"Not mirrored: {listed(specs, NAMED)}")
    if namespaces := reading.overlooked_namespaces():
        return Verdict.warning(
            f"A pool's name selects only its default namespace, so the images of "
            f"{listed(namespaces, NAMED)} are not mirrored: add the namespace to the plan, or "
            f"exclude {namespaces[0]}/*"
        )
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

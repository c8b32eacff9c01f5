"""The set-up of a plan: peering, schedules, the mirroring of its images, and daemons.

Each pass submits the first step that the reading shows to be missing. A pool that needs a person is
left as it is, and the outcome says why.
"""

from __future__ import annotations

from collections import defaultdict
from collections.abc import Iterator, Sequence
from contextlib import suppress
from typing import NamedTuple

from calamari_agent.protocol.rbd import INTERVAL
from calamari_api.resources.recovery_plan import Stage

from ..errors import CalamariError, Conflict, Invalid, MissingCap, NotFound
from ..requests.caller import Caller
from ..storage.rbd.mirror_copies import Listed
from ..storage.rbd.mirror_pairs import CLONE_FAULT
from ..storage.rbd.targets import require_writable
from . import data_pools, pool_steps
from .deploying import Deployer, has_daemon
from .operation import Turn
from .pools import Half, halves_of
from .reading import Reading
from .room import Room
from .run import Run, change_many, count_images

MAX_IMAGES_PER_REQUEST = 500


class Candidate(NamedTuple):
    """An image that is not mirrored."""

    half: Half
    image: Listed
    why_skipped: str

    @property
    def spec(self) -> str:
        return self.half.site.spec_of(self.image)


def has_new_images(reading: Reading) -> bool:
    """Return whether an automatic set-up could mirror a further image."""
    return any(not candidate.why_skipped for candidate in _candidates(reading))


def advance(run: Run, deployer: Deployer) -> None:
    """Take the next step, and end the operation when none is left. Raises CalamariError."""
    operation = run.operation
    for site in run.reading.sites.values():
        if site.error:
            operation.status = site.why_unread
            if operation.is_automatic:  # it would hold up the drills, and the next one continues
                operation.end(site.why_unread)
            return
    if operation.is_automatic:
        if not _mirror_images(run):
            operation.end(_count(run))
        return
    try:
        obstacles = _obstacles(run.reading)
        usable = [half for half in halves_of(run.reading) if half.pool not in obstacles]
        if _prepare_pools(run, usable):
            return
    except MissingCap as error:
        operation.is_incomplete = True
        operation.end(f"The set-up is incomplete. {error.detail}")
        return
    if _mirror_images(run):
        return
    notes = _deploy(run, deployer) if usable else []
    if not operation.requests:
        operation.is_incomplete = bool(obstacles)
        beginning = ["The set-up is incomplete"] if obstacles else []
        operation.end(". ".join([*beginning, _count(run), *notes, *obstacles.values()]))


def _obstacles(reading: Reading) -> dict[str, str]:
    """Return why each pool cannot be set up. Raises MissingCap, and as `view.ask`."""
    found: dict[str, str] = {}
    halves = halves_of(reading)
    for half in halves:
        if half.is_missing and half.other.is_missing:
            advice = (
                "if the name is wrong, correct it with "
                f"`calamari recovery update {reading.plan.name} --namespaces POOL`. "
                f"Otherwise create the pool in both clusters with `{half.creation}`"
            )
            found.setdefault(
                half.pool, f"{half.why_unread}, nor has {half.other.site.name}: {advice}"
            )
        elif half.is_missing:
            advice = f"create it there with `{half.creation}`"
            found.setdefault(half.pool, f"{half.why_unread}: {advice}")
        elif half.why_unread:
            found.setdefault(half.pool, half.why_unread)
    for half in halves:
        if half.pool not in found and half.why_taken:
            found[half.pool] = f"{half.why_taken}, so it was not changed"
    return found


def _require_writable(half: Half) -> None:
    view = half.site.view
    require_writable(view, view.osd_map.pool_by_id[half.pool_id])


def _prepare_pools(run: Run, halves: Sequence[Half]) -> bool:
    """Submit the next requests for the pools. Return whether there were any."""
    steps = pool_steps.next_steps(halves)
    if not steps:
        return False
    for half in halves:
        _require_writable(half)
    run.operation.status = steps[0][1].headline
    for site, plan in steps:
        run.submit(site, plan)
    return True


def _candidates(reading: Reading) -> Iterator[Candidate]:
    for site in reading.sites.values():
        other = reading.other(site)
        taken = {other.spec_of(image) for image in (*other.survey.images, *other.survey.others)}
        room = Room(reading, site)
        by_place: dict[tuple[int, str], list[Listed]] = defaultdict(list)
        for image in reading.not_mirrored(site):
            by_place[image.pool, image.namespace].append(image)
        for (pool_id, namespace), images in by_place.items():
            half = Half(reading, site, site.pools[pool_id])
            why_not_ready = _why_not_ready(half, namespace)
            for image in images:
                why = _why_unfit(image, is_name_taken=site.spec_of(image) in taken)
                if not why and (pool := data_pools.lacking_for(reading, site, image)):
                    why = f"{other.name} lacks its data pool {pool}: create it there"
                yield Candidate(half, image, why or why_not_ready or room.take(image))


def _why_unfit(image: Listed, is_name_taken: bool) -> str:
    if image.error:
        return f"It cannot be read: {image.error}"
    if image.is_clone:
        return f"It is a clone: flatten it first. {CLONE_FAULT}"
    if is_name_taken:
        return "Both clusters have an image of this name: rename or remove one"
    return ""


def _why_not_ready(half: Half, namespace: str) -> str:
    """Return why no image of this namespace can be mirrored now; empty if all is prepared."""
    if why := half.why_unread or half.other.why_unread:
        return why
    spec = half.spec(namespace)
    try:
        if why := half.why_taken or half.other.why_taken:
            return why
    except CalamariError as error:
        return error.detail
    for side in (half, half.other):
        if namespace in side.disabled_namespaces or not side.is_two_way:
            return f"{spec} is not set up in {side.site.name}"
    if (mode := half.peering.modes[namespace]) != "image":
        return f"{spec} has the mirroring mode `{mode}`, and single images need the mode `image`"
    if not half.interval(namespace):
        return f"No mirror snapshot schedule of {spec} is known in {half.site.name}"
    return ""


def _mirror_images(run: Run) -> bool:
    """Bring the turns up to date, and submit what is due. Return whether any has not ended."""
    operation = run.operation
    candidates = {candidate.spec: candidate for candidate in _candidates(run.reading)}
    known = {turn.spec for turn in operation.turns}
    for spec, candidate in sorted(candidates.items()):
        if spec not in known and not (operation.is_automatic and candidate.why_skipped):
            operation.turns.append(Turn(spec=spec))
    mirrored = {image.spec: image for image in run.reading.mirrored.values()}
    due: dict[str, list[tuple[Turn, Candidate]]] = defaultdict(list)
    for turn in operation.open_turns:
        found = candidates.get(turn.spec)
        if turn.spec in mirrored and (turn.request or not found):
            turn.global_id = mirrored[turn.spec].global_id
            turn.move(Stage.DONE, "It is mirrored")
        elif found is None:
            turn.move(Stage.SKIPPED, "It was renamed or removed meanwhile, or cannot be read")
        elif why := found.why_skipped or _why_failed(run, turn):
            turn.move(Stage.SKIPPED, why)
        else:
            turn.status = "Its mirroring is being enabled"
            due[found.half.site.fsid].append((turn, found))
    for entries in due.values():
        _enable(run, entries[:MAX_IMAGES_PER_REQUEST])
    if due:
        operation.status = f"Enabling the mirroring of {count_images(len(operation.open_turns))}"
    return bool(due)


def _why_failed(run: Run, turn: Turn) -> str:
    """Return the error of its last request. One such image must not halt the whole set-up."""
    with suppress(NotFound):  # a crash came before the request was submitted
        if turn.request and (request := run.requests.get(turn.request)).phase == "failed":
            return request.error_message or request.status
    return ""


def _enable(run: Run, due: Sequence[tuple[Turn, Candidate]]) -> None:
    halves = {candidate.half.pool: candidate.half for _, candidate in due}
    for half in halves.values():
        _require_writable(half)
    entries = [
        (image, {"metadata": {INTERVAL: str(half.interval(image.namespace))}})
        for _, (half, image, _) in due
    ]
    site = due[0][1].half.site
    plan = change_many(site, "enable", "Enabling the mirroring of", entries)
    run.submit(site, plan, [turn for turn, _ in due])


def _deploy(run: Run, deployer: Deployer) -> list[str]:
    """Deploy rbd-mirror where none runs. Return a sentence for each such cluster."""
    operation = run.operation
    notes = []
    for site in run.reading.sites.values():
        if operation.ended_at or has_daemon(site.view):
            continue
        try:
            deployment = deployer.deploy(site.fsid, Caller(user=operation.user))
        except (Conflict, Invalid) as error:
            notes.append(f"rbd-mirror could not be deployed in {site.name}: {error.detail}")
            continue
        if deployment.request:
            operation.requests = [*operation.requests, deployment.request]
            operation.status = f"Deploying rbd-mirror in {site.name}"
        elif deployment.has_service:
            notes.append(
                f"{site.name} has the service rbd-mirror, whose daemons have yet to report"
            )
        else:
            notes.append(
                f"Start rbd-mirror in {site.name} with the commands of the check `daemons`"
            )
    return notes


def _count(run: Run) -> str:
    operation = run.operation
    sentence = f"Mirroring was enabled for {count_images(operation.count(Stage.DONE))}"
    skipped = operation.count(Stage.SKIPPED)
    return f"{sentence}, and {skipped} could not be mirrored" if skipped else sentence

"""What the operator of a plan should do now."""

from __future__ import annotations

import time

from calamari_api.resources.recovery_plan import MOVES, Kind, Stage, State
from calamari_api.verdict import Verdict

from ..errors import listed
from ..storage.rbd.mirror_pairs import other_state_advice
from ..storage.rbd.mirror_sites import Site, is_in_contact
from . import obstacles
from .operation import Operation
from .readiness import Readiness

NAMED = 3
AFTER_MOVE_SECONDS = 3600.0
"""For this long after a move, its clients may still have to be started."""


def advise(
    readiness: Readiness, operations: list[Operation], lost: str | None, takeover: Verdict
) -> str | None:
    """Return whole sentences, or None if nothing is to do. `operations` are oldest first."""
    reading = readiness.reading
    if not reading.plan.namespaces:
        return None
    move = next((found for found in reversed(operations) if found.kind in MOVES), None)
    is_moving = move is not None and move.ended_at is None
    if move and is_moving and (move.kind is Kind.FAILOVER or not lost):
        return _during(move)
    if lost:
        return _after_loss(readiness, reading.sites[lost], move)
    if not all(is_in_contact(site.view) for site in reading.sites.values()):
        return None  # the server has just started
    return _with_contact(readiness, move, takeover)


def _during(move: Operation) -> str:
    if move.state is State.HALTED:
        return f"Remove the cause that has halted the {move.kind}, and resume it. Or cancel it"
    if move.needs_person:
        return f"The {move.kind} waits for you. {move.status}"
    return f"Wait until the {move.kind} has ended"


def _after_loss(readiness: Readiness, lost: Site, move: Operation | None) -> str:
    survivor = readiness.reading.other(lost)
    if not is_in_contact(survivor.view):
        return "Restore the contact with either cluster, because a failover needs one of them"
    if obstacles.of_site(readiness.reading.plan, survivor):
        return f"Bring {lost.name} back, or repair {survivor.name} so that it can serve the images"
    holdings = readiness.holdings[survivor.fsid]
    if holdings.outdated:
        return (
            f"Bring {lost.name} back. Clients that you start in {survivor.name} would not see "
            "their writes since the failover"
        )
    sides = readiness.reading.plan.outdated_images.values()
    has_failed_over = any(fsid == lost.fsid for fsid, _ in sides) or bool(
        move and move.kind is Kind.FAILOVER and move.fsid == survivor.fsid
    )
    if holdings.primaries and has_failed_over:
        rest = ""
        if holdings.copies:
            rest = f"Fail over {listed(holdings.copies, NAMED)} too. "
        if kept := _kept_snapshots(readiness, survivor):
            rest += f"{other_state_advice(kept[0])}. "
        if kept[1:]:
            rest += f"Do the same with {listed(kept[1:], NAMED)}. "
        start = "Then start" if kept else "Start"
        return (
            f"{rest}{start} the clients in {survivor.name}, and keep those of {lost.name} stopped. "
            f"When {lost.name} is back, fail back"
        )
    if holdings.copies:
        return (
            f"If {lost.name} will not be back soon, make sure that its clients are stopped, and "
            f"fail over to {survivor.name}"
        )
    if holdings.primaries:
        return (
            f"Bring {lost.name} back. The clients in {survivor.name} can go on, but their writes "
            "are not copied meanwhile"
        )
    return f"Bring {lost.name} back, because {survivor.name} has no copy to promote"


def _kept_snapshots(readiness: Readiness, site: Site) -> list[str]:
    """Return the snapshots in which a failover has kept the other state of a primary."""
    images = readiness.reading.mirrored.values()
    sides = [(image.spec, image.copies.get(site.fsid)) for image in images]
    return sorted(
        f"{spec}@{copy.kept_snapshot}"
        for spec, copy in sides
        if copy and copy.primary and copy.kept_snapshot
    )


def _with_contact(readiness: Readiness, move: Operation | None, takeover: Verdict) -> str | None:
    reading = readiness.reading
    active = reading.sites[reading.active]
    standby = reading.other(active)
    if obstacles.in_maps(reading.plan, active.view):
        otherwise = f", or fail over to {standby.name}" if takeover.is_ok else ""
        return f"Repair {active.name} so that it can serve the images{otherwise}"
    if obstacles.in_maps(reading.plan, standby.view):
        return f"Repair {standby.name} so that it can take over"
    if active.why_unread or standby.why_unread:
        return None
    if reading.outdated:
        name = reading.sites[reading.outdated].name
        return f"{name} is back with outdated images. Keep its clients stopped, and fail back to it"
    if specs := readiness.without_primary:
        return f"Switch {listed(specs, NAMED)} to the cluster in which its clients are to run"
    if specs := readiness.holdings[standby.fsid].primaries:
        return f"Switch {listed(specs, NAMED)} to {active.name}, which has the other primaries"
    if move and _is_recent(move) and move.fsid == active.fsid:
        return f"Start the clients in {active.name}, and keep those of {standby.name} stopped"
    return None


def _is_recent(move: Operation) -> bool:
    if move.state is not State.COMPLETE or not move.count(Stage.DONE):
        return False
    return time.time() - (move.ended_at or 0.0) < AFTER_MOVE_SECONDS

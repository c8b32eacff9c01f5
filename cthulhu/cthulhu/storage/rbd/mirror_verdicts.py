"""Judges a mirrored image by both of its clusters, and by the daemon that copies it."""

from __future__ import annotations

import contextlib
from collections.abc import Iterator, Mapping
from typing import NamedTuple

import gevent
from msgspec.structs import replace

from calamari_api.resources.rbd_image import UNREAD_COPY
from calamari_api.verdict import Verdict

from ...base.yielding import yielding
from ...cluster.view import ClusterView
from ...errors import CalamariError, NoReply
from . import mirror_copies, mirror_damage
from .mirror_copies import Copy, Known, Peering
from .mirror_pairs import CLONE_FAULT, Pair, has_own_writes
from .mirror_sites import known_pair, neighbours_of
from .reports import Image
from .specs import Spec

LIST_WAITS_SECONDS = 4.0
"""The schedules come from the manager, which must not make the whole list stale if it is slow."""
CONFLICTS = "two_primaries", "split_brain"
STOPPED = "peer_lost", "no_daemon", "daemon_error"


class Judgement(NamedTuple):
    problem: str | None
    verdict: Verdict


def judge(pair: Pair, own: Peering | None, other: Peering | None) -> Judgement:
    """Return the worst that is known. `own` and `other` are of the image's pools."""
    copy, peer = pair.own, pair.peer
    if peer and peer.is_current and pair.has_two_primaries:
        both = " and ".join(sorted([pair.here, peer.name]))
        what = f"It is primary in both {both}, and their writes diverge"
        step = "Fail back to the outdated side, or demote and resync the outdated image"
        return Judgement("two_primaries", _conflict(pair, what, step))
    if copy.primary and copy.description == "local image is primary" and peer is None:
        return Judgement("two_primaries", Verdict.error("The other site has it as primary, too"))
    if _is_split(pair):
        what = "Both sides have writes of their own"
        return Judgement("split_brain", _conflict(pair, what, "Resync the outdated image"))
    if damage := mirror_damage.describe(pair):
        return Judgement("damaged", Verdict.error(damage))
    if peer and not peer.is_current:
        what = f"The copy is not updated: there is no contact with {peer.name}"
        return Judgement("peer_lost", Verdict.warning(what))
    if pair.other and not copy.primary and not pair.other.primary:
        # A whole switch can lie between two readings
        verdict = Verdict.error if pair.is_simultaneous else Verdict.warning
        return Judgement("no_primary", verdict("It is primary in neither cluster"))
    if copy.problem in ("no_schedule", "no_peer"):
        return Judgement(copy.problem, copy.verdict)
    receiver = (peer.name if peer else "", other) if copy.primary else (pair.here, own)
    if found := judge_daemons(*receiver):
        return found
    if copy.is_corruptible_clone:
        what = f"It is a clone. {CLONE_FAULT}. {mirror_damage.CLONE_REPAIR}"
        return Judgement("clone", Verdict.warning(what))
    return Judgement(copy.problem, copy.verdict)


def _conflict(pair: Pair, what: str, step: str) -> Verdict:
    """Return the verdict on an image whose two sides differ. `step` overwrites the outdated one."""
    if pair.is_promoted_last is None:
        step = f"First find out which side has the current data. {step}"
    return Verdict.error(f"{what}. {pair.last_promotion}. {step}")


def judge_daemons(cluster: str, peering: Peering | None) -> Judgement | None:
    """Return what keeps a cluster's rbd-mirror from copying a pool; None if nothing is known to."""
    if peering is None or peering.daemons is None:
        return None
    if not peering.daemons:
        return Judgement(
            "no_daemon", Verdict.warning(f"No rbd-mirror of {cluster} copies the pool")
        )
    if all(daemon.errors for daemon in peering.daemons):
        what = f"rbd-mirror of {cluster} reports an error: {peering.daemons[0].errors[0]}"
        return Judgement("daemon_error", Verdict.warning(what))
    return None


def _is_split(pair: Pair) -> bool:
    if pair.peer is None or pair.other is None:
        return has_own_writes(pair.own) and pair.own.description.startswith("split-brain")
    # Both readings must show the same moment: a switch also leaves a demotion beside a primary
    if not pair.peer.is_current or not pair.is_simultaneous:
        return False
    return pair.is_superseded or pair.reversed.is_superseded


def judge_known(
    view: ClusterView, pools: Mapping[int, str]
) -> Iterator[tuple[Copy, Pair, Judgement]]:
    """Judge each mirrored image of a cluster by the last readings, without a query."""
    others = [other for other in neighbours_of(view) if mirror_copies.known(other)]
    for copy in yielding(mirror_copies.known(view).values()):
        if copy.pool not in pools:
            continue
        spec = str(Spec(pools[copy.pool], copy.namespace, copy.name))
        pair, other = known_pair(view, spec, copy, others)
        theirs = other.state(Known).pools.get(pair.other.pool) if other and pair.other else None
        if copy.is_outdated:
            yield copy, pair, Judgement(copy.problem, copy.verdict)
        else:
            yield copy, pair, judge(pair, view.state(Known).pools.get(copy.pool), theirs)


def flattened_clones(view: ClusterView, pools: Mapping[int, str]) -> dict[str, str]:
    """Return the damage of each former clone of a cluster, by the last readings."""
    found = {}
    for copy in mirror_copies.known(view).values():
        if copy.flattening and copy.pool in pools:
            spec = str(Spec(pools[copy.pool], copy.namespace, copy.name))
            pair, _ = known_pair(view, spec, copy, neighbours_of(view))
            if damage := mirror_damage.describe(pair):
                found[spec] = damage
    return found


def added_to(
    images: dict[str, Image], view: ClusterView, pools: Mapping[int, str]
) -> dict[str, Image]:
    """Return the images, with what is known about their copies in `mirroring`."""
    mirrored = [(image, image.mirroring) for image in images.values() if image.mirroring]
    if not mirrored:
        return images
    # What was read earlier only makes a copy look older. The query goes on, for the next list
    too_slow = gevent.Timeout(LIST_WAITS_SECONDS, NoReply("too slow"))
    with contextlib.suppress(CalamariError), too_slow:
        mirror_copies.refresh(view, pools)
    judged = {copy.key: (copy, judgement) for copy, _, judgement in judge_known(view, pools)}
    result = dict(images)
    for image, mirroring in yielding(mirrored):
        told = replace(mirroring, copy_time=None, interval=None, problem=None, verdict=UNREAD_COPY)
        if image.key in judged and judged[image.key][0].primary == mirroring.primary:
            copy, judgement = judged[image.key]
            told = replace(told, copy_time=mirror_copies.iso(copy), interval=copy.interval)
            told = replace(told, problem=judgement.problem, verdict=judgement.verdict)
        result[image.key] = replace(image, mirroring=told)
    return result

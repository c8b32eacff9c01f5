"""Checks promotions and resyncs against the other cluster, when they are planned and when they are sent.

A request can wait for hours, for a free slot or for contact. The other site may have acted by then.
"""

from __future__ import annotations

import contextlib
from collections.abc import Callable, Iterable, Sequence
from typing import Any

import gevent
import msgspec

from calamari_agent.protocol.rbd_primary import REPORTS, Report, Sighting, primary_elsewhere
from calamari_api.risks import CANNOT_CHECK, NO_PRIMARY, WRITES_LOST, Override, Risk

from ...cluster.command_output import typed
from ...cluster.view import ClusterView
from ...errors import CalamariError, ClusterUnavailable, Conflict
from ...requests import driver
from ...requests.collection import RequestCollection
from ...requests.kind import Done, Failed, Kind, Verdict, Waiting
from ...requests.user_request import State, UserRequest
from . import cache, mirror_content, mirror_copies, mirror_damage
from .kinds import ImageRunner
from .mirror_copies import Copy, Known
from .mirror_pairs import Pair, has_own_writes, is_demoted, is_whole
from .mirror_sites import Site, Sites, is_in_contact, neighbours_of
from .mirror_verdicts import judge_daemons
from .targets import Target, ask

NOTE = "mirrored"
PROMOTION, RESYNC = "rbd_promote", "rbd_resync"
"""The names of the two kinds of request."""


class Checked(msgspec.Struct):
    """In `Plan.note`: what the check needs to be repeated."""

    pools: list[str]
    images: dict[str, str]
    """Each global id with the image's id in this cluster."""
    override: Override
    keep: bool = True
    has_source: bool = True
    """False for a resync that was accepted without a primary to fetch."""

    def as_note(self) -> dict[str, Any]:
        return {NOTE: msgspec.to_builtins(self), "images": [*self.images.values()]}


class Reports(msgspec.Struct):
    peers: list[str]
    reports: list[Report]


def pair_of(target: Target, expects_loss: bool = False) -> Pair:
    """Read the image in all clusters that have it. Raises Conflict, and a 503 without an answer."""
    target.require_mirrored()
    sites = Sites.read(target.view, [target.pool.name], expects_loss)
    if sites.own.error:
        raise ClusterUnavailable(f"The state of mirroring cannot be read: {sites.own.error}")
    for copy in sites.own.copies.values():
        if copy.key == target.image.key:
            return sites.pair(*mirror_content.examined(target.view, sites.own.pools, [copy]))
    raise Conflict(f"The state of mirroring of {target.spec} cannot be read")


def accepts_loss(override: Override) -> bool:
    return override.accepts_kind(WRITES_LOST) or bool(override.objects_of(WRITES_LOST))


def risks_of_promotion(view: ClusterView, pair: Pair) -> list[Risk]:
    """Return the pair's risks. If the other cluster is not connected, rbd-mirror can vouch for it."""
    risks = [*pair.risks_of_promotion(), *mirror_damage.risks_of_promotion(pair)]
    if pair.peer or not is_demoted(pair.own) or pair.own.resync_requested:
        return risks
    reports = _reports(view, pair.own)
    has_no_peer = reports is not None and not reports.peers
    sighting = primary_elsewhere(reports.reports if reports else [])
    # An image that was demoted here shows nothing of what the other site has done since
    if has_no_peer or (sighting.is_primary is False and not has_own_writes(pair.own)):
        return [risk for risk in risks if risk.code != WRITES_LOST]
    return risks


def look_for_primary(view: ClusterView, pair: Pair) -> tuple[str, Sighting]:
    """Return the site that a resync would fetch the image from, and whether that has the primary."""
    if pair.peer and not pair.peer.is_current:
        return pair.peer.name, Sighting(None, f"{pair.peer.name} does not answer")
    if pair.peer:
        is_primary = bool(pair.other and pair.other.primary)
        return pair.peer.name, Sighting(is_primary, "promote it there first")
    reports = _reports(view, pair.own)
    if reports is None:
        return "the peer", Sighting(None, "the reports of rbd-mirror cannot be read")
    if not reports.peers:
        return "the peer", Sighting(False, "its pool has no peer")
    return f"site {' or '.join(sorted(reports.peers))}", primary_elsewhere(reports.reports)


def risks_of_resync(view: ClusterView, pair: Pair, keep: bool) -> list[Risk]:
    source, sighting = look_for_primary(view, pair)
    risks = pair.risks_of_resync(keep)
    if sighting.is_primary:
        return risks
    code, doubt = NO_PRIMARY, f"{source} does not have the primary"
    if sighting.is_primary is None:
        code, doubt = CANNOT_CHECK, f"it is not known if {source} has the primary"
    copy = f"{pair.spec} in cluster {view.name} ({view.fsid})"
    detail = f"A resync deletes {copy}, and {doubt} to fetch it from: {sighting.evidence}"
    return [Risk.of(code, detail, [pair.spec]), *risks]


def _reports(view: ClusterView, copy: Copy) -> Reports | None:
    place = {"pool": view.osd_map.pool_by_id[copy.pool].name, "pool_id": copy.pool}
    image = {**place, "namespace": copy.namespace, "name": copy.name, "id": copy.id}
    with contextlib.suppress(CalamariError):
        return typed(ask(view, (REPORTS, {"image": image})), Reports)
    return None


def _checked_of(request: UserRequest) -> Checked:
    return msgspec.convert(request.plan.note[NOTE], Checked)


class Gated(Kind):
    """A request that is checked again right before it is sent, one at a time for each image."""

    def __init__(self, unfinished: Callable[[], Iterable[UserRequest]], checking: set[str]) -> None:
        self.unfinished = unfinished
        self.checking = checking
        """The ids of the requests of both kinds that are between their check and their submission."""

    def risks(self, view: ClusterView, pair: Pair, checked: Checked) -> Sequence[Risk]:
        raise NotImplementedError

    def has_begun(self, view: ClusterView, checked: Checked) -> bool:
        """Return whether an interrupted attempt has done what must not be repeated."""
        return False


class Promotion(Gated):
    name = PROMOTION

    def risks(self, view: ClusterView, pair: Pair, checked: Checked) -> Sequence[Risk]:
        return [] if pair.own.primary else risks_of_promotion(view, pair)


class Resync(Gated):
    """Complete when rbd-mirror has replaced the image with a whole copy."""

    name = RESYNC

    def risks(self, view: ClusterView, pair: Pair, checked: Checked) -> Sequence[Risk]:
        # Without the other cluster, the agent itself waits for a new report
        if pair.peer is None:
            return pair.risks_of_resync(checked.keep)
        return risks_of_resync(view, pair, checked.keep)

    def has_begun(self, view: ClusterView, checked: Checked) -> bool:
        pools = {key: name for key, name in cache.rbd_pools(view).items() if name in checked.pools}
        survey = mirror_copies.read(view, pools)
        unchanged = [
            copy for copy in survey.images if copy.id == checked.images.get(copy.global_id)
        ]
        return not survey.unread and all(copy.resync_requested for copy in unchanged)

    def verdict(self, request: UserRequest, view: ClusterView) -> Verdict:
        checked = _checked_of(request)
        if not checked.has_source:
            return Done("rbd-mirror makes the new copy when it finds a primary")
        ((global_id, former_id),) = checked.images.items()
        with contextlib.suppress(CalamariError):
            mirror_copies.refresh(view, cache.rbd_pools(view))
        known = view.state(Known)
        copy = known.by_global_id.get(global_id)
        if copy and copy.id == former_id and copy.primary:
            return Failed("The image was promoted before rbd-mirror had replaced it")
        if copy and copy.id != former_id and is_whole(copy):
            return Done()
        peering = known.pools.get(copy.pool) if copy else None
        if problem := judge_daemons(view.name, peering):
            return Waiting(f"Waiting for the new copy. {problem.verdict.reason}")
        is_old = copy is not None and copy.id == former_id
        return Waiting(
            f"Waiting for rbd-mirror to {'delete the old' if is_old else 'make a new'} copy"
        )


class GatedRunner(ImageRunner):
    _kind: Gated

    def _submit(self) -> None:
        self._acquire_slot()
        if self._minion() is None:
            super()._submit()
            return
        if rival := self._rival():
            self._set_status(self.request, f"Waiting for the request '{rival.plan.headline}'")
            gevent.sleep(driver.RETRY)
            return
        self._kind.checking.add(self.request.id)
        try:
            if self._check():
                super()._submit()
        finally:
            self._kind.checking.discard(self.request.id)

    def _rival(self) -> UserRequest | None:
        """Return a request that is changing one of these images, in a cluster that answers."""
        view = self._cluster.view
        in_contact = {site.fsid for site in (view, *neighbours_of(view)) if is_in_contact(site)}
        images = _checked_of(self.request).images.keys()
        for other in self._kind.unfinished():
            is_sent = other.state in (State.SUBMITTED, State.UNKNOWN)
            is_active = is_sent or other.id in self._kind.checking
            if not is_active or NOTE not in other.plan.note or other.record.fsid not in in_contact:
                continue
            if not images.isdisjoint(other.plan.note[NOTE]["images"]):
                return other
        return None

    def _check(self) -> bool:
        """Return whether it may be sent now. It fails if there is a risk that nobody has accepted."""
        view, checked = self._cluster.view, _checked_of(self.request)
        if checked.override.force:  # only a request that 2.5.0 has stored
            return True
        sites = Sites.read(view, checked.pools, accepts_loss(checked.override))
        if sites.own.error:
            return self._check_later(sites.own)
        copies = [sites.own.copies.get(global_id) for global_id in checked.images]
        why = "An image has been replaced, or cannot be read"
        if all(copy and copy.id == checked.images[copy.global_id] for copy in copies):
            pairs = [sites.pair(copy) for copy in copies if copy]
            risks = (risk for pair in pairs for risk in self._kind.risks(view, pair, checked))
            why = next((risk.detail for risk in risks if not checked.override.accepts(risk)), "")
        if not why:
            return True
        for site in sites.others:
            if site.error and is_in_contact(site.view) and site.copies.keys() & checked.images:
                return self._check_later(site)
        self._fail("not_safe", f"It was not sent, because it is no longer safe. {why}")
        return False

    def _check_later(self, slow: Site) -> bool:
        self._set_status(self.request, f"Waiting to check it again. {slow.why_unread}")
        gevent.sleep(driver.RETRY)
        return False

    def _resolve_interrupted(self, why: str) -> None:
        try:
            has_begun = self._kind.has_begun(self._cluster.view, _checked_of(self.request))
        except CalamariError as error:
            self._set_unknown(f"{why}; cannot check the cluster for the outcome: {error}")
            return
        if has_begun:
            self._move(State.VERIFYING, status="The change is visible; verifying")
        else:
            super()._resolve_interrupted(why)


def register(requests: RequestCollection) -> None:
    checking: set[str] = set()
    for kind in (Promotion, Resync):
        requests.register(kind(requests.unfinished, checking), GatedRunner)

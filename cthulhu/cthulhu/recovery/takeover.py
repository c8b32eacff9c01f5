"""Whether one cluster could take over now, judged without the other."""

from __future__ import annotations

from dataclasses import dataclass

from calamari_api.verdict import Verdict

from ..cluster.client_io import Service, service_of
from ..cluster.sync_objects import SyncType
from ..errors import listed
from ..storage.rbd.mirror_pairs import moment
from ..storage.rbd.mirror_sites import Site, is_in_contact
from . import drill_verdict, obstacles
from .move_steps import is_promotable
from .outdated_images import is_outdated_in
from .reading import Reading
from .run import count_images

NAMED = 5


@dataclass(frozen=True)
class Holdings:
    """What one cluster has of the plan's images. The lists have their ids."""

    primaries: list[str]
    copies: list[str]
    """Those that a failover would promote."""
    lacking: list[str]
    damaged: list[str]
    """The copies that are known to have wrong content."""
    outdated: list[str]
    """Those that a failover to the other cluster has left behind."""
    complete_until: int
    """The copies have all writes before this time; 0: it is not known, or may still change."""

    @classmethod
    def of(cls, reading: Reading, site: Site) -> Holdings:
        primaries, copies, lacking, damaged, times = [], [], [], [], []
        own_unmirrored = set(reading.not_mirrored_specs(site))
        for image in reading.images:
            if image.left_out or (not image.global_id and image.spec in own_unmirrored):
                continue
            pair = reading.pair_in(site.fsid, image)
            if pair and pair.own.primary:
                primaries.append(image.spec)
            elif pair and is_promotable(pair.own):
                copies.append(image.spec)
                times.append(pair.complete_until)
                if drill_verdict.why_damaged(reading, site.fsid, image):
                    damaged.append(image.spec)
            else:
                lacking.append(image.spec)
        mirrored = reading.mirrored.values()
        outdated = [it.spec for it in mirrored if is_outdated_in(reading.plan, site.fsid, it)]
        # Only a reading after the loss shows whether a copy was interrupted
        complete_until = min(times, default=0) if reading.other(site).error else 0
        return cls(primaries, copies, lacking, damaged, sorted(outdated), complete_until)


def judge(reading: Reading, site: Site, holdings: Holdings, of_users: Verdict) -> Verdict:
    """Judge the cluster by its present maps, and by its images in the reading."""
    plan, view = reading.plan, site.view
    if not is_in_contact(view):
        return Verdict.unknown(f"There is no contact with {site.name}")
    if not plan.namespaces:
        return Verdict.unknown("The plan has no RBD images, and a failover moves only those")
    if blocking := obstacles.in_maps(plan, view):
        return Verdict.error(f"{site.name} cannot serve the images. {obstacles.in_words(blocking)}")
    if site.why_unread:
        return Verdict.unknown(site.why_unread)
    of_images = _of_images(site.name, holdings)
    worst = Verdict.worst([of_images, of_users, _of_pg_states(reading, site)], "")
    if of_images.is_ok and not worst.is_ok:
        return Verdict(worst.state, f"{worst.reason}. {site.name} {_what_it_has(holdings)}")
    return worst


def _of_images(name: str, holdings: Holdings) -> Verdict:
    if holdings.damaged:
        specs = listed(holdings.damaged, NAMED)
        return Verdict.error(f"{name} has a damaged copy of {specs}")
    if holdings.outdated:
        specs = listed(holdings.outdated, NAMED)
        return Verdict.error(f"{name} has only the content from before the failover of {specs}")
    usable = len(holdings.primaries) + len(holdings.copies)
    if holdings.lacking:
        what = f"{name} has no complete copy of {listed(holdings.lacking, NAMED)}"
        if not usable:
            return Verdict.error(what)
        return Verdict.warning(f"{what}. It can serve the other {count_images(usable)}")
    if not usable:
        return Verdict.unknown(f"No mirrored image of the plan is known in {name}")
    ability = "can take over" if holdings.copies else "can serve the images"
    return Verdict.ok(f"{name} {ability}. It {_what_it_has(holdings)}")


def _what_it_has(holdings: Holdings) -> str:
    """Return a sentence without its subject."""
    parts = []
    if holdings.primaries:
        parts.append(f"is primary for {count_images(len(holdings.primaries))}")
    if holdings.copies:
        parts.append(f"has a complete copy of {count_images(len(holdings.copies))}")
    if holdings.complete_until:
        parts[-1] += f", with all writes before {moment(holdings.complete_until)}"
    return " and ".join(parts)


def _of_pg_states(reading: Reading, site: Site) -> Verdict:
    """Return `unknown` while PGs are not known to be active, although none is known to be blocked."""
    view = site.view
    doubtful = f"It is not known whether {site.name} can serve I/O"
    if doubt := view.manager_contact.doubt:
        return Verdict.unknown(f"{doubtful}. {doubt.sentence}")
    if why := view.unusable_replies.why(SyncType.OSD_MAP, SyncType.PG_SUMMARY):
        return Verdict.unknown(f"{doubtful}. {why}")
    held = view.sync_objects.peek(SyncType.PG_SUMMARY)
    by_pool = held.data.by_pool if held else {}
    names = obstacles.pools_of(reading.plan, site.fsid)
    for pool in view.osd_map.pools:
        states = by_pool.get(str(pool.id), {}) if pool.name in names else {}
        if other := [state for state in states if service_of(state) is not Service.ACTIVE]:
            return Verdict.unknown(f"{doubtful}. The pool {pool.name} has PGs that are {other[0]}")
    return Verdict.ok()

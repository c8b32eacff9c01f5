"""Reading: the images of a plan in both of its clusters, at one moment."""

from __future__ import annotations

import time
from collections import Counter
from collections.abc import Iterator, Mapping, Sequence
from dataclasses import dataclass, field, replace
from functools import cached_property
from typing import TypeVar

import msgspec

from calamari_agent.protocol.rbd import TEMPORARY
from calamari_agent.protocol.rbd_copy_content import NOT_KNOWN

from ..cluster.owners import owner_label
from ..cluster.view import ClusterView
from ..errors import Invalid
from ..storage.rbd import mirror_copies
from ..storage.rbd.mirror_copies import Copy, Listed
from ..storage.rbd.mirror_pairs import Pair, has_own_writes, is_demoted
from ..storage.rbd.mirror_sites import Site, read_together
from ..storage.rbd.owners import owner_of, replicating_platform
from ..storage.rbd.reports import Image
from .plan import RecoveryPlan, Verified

T = TypeVar("T", bound=Listed)


@dataclass(frozen=True)
class PlanImage:
    """An image as one object in both clusters."""

    spec: str
    global_id: str
    """Empty if it is not mirrored."""
    copies: Mapping[str, Copy] = field(default_factory=dict)
    """By fsid."""
    left_out: str = ""
    """Why the plan leaves it alone."""

    @property
    def image_ids(self) -> list[str]:
        return sorted(copy.id for copy in self.copies.values())

    def was_flattened_after(self, moment: float) -> bool:
        """Return whether a side may have lost its parent since, which outdates a comparison."""
        flattenings = (copy.flattening for copy in self.copies.values())
        return any(found and found.seen_at > moment for found in flattenings)


@dataclass(frozen=True)
class Reading:
    plan: RecoveryPlan
    sites: Mapping[str, Site]
    """By fsid. One that has not answered has its last known images."""
    at: float

    @classmethod
    def of(
        cls, plan: RecoveryPlan, timeouts: Mapping[ClusterView, float], is_urgent: bool = False
    ) -> Reading:
        """Read both clusters at once, each for at most its seconds. A failover's reading is urgent."""
        began = time.time()
        sites = read_together(timeouts, plan.pools, with_others=True, is_urgent=is_urgent)
        if is_urgent or any(site.error for site in sites):
            sites = [site.examined() for site in sites]
        return cls(plan, {site.fsid: site for site in sites}, began)

    def with_last_known(self, fsid: str) -> Reading:
        """Return the reading in which this cluster's unread images are as they were last seen.

        A copy may have been interrupted since, so each counts with the larger of its two losses.
        """
        site = self.sites[fsid]
        unread = ("",) if site.error else tuple(site.survey.unread)
        if not unread:
            return self
        known = mirror_copies.known(site.view).values()
        images = {
            copy.key: _not_examined(copy)
            for copy in known
            if copy.pool in site.pools and copy.key.startswith(unread)
        }
        if not site.error:
            images |= {copy.key: copy for copy in site.survey.images}
        survey = msgspec.structs.replace(site.survey, images=[*images.values()])
        return replace(self, sites={**self.sites, fsid: replace(site, survey=survey)})

    def other(self, site: Site) -> Site:
        return self.sites[self.plan.other(site.fsid)]

    @cached_property
    def mirrored(self) -> dict[str, PlanImage]:
        """Return the mirrored images by their global ids."""
        found: dict[str, PlanImage] = {}
        for site in self.sites.values():
            for copy in self._in_plan(site, site.survey.images):
                global_id = copy.global_id
                if global_id in found and not copy.primary:  # a rename reaches the copy later
                    continue
                sites = self.sites.items()
                copies = {
                    fsid: at.copies[global_id] for fsid, at in sites if global_id in at.copies
                }
                spec = site.spec_of(copy)
                left_out = self._why_excluded(spec) or _why_left_to_owner(copy)
                found[global_id] = PlanImage(spec, global_id, copies, left_out)
        return found

    def owner_of(self, spec: str) -> str | None:
        """Return the label of an image's owner. Only the primary's cluster may have its record."""
        labels = [owner_label(site.view, "rbd_image", spec) or "" for site in self.sites.values()]
        return max(labels, key=lambda label: ("/" in label, label)) or None

    def not_mirrored(self, site: Site) -> list[Listed]:
        """Return the images of a cluster that should have a copy, and are not mirrored."""
        others = self._in_plan(site, site.survey.others)
        return [image for image in others if self._needs_copy(site, image)]

    def overlooked_namespaces(self) -> list[str]:
        """Return the namespaces with unmirrored images in pools of which the plan has the default one."""
        places = {(place.pool, place.namespace) for place in self.plan.places}
        found = {
            (site.pools[image.pool], image.namespace)
            for site in self.sites.values()
            for image in site.survey.others
            if image.namespace and self._needs_copy(site, image)
        }
        return sorted(f"{pool}/{name}" for pool, name in found - places if (pool, "") in places)

    def _needs_copy(self, site: Site, image: Listed) -> bool:
        is_ours = image.is_discarded or image.name.startswith(TEMPORARY)
        return not is_ours and not self._why_excluded(site.spec_of(image))

    def not_mirrored_specs(self, site: Site) -> list[str]:
        if site.error:
            # Its mirroring may have been enabled since, which the other cluster shows
            copied = {image.spec for image in self.mirrored.values()}
            stored = self.plan.not_mirrored.get(site.fsid, [])
            return [spec for spec in stored if spec not in copied]
        return sorted(map(site.spec_of, self.not_mirrored(site)))

    @cached_property
    def images(self) -> list[PlanImage]:
        """Return all images, including those that are not mirrored, by their ids."""
        specs = {spec for site in self.sites.values() for spec in self.not_mirrored_specs(site)}
        found = [*self.mirrored.values(), *(PlanImage(spec, "") for spec in specs)]
        return sorted(found, key=lambda image: image.spec)

    def select(self, specs: Sequence[str]) -> list[PlanImage]:
        """Return the named images, or all if none is named. Raises Invalid."""
        if missing := sorted({*specs} - {image.spec for image in self.images}):
            raise Invalid(f"The plan {self.plan.name} has no image {missing[0]}", field="images")
        wanted = set(specs)
        return [image for image in self.images if not wanted or image.spec in wanted]

    def pair_in(self, fsid: str, image: PlanImage) -> Pair | None:
        """Return the image as this cluster sees it; None if it has no copy."""
        site = self.sites[fsid]
        return site.pair(image.copies[fsid], self.other(site)) if fsid in image.copies else None

    def leading(self, image: PlanImage) -> str:
        """Return the fsid of the cluster whose side of a mirrored image has the newest writes."""
        own = [fsid for fsid, copy in image.copies.items() if has_own_writes(copy)]
        if len(own) == 2:
            pair = self.pair_in(own[0], image)
            assert pair
            assert pair.other
            is_first = pair.is_promoted_last
            if pair.own.primary != pair.other.primary:
                is_first = pair.own.primary
            return own[0] if is_first else own[1]
        return own[0] if own else self.plan.other(next(iter(image.copies)))

    @cached_property
    def active(self) -> str:
        """Return the fsid of the cluster that leads for most images."""
        counts = Counter(self.leading(image) for image in self.mirrored.values())
        former = self.plan.active
        other = self.plan.other(former)
        return other if counts[other] > counts[former] else former

    @cached_property
    def outdated(self) -> str:
        """Return the fsid of the cluster whose images a failover has left behind; empty if none."""
        for image in self.mirrored.values():
            fsid = self.plan.other(self.leading(image))
            pair = self.pair_in(fsid, image)
            if pair and not image.left_out and (pair.own.primary or pair.is_superseded):
                return fsid
        return ""

    def verified(self, image: PlanImage) -> Verified | None:
        found = self.plan.verified.get(image.global_id)
        # A cluster that was removed has no known images
        if found is None or not {*image.image_ids} <= {*found.image_ids}:
            return None
        return None if image.was_flattened_after(found.at) else found

    def _in_plan(self, site: Site, images: Sequence[T]) -> Iterator[T]:
        places = {(place.pool, place.namespace) for place in self.plan.places}
        return (image for image in images if (site.pools[image.pool], image.namespace) in places)

    def _why_excluded(self, spec: str) -> str:
        return "The plan excludes it" if self.plan.excludes(spec) else ""


def _not_examined(copy: Copy) -> Copy:
    if copy.mode != "snapshot" or has_own_writes(copy) or is_demoted(copy):
        return copy
    return msgspec.structs.replace(copy, last_complete_in=NOT_KNOWN)


def _why_left_to_owner(copy: Copy) -> str:
    """Return which platform has enabled the mirroring. It would undo a promotion that it did not make."""
    owner = owner_of(Image(copy.pool, copy.namespace, copy.id, copy.name))
    platform = None if copy.enabled_by_calamari else replicating_platform(owner)
    return f"{platform} replicates it itself" if platform else ""

"""How far a pool of a plan is prepared in each cluster. The set-up and the checks share this."""

from __future__ import annotations

import shlex
from dataclasses import dataclass
from functools import cached_property

import msgspec

from calamari_agent.protocol import rbd_peering
from calamari_api.verdict import Verdict

from ..cluster import agent_commands
from ..cluster.command_output import typed
from ..errors import CalamariError
from ..storage.rbd.mirror_copies import Peer, Peering
from ..storage.rbd.mirror_sites import Site
from ..storage.rbd.specs import Spec
from .reading import Reading

SITE_NAME_MAX_AGE_SECONDS = 120.0
DISABLED = "disabled"


class Identity(msgspec.Struct, frozen=True):
    """What another cluster needs to know of this one, to peer with it."""

    name: str
    """Ceph's site name, which is the fsid unless somebody has set it."""
    has_user: bool
    """Whether the cephx user for peers exists."""
    public_key: str
    """Of the minion that has answered."""


def read_identity(site: Site) -> Identity:
    """Raises MissingCap, and as `view.ask`."""
    return typed(agent_commands.ask(site.view, rbd_peering.SITE), Identity)


def in_cluster(site: Site, command: str) -> str:
    return f"{command}  # in {site.name}"


@dataclass(frozen=True)
class Half:
    """One pool in one cluster."""

    reading: Reading
    site: Site
    pool: str

    @cached_property
    def other(self) -> Half:
        return Half(self.reading, self.reading.other(self.site), self.pool)

    @property
    def pool_id(self) -> int:
        return next(number for number, name in self.site.pools.items() if name == self.pool)

    @property
    def peering(self) -> Peering:
        return self.site.peering(self.pool) or Peering()

    @property
    def namespaces(self) -> list[str]:
        return [place.namespace for place in self.reading.plan.places if place.pool == self.pool]

    def spec(self, namespace: str) -> str:
        return str(Spec(self.pool, namespace))

    @property
    def is_missing(self) -> bool:
        return not self.site.error and self.pool not in self.site.pools.values()

    @property
    def creation(self) -> str:
        """Return the command line that creates the pool."""
        name = shlex.quote(self.pool)
        return f"ceph osd pool create {name} && rbd pool init {name}"

    @property
    def why_unread(self) -> str:
        """Return why its namespaces and peers are not known; empty if they are."""
        if self.site.error:
            return self.site.why_unread
        if self.is_missing:
            return f"{self.site.name} has no pool {self.pool}"
        places = {f"{self.pool_id}/{namespace}/" for namespace in ("", *self.namespaces)}
        if self.site.peering(self.pool) is None or places & {*self.site.survey.unread}:
            return (
                f"The pool {self.pool} of {self.site.name} cannot be read: its PGs must be "
                "active, and Calamari's key needs the profile `storage`"
            )
        return ""

    @property
    def missing_namespaces(self) -> list[str]:
        return [name for name in self.namespaces if name not in self.peering.modes]

    @property
    def disabled_namespaces(self) -> list[str]:
        """Return those without mirroring. Ceph needs it in the default namespace first."""
        names = sorted({"", *self.namespaces})
        return [name for name in names if self.peering.modes.get(name, DISABLED) == DISABLED]

    def interval(self, namespace: str) -> int | None:
        """Return the seconds of the mirror snapshot schedule that applies to a whole namespace."""
        return (self.peering.intervals or {}).get(namespace)

    @property
    def unscheduled_namespaces(self) -> list[str]:
        """Return those that mirror single images. The mode `pool` uses journals instead."""
        modes = self.peering.modes
        by_snapshots = [
            name for name in self.namespaces if modes.get(name, DISABLED) in ("image", DISABLED)
        ]
        return [name for name in by_snapshots if not self.interval(name)]

    @cached_property
    def strangers(self) -> list[Peer]:
        """Return its peers that are not the plan's other cluster. Raises as `read_identity`."""
        return [peer for peer in self.peering.peers if not self._is_other(peer)]

    @property
    def why_taken(self) -> str:
        """Return with which other site it is peered; empty if none. Raises as `read_identity`."""
        if not self.strangers:
            return ""
        return (
            f"The pool {self.pool} of {self.site.name} is peered with the site "
            f"{self.strangers[0].name}, which is not the pool of {self.other.site.name}"
        )

    @property
    def can_receive(self) -> bool:
        """Return whether its rbd-mirror has a peer to copy from."""
        return any(peer.sends for peer in self.peering.peers)

    @property
    def is_two_way(self) -> bool:
        return any(peer.sends and peer.receives for peer in self.peering.peers)

    @property
    def peering_verdict(self) -> Verdict:
        """Judge whether this cluster can get the other one's images, and offer its own."""
        here, there = self.site.name, self.other.site.name
        if why := self.why_unread or self.other.why_unread:
            return Verdict.unknown(why)
        try:
            if self.why_taken:
                return Verdict.error(self.why_taken)
        except CalamariError as error:
            return Verdict.unknown(f"The site name of {there} cannot be read: {error.detail}")
        if self.disabled_namespaces:
            spec = self.spec(self.disabled_namespaces[0])
            return Verdict.warning(f"Mirroring is disabled for {spec} in {here}")
        if not self.can_receive:
            return Verdict.warning(f"The pool {self.pool} is not peered from {there} to {here}")
        if not self.is_two_way:
            return Verdict.warning(f"The pool {self.pool} is not peered from {here} to {there}")
        if not any(peer.mirror_uuid for peer in self.peering.peers):
            return Verdict.unknown(
                f"No rbd-mirror of {there} has connected to the pool {self.pool} of {here} yet"
            )
        return Verdict.ok()

    def _is_other(self, peer: Peer) -> bool:
        site = self.other.site
        if peer.mirror_uuid:
            return peer.mirror_uuid == self.other.peering.mirror_uuid
        if peer.name == site.fsid:
            return True
        cache = site.view.cache("rbd site name")
        name: str = cache.get(
            None, lambda: read_identity(site).name, SITE_NAME_MAX_AGE_SECONDS
        ).value
        return peer.name == name


def halves_of(reading: Reading) -> list[Half]:
    """Return each pool of the plan in each of its clusters."""
    sites = reading.sites.values()
    return [Half(reading, site, pool) for pool in reading.plan.pools for site in sites]

"""The admission check: whether daemons may be interrupted without an outage.

Every disruptive step passes it, from every entry point and from the reconciler, while the
cluster's `Reconciler.passing` is held. It is a pure function of a snapshot, and counts on a daemon
only if all of these hold:

- its host does not report it as stopped, and is neither in maintenance nor reserved;
- no admitted request interrupts it (`disruptions`);
- its host has not just lost a monitor for an unknown reason;
- the live maps show it, and for an OSD the PG's statistics do too (`pg_availability`).

Every rule is applied, so that a caller who accepts one risk is still refused for the others.
"""

from __future__ import annotations

from collections import Counter
from collections.abc import Collection, Iterable, Iterator
from dataclasses import replace
from functools import cached_property

from calamari_api import risks
from calamari_api.risks import NOTHING_ACCEPTED, Override

from ..availability import live_state
from ..availability.live_state import LiveState, Pg, osd_ids
from ..availability.pg_availability import PgAvailability
from ..availability.worst_case import WorstCase, layouts_of
from ..cluster.osd_map import OsdMap
from ..errors import listed
from ..requests.plan import Plan
from ..unclean.shortage import Places, Shortage
from ..unclean.unmet_rule import cause_of
from ..work.pg_waits import Prospect, prospect_of, reasons_of_pgs
from .disruptions import ACCEPTED, BACK_AFTER, CHECKED, NEVER, interrupted_by, is_rolling
from .refusal import Objection, Refusal, needs_live_state
from .reports import ACTIVE
from .snapshot import ClusterSnapshot

GATEWAYS = ("rgw", "nfs", "iscsi")
RECOVERY = "peering, recovery and new PG statistics"
LISTED = 5
"""The most names in a message."""
UNTIL_MARKED_DOWN = 45
"""Seconds after an election for which the maps may still show the other daemons of a dead host."""


class Admission:
    """Judges one snapshot. What it has admitted counts against what it is asked next."""

    def __init__(self, snapshot: ClusterSnapshot) -> None:
        self._snapshot = snapshot
        self._osd_map = snapshot.osd_map or OsdMap(0)
        self._daemons = {daemon.name: (host, daemon) for host, daemon in snapshot.all_daemons()}
        self._absent = snapshot.claims.absent_daemons(snapshot.osd_map)
        self._admitted: set[str] = set()
        self._availability: PgAvailability | None = None

    def to_query(self, names: Iterable[str]) -> list[str]:
        """Those of these daemons for which `refusal` needs the snapshot's `live`."""
        return [name for name in self._running(names) if _type(name) in live_state.TYPES]

    def admit(self, plan: Plan, override: Override = NOTHING_ACCEPTED) -> Refusal | None:
        """If admitted, the plan has what later checks need, and has to be submitted."""
        name = interrupted_by(plan)
        if name is None:
            return None
        if refusal := self.refusal_of(plan, override):
            return refusal
        is_checked = needs_live_state(override)
        plan.note = {**plan.note, BACK_AFTER: self._back_after(name), CHECKED: is_checked}
        if override.accepted:
            plan.note[ACCEPTED] = list(override.accepted)
        self._admitted.add(name)
        return None

    def refusal_of(self, plan: Plan, override: Override) -> Refusal | None:
        """A rolling step can accept only that its daemon has no standby. It waits for all else."""
        removing = plan.commands[0][0] == "ceph_daemon.remove"
        found = self.objections([interrupted_by(plan) or ""], removing)
        if is_rolling(plan):
            return Refusal.of(
                it for it in found if not (it.unavoidable and it.is_lifted_by(override))
            )
        return Refusal.of(found, override)

    def refusal(
        self, names: Iterable[str], removing: bool = False, override: Override = NOTHING_ACCEPTED
    ) -> Refusal | None:
        """Those of `objections` that the caller has not accepted."""
        return Refusal.of(self.objections(names, removing), override)

    def objections(self, names: Iterable[str], removing: bool = False) -> list[Objection]:
        """Why these daemons may not stop together. `removing`: monitors leave the monmap first."""
        running = self._running(names)
        by_type = {
            kind: {name for name in running if _type(name) == kind}
            for kind in (*live_state.TYPES, *GATEWAYS)
        }
        found = list(self._gateways({name for kind in GATEWAYS for name in by_type[kind]}))
        found += self._flags(by_type["osd"])
        if by_type["osd"] and (why := self._snapshot.why_unusable):
            what = f"It is not known if {_listed(sorted(by_type['osd']))} can stop. {why}"
            found.append(Objection(risks.CANNOT_CHECK, what, ["maps"], known=False))
        queried, live = self.to_query(running), self._snapshot.live
        if not queried:
            return found
        if live and live.osds.issuperset(osd_ids(queried)):
            of_pgs = self._pgs(live, by_type["osd"])
            of_rules = (
                self._monitors(live, by_type["mon"], removing),
                self._pg_statistics(live, by_type["osd"]),
                *of_pgs,
                None if of_pgs else self._remapped_pgs(by_type["osd"]),
                self._managers(live, by_type["mgr"]),
                self._ranks(live, by_type["mds"]),
            )
            found += filter(None, of_rules)
            if not self._snapshot.live_error:
                return found
        why = self._snapshot.live_error or live_state.PENDING
        what = f"It is not known if {_listed(queried)} can stop: {why}"
        # Accepting that some PGs are unknown must not accept that nothing was checked
        about = [f"answer about {name}" for name in queried]
        # The reconciler does not ask a cluster that is out of contact
        pending = why == live_state.PENDING and self._snapshot.current
        return [*found, Objection(risks.CANNOT_CHECK, what, about, known=False, pending=pending)]

    def returning_osds(self) -> list[str]:
        """The OSDs that were restarted a moment ago and are not up again yet."""
        running = self._running(self._snapshot.disrupted)
        return [name for name in running if _type(name) == "osd" and self._why_absent(name)]

    # Which daemons count

    def _running(self, names: Iterable[str]) -> list[str]:
        return [it for it in names if it in self._daemons and self._daemons[it][1].state in ACTIVE]

    def _why_absent(self, name: str) -> str:
        """Why Calamari does not count on a daemon that a map shows; empty if it does."""
        host, daemon = self._daemons.get(name, (None, None))
        if host and host.desired.maintenance:
            return f"{host.name} is in maintenance"
        if host and host.name in self._snapshot.reserved_hosts:
            return f"{host.name} is reserved"
        if home := self._absent.get(name):
            is_reserved = self._snapshot.claims.reservation_of(home)
            return f"{home} is reserved" if is_reserved else f"{home} is in maintenance"
        if daemon and daemon.state != "running":
            return "failed" if daemon.state == "error" else daemon.state
        if name in self._admitted or self._epoch(name) <= self._snapshot.disrupted.get(name, -1):
            return "being stopped or restarted"
        if host and host.name in self._hosts_that_may_be_dead and _type(name) != "mon":
            return f"{host.name} may be down: its monitor has just left the quorum"
        return ""

    @cached_property
    def _hosts_that_may_be_dead(self) -> set[str]:
        """The hosts whose monitor is missing after a recent election, and is not known to have
        stopped. Monitors notice a dead host sooner than OSDs do, and sooner than Calamari."""
        live = self._snapshot.live
        if not live or live.quorum_age is None or live.quorum_age > UNTIL_MARKED_DOWN:
            return set()
        missing = {f"mon.{each}" for each in live.mons if each not in live.quorum}
        unexplained = (missing & self._daemons.keys()) - self._snapshot.disrupted.keys()
        homes = (self._daemons[name] for name in unexplained)
        return {host.name for host, daemon in homes if daemon.state == "running"}

    def _epoch(self, name: str) -> int:
        """The epoch of the map in which the daemon last joined; 0 if there is none."""
        live = self._snapshot.live
        if live and _type(name) == "osd":
            return live.up_from.get(osd_ids([name])[0], 0)
        if not live or name.removeprefix("mon.") not in live.quorum:
            return 0
        started = self._daemons[name][1].since if name in self._daemons else None
        return live.election_epoch if live.quorum_since >= (started or 0) else 0

    def _back_after(self, name: str) -> int | None:
        if _type(name) not in ("mon", "osd"):
            return None
        if self._running([name]):
            # One that is still coming up could be taken for being back
            epoch = self._epoch(name)
            return epoch if epoch > self._snapshot.disrupted.get(name, 0) else NEVER
        is_starting = any(name in key.split() for key in self._snapshot.in_progress)
        return NEVER if is_starting else None

    def _present(self, kind: str, ids: Iterable[str]) -> set[str]:
        return {name for each in ids if not self._why_absent(name := f"{kind}.{each}")}

    def _of_type(self, kind: str) -> set[str]:
        return {name for name in self._daemons if _type(name) == kind}

    def _short_of(
        self, code: str, what: str, about: Collection[str], missing: Collection[str], otherwise: str
    ) -> Objection:
        reasons = [f"{name} ({self._why_absent(name) or otherwise})" for name in sorted(missing)]
        return Objection(code, what, {*about, *missing}, _listed(reasons), unavoidable=not missing)

    # The rules

    def _monitors(self, live: LiveState, names: set[str], removing: bool) -> Objection | None:
        members = {f"mon.{each}" for each in live.mons}
        if not names & members:
            return None
        # One that is being deployed enlarges the monmap before it can vote
        joining = self._snapshot.has_step("mon on ") or any(
            name not in members for name in self._running(self._of_type("mon"))
        )
        size = len(members - names if removing else members) + joining
        left = self._present("mon", live.quorum) - names
        if len(left) * 2 > size:
            return None
        what = f"Without {_listed(names)} the monitors would lose quorum"
        if joining:
            return Objection(risks.NO_QUORUM, what, {*names, *(members - left)}, "the new monitor")
        return self._short_of(
            risks.NO_QUORUM, what, names, members - left - names, "not in the quorum"
        )

    def _managers(self, live: LiveState, names: set[str]) -> Objection | None:
        serving = names & {f"mgr.{each}" for each in live.mgrs}
        if not serving or self._present("mgr", live.mgrs) - names:
            return None
        what = f"Without {_listed(names)} there would be no manager, and no PG statistics"
        missing = self._of_type("mgr") - names
        return self._short_of(risks.NO_MANAGER, what, names, missing, "not in the mgr map")

    def _ranks(self, live: LiveState, names: set[str]) -> Objection | None:
        names = {name for name in names if not self._is_being_deleted(name)}
        in_map = [*live.mds_standbys, *(each for _, ids in live.mds_ranks for each in ids)]
        left = self._present("mds", in_map) - names

        standbys = {f"mds.{each}" for each in live.mds_standbys}

        def vacant(daemons: set[str]) -> list[str]:
            return [fs for fs, ids in live.mds_ranks if not daemons & {f"mds.{it}" for it in ids}]

        def unserved(daemons: set[str]) -> int:
            return max(0, len(vacant(daemons)) - len(daemons & standbys))

        if unserved(left) <= unserved(left | names):
            return None
        systems = _listed(set(vacant(left)))
        what = f"Without {_listed(names)} no MDS could take over, and CephFS {systems} would stop"
        missing = self._of_type("mds") - left - names
        return self._short_of(risks.NO_MDS, what, names, missing, "not in the FSMap")

    def _gateways(self, names: set[str]) -> Iterator[Objection]:
        """One for each service."""
        unserved: set[str] = set()
        for name in sorted(names):
            daemon = self._daemons[name][1]
            if daemon.state != "running" or self._is_being_deleted(name):
                continue
            peers = {
                peer.name: host.online
                for host, peer in self._snapshot.daemons(daemon.service)
                if peer.type == daemon.type and peer.name not in names
            }
            service = self._service(name)
            is_served = any(online and not self._why_absent(peer) for peer, online in peers.items())
            if not is_served and service not in unserved:
                unserved.add(service)
                what = f"Without {name} no daemon would serve {service}"
                about = {service, *(other for other in names if self._service(other) == service)}
                yield self._short_of(
                    risks.NO_GATEWAY, what, about, peers, "its host does not report"
                )

    def _service(self, name: str) -> str:
        daemon = self._daemons[name][1]
        return daemon.service or daemon.type

    def _is_being_deleted(self, name: str) -> bool:
        """Whether the operator has asked to delete the daemon's whole service."""
        applied = self._snapshot.service(self._daemons[name][1].service or "")
        return applied is not None and applied.service.deleting

    def _flags(self, names: set[str]) -> list[Objection]:
        osd_map = self._snapshot.osd_map
        osds = [osd for osd in osd_ids(names) if osd_map and "nodown" in osd_map.flags_of_osd(osd)]
        kept_up = [f"osd.{osd}" for osd in osds]
        what = f"With the flag nodown, clients would wait for {_listed(kept_up)}: unset it first"
        return [Objection(risks.NODOWN, what, kept_up)] if kept_up else []

    def _pg_statistics(self, live: LiveState, names: set[str]) -> Objection | None:
        if names and self._snapshot.resizing:
            what = f"A request is changing the pool {_listed(self._snapshot.resizing)}"
            return Objection(risks.CANNOT_CHECK, what, names, "its end")
        if not (names and live.unknown_pgs):
            return None
        what = f"The state of {live.unknown_pgs} PGs is not known"
        awaited = "their statistics to reach the manager"
        prospect = self._prospect(pg for pg in live.pgs if not (pg.active or pg.complete))
        return Objection(risks.CANNOT_CHECK, what, names, awaited, prospect=prospect)

    def _prospect(self, pgs: Iterable[Pg]) -> Prospect:
        snapshot = self._snapshot
        awaited = reasons_of_pgs(snapshot.reasons, (pg.id for pg in pgs))
        restarting = set(osd_ids([*snapshot.disrupted, *self._admitted]))
        return prospect_of(awaited, self._osd_map, snapshot.claims, restarting)

    @cached_property
    def _places(self) -> Places:
        return Places(self._osd_map)

    def _absent_osds(self) -> set[int]:
        known = {*self._of_type("osd"), *self._snapshot.disrupted, *self._absent}
        return set(osd_ids(filter(self._why_absent, known)))

    def _remapped_pgs(self, names: set[str]) -> Objection | None:
        """Object if PGs may have just moved to these OSDs, in a pool that cannot spare them."""
        osd_map = self._snapshot.osd_map
        if not (names and osd_map and self._snapshot.remapped):
            return None
        worst = WorstCase(osd_map, self._absent_osds().union(osd_ids(names)))
        pools = [
            f"pool {name}"
            for name, layout in layouts_of(osd_map).items()
            if name in self._snapshot.remapped and worst.could_stop(layout)
        ]
        if not pools:
            return None
        what = f"PGs of {_listed(pools)} may have just moved to {_listed(names)}, and could stop"
        about = {*names, *pools}
        return Objection(risks.PGS_INACTIVE, what, about, "new PG statistics", is_brief=True)

    def _pgs(self, live: LiveState, names: set[str]) -> list[Objection]:
        """Return one objection for the pools that CRUSH cannot fill, and one for the others."""
        if not names:
            return []
        if self._availability is None:
            self._availability = PgAvailability(live, self._snapshot.osd_map, self._absent_osds())
        availability, osds = self._availability, set(osd_ids(names))
        availability.absent.update(osd_ids(self._admitted))
        inactive = availability.inactive_without(osds)
        shortages = {
            pg.pool: shortage
            for pg in inactive
            if (shortage := self._shortage_of(pg)) and availability.has_all_it_can_get(pg, shortage)
        }
        found = []
        if short := [pg for pg in inactive if pg.pool in shortages]:
            what, about = _outage(live, names, short)
            about.update(f"osd.{osd}" for osd in availability.missing_osds(short))
            prospect = Prospect(cause_of(self._places, shortages[short[0].pool]))
            found.append(Objection(risks.PGS_INACTIVE, what, about, prospect=prospect))
        if others := [pg for pg in inactive if pg.pool not in shortages]:
            objection = self._too_few_replicas(live, availability, names, others)
            prospect = self._prospect(others)
            found.append(
                objection if objection.is_lasting else replace(objection, prospect=prospect)
            )
        return found

    def _shortage_of(self, pg: Pg) -> Shortage | None:
        pool = self._osd_map.pool_by_id.get(pg.pool)
        return self._places.shortage_of(pool) if pool else None

    def _too_few_replicas(
        self, live: LiveState, availability: PgAvailability, names: set[str], inactive: list[Pg]
    ) -> Objection:
        osds = set(osd_ids(names))
        what, about = _outage(live, names, inactive)
        is_brief = all(availability.is_only_peering(pg, osds) for pg in inactive)
        if is_brief:
            return Objection(risks.PGS_INACTIVE, what, about, RECOVERY, is_brief=True)
        if all(availability.fails_only_at_target(pg, osds) for pg in inactive):
            what += ", once their backfill has ended"
        if missing := [f"osd.{osd}" for osd in availability.missing_osds(inactive) - osds]:
            return self._short_of(risks.PGS_INACTIVE, what, about, missing, "down")
        if all(map(availability.is_whole, inactive)):
            is_stretched = any(live.pools[pg.pool].buckets for pg in inactive)
            lack = "lack a site, or be below min_size" if is_stretched else "be below min_size"
            what += f". They would {lack}, although no OSD is missing"
            return Objection(risks.PGS_INACTIVE, what, about)
        return Objection(risks.PGS_INACTIVE, what, about, RECOVERY)


def _outage(live: LiveState, names: set[str], inactive: list[Pg]) -> tuple[str, set[str]]:
    """Return the `what` and the `about` of an objection."""
    counts = Counter(live.pools[pg.pool].name for pg in inactive)
    pools = _listed([f"{name} ({count})" for name, count in counts.items()])
    what = f"Without {_listed(names)}, I/O could stop on {len(inactive)} PGs: {pools}"
    return what, {*names, *(f"pool {name}" for name in counts)}


def _type(name: str) -> str:
    return name.partition(".")[0]


def _listed(names: Collection[str]) -> str:
    return listed(sorted(names), LISTED)

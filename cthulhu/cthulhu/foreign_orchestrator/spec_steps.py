"""The steps that change cephadm's desired state: its service specs, and its hosts with their labels.

cephadm then deploys and removes daemons by itself, so all of that is checked beforehand.
"""

from __future__ import annotations

from collections.abc import Sequence
from typing import Any

from msgspec.structs import replace

from calamari_agent.protocol.checks import MAPPED_DAEMONS
from calamari_agent.protocol.orchestrator import service_name
from calamari_api.risks import DATA_LOST, NO_MIRRORING

from ..cluster.monitor import ClusterMonitor
from ..errors import Conflict, NotFound
from ..orchestrator.refusal import Objection
from ..orchestrator.snapshot import NO_SCHEDULE
from ..requests.kind import Done, Failed, Verdict
from . import cephadm_checks, effects, inventory
from .effects import Effect
from .inventory import Inventory
from .osd_progress import below_host, names_of
from .state import NEW_LABEL, PAUSED, Host, State, named, short
from .steps import Observation, Step, has_monitor
from .surplus import Surplus, possible_removals

UNTIL_ACTIVATED = (NEW_LABEL, NO_SCHEDULE)
INDISPENSABLE = ("mon", "mgr")
PLACEMENTS = "placements"
"""In the progress of a request: those of its services, when its change was first seen."""


class DesiredChange(Step, kw_only=True):
    """`interrupts` are the daemons that go, and those among which cephadm chooses."""

    expected: dict[str, int] = {}
    """For each service, the least number of new daemons."""
    scanned: list[str] = []
    surpluses: dict[str, Surplus] = {}
    """By service."""
    readdressed: list[str] = []
    """The services of `Effect.changes_addresses`."""

    @property
    def certain_removals(self) -> list[str]:
        candidates = {name for surplus in self.surpluses.values() for name in surplus.candidates}
        return [name for name in self.interrupts if name not in candidates]

    @property
    def removes(self) -> bool:
        return True

    @property
    def changes_monitors(self) -> bool:
        return self.expected.get("mon", 0) > 0 or has_monitor(self.interrupts)

    def effects(self, monitor: ClusterMonitor, state: State, disks: Inventory) -> list[Effect]:
        raise NotImplementedError

    def is_stored(self, observed: Observation) -> bool:
        raise NotImplementedError

    def expect(self, found: Sequence[Effect]) -> None:
        self.interrupts = [daemon.name for effect in found for daemon in effect.removes]
        self.expected = {effect.service: effect.least_added for effect in found}
        self.monitor_change = sum(effect.monitor_change for effect in found)
        self.scanned = sorted({host for effect in found for host in effect.scanned})
        self.readdressed = [effect.service for effect in found if effect.changes_addresses]
        self.surpluses = {
            effect.service: effect.surplus for effect in found if effect.surplus.count
        }
        for surplus in self.surpluses.values():
            self.interrupts += surplus.candidates

    def stopping(self) -> Sequence[Sequence[str]]:
        return possible_removals(self.certain_removals, self.surpluses.values())

    def to_scan(self) -> list[str]:
        return self.scanned

    def require(self, monitor: ClusterMonitor, state: State) -> None:
        if state.paused:
            raise Conflict(PAUSED)

    def objections(
        self, monitor: ClusterMonitor, state: State, disks: Inventory
    ) -> list[Objection]:
        found = self.effects(monitor, state, disks)
        going = {daemon.name for effect in found for daemon in effect.removes}
        if others := sorted(going.difference(self.certain_removals)):
            raise Conflict(f"cephadm would now also remove {named(others)}: try again")
        for effect in found:
            if effect.surplus.count and effect.surplus != self.surpluses.get(effect.service):
                raise Conflict(f"The daemons of {effect.service} have changed: try again")
        return [objection for effect in found for objection in effect.objections()]

    def baseline(self, observed: Observation) -> dict[str, Any]:
        state = observed.state
        return {
            "started": {
                each.name: str(each.started) for name in self.expected for each in state.of(name)
            },
            "errors": [each.error for each in state.services if each.name in self.expected],
        }

    def once_stored(self, observed: Observation) -> dict[str, Any]:
        if PLACEMENTS in observed.request.record.progress or not self.is_stored(observed):
            return {}
        return {PLACEMENTS: {name: _placement(observed.state, name) for name in self.expected}}

    def verdict(self, observed: Observation) -> Verdict:
        state, started = observed.state, observed.before["started"]
        placements = observed.request.record.progress.get(PLACEMENTS, {})
        replaced = [name for name in placements if placements[name] != _placement(state, name)]
        if replaced and len(replaced) == len(placements):
            return Done(_replaced(replaced))
        if not self.is_stored(observed):
            if observed.request.results:
                return Failed("cephadm has accepted the command, but does not show the change")
            return observed.waiting("cephadm to store the change")
        left, lacking, errors = [], [], []
        for name, least in self.expected.items():
            if name in replaced:
                continue
            # A daemon that moves to another port may keep its name
            old = {
                each.name for each in state.of(name) if started.get(each.name) == str(each.started)
            }
            new = [each for each in state.of(name) if each.name not in old]
            left += self._awaited_removals(name, old)
            if missing := max(least, len(new)) - sum(map(observed.serves, new)):
                lacking.append(f"{missing} more of {name}")
            error = service.error if (service := state.service_by_name.get(name)) else ""
            if error and (observed.is_overdue or error not in observed.before["errors"]):
                errors.append(error)
            errors += [f"{each.name} has failed" for each in new if state.state_of(each) == "error"]
        if not (left or lacking):
            return Done("; ".join(filter(None, [_replaced(replaced), self._remark()])))
        if not lacking and all(kept := [effects.why_monitor_stays(state, name) for name in left]):
            return Failed(f"The change is stored, but {named(kept)}")
        work = f"start {named(lacking)}" if lacking else f"remove {named(left)}"
        if errors:
            return Failed(f"cephadm has stored the change, but could not {work}: {named(errors)}")
        if observed.is_overdue and not left:
            return Done(f"the change is stored, but cephadm has yet to {work}")
        return observed.waiting(f"cephadm to {work}")

    def _awaited_removals(self, service: str, old_daemons: set[str]) -> list[str]:
        """Describe what cephadm has yet to remove of a service."""
        awaited = sorted(old_daemons.intersection(self.certain_removals))
        surplus = self.surpluses.get(service, Surplus())
        if count := surplus.count_left(old_daemons):
            awaited.append(f"{count} of {service}")
        return awaited

    def _remark(self) -> str:
        if not self.readdressed:
            return ""
        return f"cephadm may still replace or remove the daemons of {named(self.readdressed)}"


class ApplySpecs(DesiredChange, tag="apply", kw_only=True):
    specs: list[dict[str, Any]]
    stored_at: list[str]
    """Of the spec that each one replaces. cephadm renews the time whenever a spec is applied."""

    def effects(self, monitor: ClusterMonitor, state: State, disks: Inventory) -> list[Effect]:
        return effects.of_specs(monitor.view, state, disks, self.specs)

    def require(self, monitor: ClusterMonitor, state: State) -> None:
        super().require(monitor, state)
        if stored_at(state, self.specs) != self.stored_at:
            raise Conflict("Somebody else has applied a spec of this service meanwhile")

    def is_replaced_by(self, other: Step) -> bool:
        return isinstance(other, ApplySpecs) and other.expected.keys() >= self.expected.keys()

    def is_stored(self, observed: Observation) -> bool:
        pairs = zip(stored_at(observed.state, self.specs), self.stored_at, strict=True)
        return all(now not in ("", before) for now, before in pairs)


class ChangeHost(DesiredChange, tag="change_host", kw_only=True):
    added: list[str] = []
    removed: list[str] = []
    """Labels."""
    addr: str = ""

    def effects(self, monitor: ClusterMonitor, state: State, disks: Inventory) -> list[Effect]:
        host = state.host(self.host)
        labels = sorted({*host.labels, *self.added}.difference(self.removed))
        return effects.of_hosts(state, disks, [replace(host, labels=labels)])

    def objections(
        self, monitor: ClusterMonitor, state: State, disks: Inventory
    ) -> list[Objection]:
        found = super().objections(monitor, state, disks)
        if cephadm_checks.ADMIN_LABEL in self.removed:
            found += cephadm_checks.of_last_admin(state, self.host)
        return found

    def is_stored(self, observed: Observation) -> bool:
        host = observed.state.host_by_name.get(self.host)
        if host is None or self.addr not in ("", host.addr):
            return False
        return {*self.added} <= {*host.labels} and {*self.removed}.isdisjoint(host.labels)


class AddHost(DesiredChange, tag="add_host", kw_only=True):
    """Its disks are not known until cephadm has it, so it may come with `UNTIL_ACTIVATED`."""

    labels: list[str]

    def effects(self, monitor: ClusterMonitor, state: State, disks: Inventory) -> list[Effect]:
        return effects.of_hosts(state, disks, [Host(self.host, labels=self.labels)])

    def require(self, monitor: ClusterMonitor, state: State) -> None:
        super().require(monitor, state)
        if existing := state.host_in_any_case(self.host):
            raise Conflict(f"cephadm already has the host {existing.name}", field="name")
        if daemons := _unlisted_daemons(monitor, self.host):
            raise Conflict(
                f"{self.host} already runs {named(daemons)}, which cephadm would remove unless a"
                " placement fits. Check the placements, and use `ceph orch host add`"
            )

    def is_stored(self, observed: Observation) -> bool:
        return observed.state.host_in_any_case(self.host) is not None

    def verdict(self, observed: Observation) -> Verdict:
        host = observed.state.host_in_any_case(self.host)
        if NEW_LABEL not in self.labels or host is None:
            return super().verdict(observed)
        disks = inventory.read(observed.monitor.view, [host.name])
        if not (disks.scanned_at(host.name) or observed.is_overdue):
            return observed.waiting(f"cephadm to list the disks of {host.name}", host.name)
        activation = ChangeHost(host=host.name, removed=list(UNTIL_ACTIVATED))
        found = activation.effects(observed.monitor, observed.state, disks)
        risks = [objection.what for effect in found for objection in effect.objections()]
        return Done("; then ".join(["it gets no daemons until you activate it", *risks]))


class RemoveHost(Step, tag="remove_host"):
    def require(self, monitor: ClusterMonitor, state: State) -> None:
        name = self.host
        if state.host(name).offline:
            raise Conflict(f"cephadm cannot reach {name}, so it is not known what runs there")
        if daemons := [daemon.name for daemon in state.on(name)]:
            raise Conflict(f"{name} still has {named(daemons)}: drain it first")
        if osds := [osd.id for osd in below_host(monitor.view.osd_map, name)]:
            raise Conflict(f"The OSD map still has {names_of(osds)} on {name}")
        if services := [each.name for each in state.services if each.names_host(name)]:
            raise Conflict(f"The placement of {named(services)} names {name}: change it first")

    def objections(
        self, monitor: ClusterMonitor, state: State, disks: Inventory
    ) -> list[Objection]:
        return cephadm_checks.of_last_admin(state, self.host)

    def verdict(self, observed: Observation) -> Verdict:
        if self.host not in observed.state.host_by_name:
            return Done()
        if observed.request.results:
            return Failed(f"cephadm has accepted the command, but still has {self.host}")
        return observed.waiting(f"cephadm to remove {self.host}")


class RemoveService(Step, tag="remove_service", kw_only=True):
    service: str
    serving: list[str] = []
    """Those of `interrupts` that clients could miss."""

    def stopping(self) -> Sequence[Sequence[str]]:
        return [self.serving]

    def to_list(self, state: State) -> set[str]:
        return set()

    def objections(
        self, monitor: ClusterMonitor, state: State, disks: Inventory
    ) -> list[Objection]:
        of_stop = cephadm_checks.of_stop(state, self.interrupts)
        found = [objection for objection in of_stop if objection.code == NO_MIRRORING]
        if self.service.startswith("iscsi."):
            what = f"cephadm would delete the configuration of the targets of {self.service}"
            found.append(Objection(DATA_LOST, what, [self.service]))
        return found

    def require(self, monitor: ClusterMonitor, state: State) -> None:
        service = state.service_by_name.get(self.service)
        if service is None:
            raise NotFound.of("service", self.service)
        if service.type in INDISPENSABLE:
            raise Conflict(f"A cluster needs the service {self.service}: change its placement")
        if not service.is_stored:
            raise Conflict(f"{self.service} has no spec that could be removed")
        if state.paused:
            raise Conflict(PAUSED)

    def baseline(self, observed: Observation) -> dict[str, Any]:
        return {"created": str(observed.state.service_by_name[self.service].created)}

    def verdict(self, observed: Observation) -> Verdict:
        service = observed.state.service_by_name.get(self.service)
        if service and service.is_stored:
            created = str(service.created)
            if created != observed.before.get("created", created):
                return Done(f"{self.service} has been applied again since, so it stays")
        left = [name for name in self.interrupts if name in observed.state.daemon_by_name]
        if left or (service and service.is_stored):
            host = observed.state.daemon(left[0]).host if left else ""
            return observed.waiting(f"cephadm to remove {named(left or [self.service])}", host)
        return Done()


def stored_at(state: State, specs: Sequence[dict[str, Any]]) -> list[str]:
    services = [state.service_by_name.get(service_name(spec)) for spec in specs]
    return [str(each.created) if each and each.is_stored else "" for each in services]


def _placement(state: State, name: str) -> Any:
    """Return where cephadm now wants the daemons of a service; None if it leaves them alone."""
    service = state.service_by_name.get(name)
    return service.spec.get("placement", {}) if service and service.is_managed else None


def _replaced(services: Sequence[str]) -> str:
    if not services:
        return ""
    return (
        f"the spec of {named(services)} has been replaced or removed before all of it took effect"
    )


def _unlisted_daemons(monitor: ClusterMonitor, host: str) -> list[str]:
    """Those that have reported to the monitors from a host that cephadm does not have."""
    (answer,) = monitor.view.asker.ask([(MAPPED_DAEMONS, {})], resume=False)
    return [name for name, there, *_ in answer["daemons"] if short(there) == short(host)]

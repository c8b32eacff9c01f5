"""What cephadm will do after a spec or a label has changed.

Its own dry run is used where that is right. It has none for labels, so the rest follows from the
placements and the inventory.
"""

from __future__ import annotations

import errno
from collections.abc import Iterator, Sequence
from dataclasses import dataclass, field
from typing import Any

import msgspec

from calamari_agent.protocol.connections import has_new_cephx
from calamari_agent.protocol.orchestrator import PREVIEW
from calamari_api.resources.service_plan import PlacedRow, ServicePlanRow, TakenRow
from calamari_api.risks import CANNOT_CHECK, DROPS_SECRET, FORMATS_DISKS, IO_BLOCKED, Risk

from ..cluster.command_output import typed
from ..cluster.view import ClusterView
from ..errors import CommandRefused, Invalid, listed
from ..orchestrator import removal_risks
from ..orchestrator.drives import Device
from ..orchestrator.refusal import Objection
from ..orchestrator.snapshot import NO_SCHEDULE
from ..orchestrator.versions import numbers
from . import osd_services
from .inventory import EMPTY, Inventory
from .state import Daemon, Host, Service, State, named
from .surplus import Surplus

MOST_DISKS_NAMED = 100
ADDRESS_OPTIONS = ("networks", "bind_addrs", "virtual_ip", "virtual_ips_list")
"""cephadm removes a service's daemons from the hosts that have no address to match these."""
DEFAULT_COUNTS = {"ingress": 2, "rgw": 2, "iscsi": 1, "nfs": 1, "nvmeof": 1, "smb": 1}
"""The gateways that cephadm keeps for a spec without a placement."""
LAST_MONITORS = "it does not stop one of the last two monitors"


class _Preview(msgspec.Struct):
    unchanged: bool
    drops: list[str]
    add: list[str] | None = None
    remove: list[str] = []


@dataclass
class Effect:
    """On one service."""

    service: str
    is_unchanged: bool = False
    adds: list[str] = field(default_factory=list)
    """The hosts, as far as they are known."""
    least_added: int = 0
    removes: list[Daemon] = field(default_factory=list)
    surplus: Surplus = field(default_factory=Surplus)
    """The daemons that go besides those of `removes`."""
    changes_addresses: bool = False
    """Any of its daemons may be replaced or removed, and no dry run says which."""
    disks: list[tuple[str, Device]] = field(default_factory=list)
    """Those that may be formatted, each with its host."""
    scanned: list[str] = field(default_factory=list)
    """The hosts on whose list of disks this depends, and which cephadm can scan again."""
    notes: list[str] = field(default_factory=list)
    warnings: list[Objection] = field(default_factory=list)

    def objections(self) -> Iterator[Objection]:
        yield from self.warnings
        if self.disks:
            about = [f"{host}:{disk.identity or disk.path}" for host, disk in self.disks]
            yield Objection(FORMATS_DISKS, self.formatting, about)

    @property
    def formatting(self) -> str:
        names = [
            f"{host}:{disk.path}" + (f" ({disk.device_id})" if disk.device_id else "")
            for host, disk in self.disks
        ]
        return f"{self.service} may format {listed(names, MOST_DISKS_NAMED)}"

    @property
    def changes_monitors(self) -> bool:
        changes = (self.adds, self.least_added, self.removes, self.surplus.count)
        return self.service == "mon" and any(changes)

    @property
    def monitor_change(self) -> int:
        """Return by how many the monitors grow; it is negative if they become fewer."""
        change = self.least_added - len(self.removes) - self.surplus.count
        return change if self.service == "mon" else 0

    def row(self) -> ServicePlanRow:
        warnings = [warning.what for warning in self.warnings]
        return ServicePlanRow(
            self.service,
            [PlacedRow(host, self.service) for host in self.adds],
            [PlacedRow(daemon.host, daemon.name) for daemon in self.removes],
            [TakenRow(host, disk.path, None, None) for host, disk in self.disks],
            [*warnings, *self.notes],
        )


def of_specs(
    view: ClusterView, state: State, disks: Inventory, specs: Sequence[dict[str, Any]]
) -> list[Effect]:
    """Raises Invalid with cephadm's reason, and as `ClusterView.ask`."""
    try:
        (answer,) = view.asker.ask([(PREVIEW, {"specs": list(specs)})], resume=False)
    except CommandRefused as error:
        if error.errno not in (errno.EINVAL, errno.ENOENT):
            raise
        raise Invalid(error.detail, field="spec") from None
    previews = zip(specs, typed(answer, list[_Preview]), strict=True)
    return [_of_spec(state, disks, Service(spec), preview) for spec, preview in previews]


def _of_spec(state: State, disks: Inventory, service: Service, preview: _Preview) -> Effect:
    name = service.name
    if service.unmanaged:
        effect = Effect(name, notes=["The service is unmanaged, so no daemon is changed"])
    elif service.type == "osd":
        effect = _on_disks(service, state.hosts, disks)
        effect.warnings += _of_unknown_hosts(state, service)
    elif preview.add is None:
        effect = _on_daemons(state, service, state.hosts)
        effect.warnings += _of_unknown_hosts(state, service)
        if objection := _of_changed_addresses(state, service):
            effect.warnings.append(objection)
            effect.changes_addresses = True
    else:
        removes = [state.daemon(each) for each in preview.remove]
        effect = Effect(name, adds=preview.add, least_added=len(preview.add), removes=removes)
    effect.is_unchanged = preview.unchanged
    if service.type != "osd" and not service.unmanaged and not service.sets("placement"):
        effect.notes.append("It has no placement, so cephadm uses its default for this type")
    if preview.drops:
        what = f"The stored spec of {name} has {named(preview.drops)}, which this one would delete"
        about = [f"{name}.{option}" for option in preview.drops]
        effect.warnings.append(Objection(DROPS_SECRET, what, about))
    return effect


def _of_unknown_hosts(state: State, service: Service) -> list[Objection]:
    unknown = [name for name in service.listed_hosts if not state.host_in_any_case(name)]
    if not unknown:
        return []
    what = f"The placement of {service.name} names {named(unknown)}, which cephadm does not list"
    if service.type == "osd":
        what += ". Any empty disk that fits may be formatted there"
        return [Objection(FORMATS_DISKS, what, unknown, known=False)]
    return [Objection(CANNOT_CHECK, what, unknown, known=False)]


def _of_changed_addresses(state: State, service: Service) -> Objection | None:
    if not state.of(service.name):
        return None
    stored = state.service_by_name.get(service.name, Service({}))
    given = [option for option in ADDRESS_OPTIONS if service.sets(option) or stored.sets(option)]
    changed = [name for name in given if service.options.get(name) != stored.options.get(name)]
    if not changed:
        return None
    what = (
        f"The spec changes {named(changed)} of {service.name}. cephadm removes the daemons from"
        " every host without an address in that network, and Calamari cannot tell which hosts have one"
    )
    about = [f"{service.name}.{option}" for option in changed]
    return Objection(CANNOT_CHECK, what, about, known=False)


def of_hosts(state: State, disks: Inventory, changed: Sequence[Host]) -> list[Effect]:
    """On the services that fit other hosts once these have their new labels."""
    after = [*(state.host_by_name | {host.name: host for host in changed}).values()]
    found = []
    for service in (each for each in state.services if each.is_managed):
        old = _fitting(state, service, state.hosts)
        new = _fitting(state, service, after)
        if old == new and new is not None:
            continue
        if service.type == "osd":
            gained = [host for host in changed if host.name not in (old or ())]
            found.append(_on_disks(service, gained, disks))
        else:
            found.append(_on_daemons(state, service, after))
    return found


def of_drain(state: State, names: Sequence[str]) -> list[Effect]:
    """Return the effects of draining these hosts. Raises NotFound."""
    drained = [msgspec.structs.replace(state.host(name), labels=[NO_SCHEDULE]) for name in names]
    return of_hosts(state, EMPTY, drained)


def monitor_risks(state: State, change: int, changes_monitors: bool) -> list[Risk]:
    """Return the risks of a `monitor_change`, which is 0 if a monitor only moves."""
    count = len(state.of("mon"))
    risks = removal_risks.of_monitors(count, count + change)
    if changes_monitors and _may_restart_osds(state):
        detail = (
            "When the monitors change, cephadm reconfigures all Ceph daemons. It may then restart"
            " one OSD after the other without a safety check, so I/O can stall until they are back"
        )
        risks.append(Risk.of(IO_BLOCKED, detail, ["monitors"]))
    return risks


def _may_restart_osds(state: State) -> bool:
    """Return whether cephadm stops an OSD to write a keyring whose text has changed. That came with
    the rotation of keys."""
    versions = [numbers(each.version or "") for each in state.daemons if each.type == "mgr"]
    may_rotate = not versions or any(not each or has_new_cephx(each) for each in versions)
    return may_rotate and any(daemon.type == "osd" for daemon in state.daemons)


def why_monitor_stays(state: State, name: str) -> str:
    """Return why cephadm will never remove this daemon, if it is one of the last two monitors."""
    monitors = state.of("mon")
    is_needed = [state.state_of(each) for each in monitors] == ["running", "running"]
    if not (is_needed and name in (each.name for each in monitors)):
        return ""
    return (
        f"cephadm keeps {name}, because {LAST_MONITORS} (run `ceph orch daemon rm {name} --force`)"
    )


def _fitting(state: State, service: Service, hosts: Sequence[Host]) -> list[str] | None:
    # One host too many is the safe error for disks, but it would hide the removal of a daemon
    ignore_case = service.type == "osd" or state.ignores_case
    schedulable = [host for host in hosts if not host.draining]
    return service.fitting(schedulable, ignore_case)


def _on_daemons(state: State, service: Service, hosts: Sequence[Host]) -> Effect:
    name = service.name
    fitting = _fitting(state, service, hosts)
    placement = service.options.get("placement") or {}
    if fitting is None or not isinstance(placement, dict):
        what = f"Calamari cannot read the placement of {name}, so its daemons may move unchecked"
        return Effect(name, warnings=[Objection(CANNOT_CHECK, what, [name], known=False)])
    if not fitting and not placement.get("hosts"):
        return Effect(name, notes=["Its placement fits no host, so cephadm changes no daemon"])
    daemons = [daemon for daemon in _counted_daemons(state, service) if daemon.host in fitting]
    kept = [daemon.host for daemon in daemons]
    free = [host for host in fitting if host not in kept]
    default_count = DEFAULT_COUNTS.get(service.type, len(kept) or 1)
    count = placement.get("count") if placement else default_count
    missing = count - len(kept) if isinstance(count, int) else len(free)
    effect = Effect(name, removes=[each for each in state.of(name) if each.host not in fitting])
    effect.least_added = max(0, min(missing, len(free)))
    if missing >= len(free):
        effect.adds = free
    elif missing > 0:
        effect.notes.append(f"cephadm chooses {missing} of these hosts: {named(free)}")
    if not isinstance(count, int):
        count = len(set(kept)) * int(placement.get("count_per_host") or 1)
    if len(daemons) > count:
        _add_surplus(effect, daemons, len(daemons) - count)
    return effect


def _counted_daemons(state: State, service: Service) -> list[Daemon]:
    """Return the daemons that `count` refers to. A keepalived usually accompanies an haproxy."""
    uncounted_type = "haproxy" if service.sets("keepalive_only") else "keepalived"
    return [daemon for daemon in state.of(service.name) if daemon.type != uncounted_type]


def _add_surplus(effect: Effect, candidates: Sequence[Daemon], count: int) -> None:
    effect.surplus = Surplus([daemon.name for daemon in candidates], count)
    hosts = [daemon.host for daemon in candidates]
    effect.notes.append(f"cephadm removes {count} of the daemons on {named(hosts)}")
    if not effect.surplus.can_be_checked:
        what = (
            f"cephadm has too many ways to choose {count} daemons of {effect.service} for all to be"
            " checked: lower the count in smaller steps, or list the hosts"
        )
        effect.warnings.append(Objection(CANNOT_CHECK, what, [effect.service], known=False))


def _on_disks(service: Service, hosts: Sequence[Host], disks: Inventory) -> Effect:
    effect, unknown = Effect(service.name), []
    for host in hosts:
        if host.draining or not osd_services.applies_to(service, host):
            continue
        taken = osd_services.formatted(service, disks.on(host.name))
        effect.disks += [(host.name, disk) for disk in taken]
        if host.why_unavailable or not disks.scanned_at(host.name):
            unknown.append(host.name)
        else:
            effect.scanned.append(host.name)
    if unknown:
        what = (
            f"cephadm has no current list of disks for {named(unknown)}, and {service.name} would"
            " format any empty one that fits"
        )
        effect.warnings.append(Objection(FORMATS_DISKS, what, unknown, known=False))
    effect.least_added = sum(bool(disk.available) for _, disk in effect.disks)
    has_limit = "limit" in (service.options.get("data_devices") or ())
    if effect.disks and (has_limit or service.sets("db_devices", "wal_devices")):
        effect.least_added = 0
        effect.notes.append("cephadm decides which of these disks it uses, and for what")
    return effect

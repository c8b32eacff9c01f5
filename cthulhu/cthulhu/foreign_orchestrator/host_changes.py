"""The plans that add a host to cephadm, and change its labels and address."""

from __future__ import annotations

from calamari_api.inputs import UNSET
from calamari_api.resources.host import HostCreate, HostUpdate
from calamari_api.risks import FORMATS_DISKS

from ..errors import Invalid
from ..orchestrator.snapshot import NO_SCHEDULE
from ..orchestrator.specs.hosts import check_labels, check_location
from ..requests.plan import Plan
from . import inventory, osd_services
from .cephadm_checks import ADMIN_LABEL
from .check import Check
from .plans import applying, orch, plan_of
from .spec_steps import UNTIL_ACTIVATED, AddHost, ChangeHost
from .state import Host


def adding(check: Check, given: HostCreate) -> Plan:
    name, labels, location = given.name, {*(given.labels or ())}, given.location or {}
    check_labels(labels)
    check_location(location)
    host, stored = (
        Host(name, labels=[*labels]),
        [each for each in check.state.services if each.is_stored],
    )
    gets_osds = any(osd_services.applies_to(service, host) for service in stored)
    if gets_osds and not given.override.accepts_for(FORMATS_DISKS, name):
        labels.update(UNTIL_ACTIVATED)
    step = AddHost(host=name, labels=sorted(labels), accepted=given.accept_risks)
    step.expect(step.effects(check.monitor, check.state, inventory.EMPTY))
    spec = {
        "service_type": "host",
        "hostname": name,
        "addr": given.addr or name,
        "labels": step.labels,
    }
    command = applying(spec | ({"location": location} if location else {}))
    return plan_of(step, f"Adding the host {name}", ["host", name], command)


def changing(check: Check, host: Host, given: HostUpdate) -> Plan | None:
    """None if nothing differs. Raises Invalid."""
    if given.location not in (UNSET, host.location or {}):
        why = "cephadm uses a location only when it adds the host: move its CRUSH bucket instead"
        raise Invalid(why, field="location")
    name, labels = host.name, {*(host.labels if given.labels is UNSET else given.labels)}
    # cephadm may act between two commands, so `_no_schedule` comes first and goes last
    added = sorted(labels.difference(host.labels), key=lambda label: (label != NO_SCHEDULE, label))
    removed = sorted({*host.labels} - labels, key=lambda label: (label == NO_SCHEDULE, label))
    addr = given.addr if given.addr and given.addr != host.addr else ""
    if not (added or removed or addr):
        return None
    check_labels(added)
    step = ChangeHost(
        host=name, added=added, removed=removed, addr=addr, accepted=given.accept_risks
    )
    step.expect(
        step.effects(check.monitor, check.state, inventory.read(check.monitor.view, [name]))
    )
    commands = [orch("host set-addr", {"hostname": name, "addr": addr})] if addr else []
    commands += [orch("host label add", {"hostname": name, "label": label}) for label in added]
    commands += [
        orch("host label rm", {"hostname": name, "label": label}, force=label == ADMIN_LABEL)
        for label in removed
    ]
    verb = "Activating" if host.is_new and NO_SCHEDULE in removed else "Changing"
    return plan_of(step, f"{verb} the host {name}", ["host", name], *commands)

"""The resource `disk`."""

from __future__ import annotations

import re
from typing import Any

from calamari_api.inputs import UNSET
from calamari_api.resources.disk import DiskRow, MakeOsd

from ..base.clock import iso
from ..errors import Invalid
from ..orchestrator.actions import disks
from ..orchestrator.actions.disks import OsdMaps, id_of
from ..orchestrator.drives import Device
from ..requests.caller import Caller
from ..requests.plan import Plan
from . import inventory
from .inventory import Inventory
from .plans import orch, plan_of
from .resource import ForeignResource
from .state import State
from .steps import AddOsd, why_no_new_osds


class ForeignDisks(ForeignResource):
    name = "disk"
    instead = {
        "update": "set-unmanaged SERVICE",
        "zap": "device zap HOST PATH",
    }

    def rows(self) -> list[DiskRow]:
        found, state = self.cluster.recent_disks().value, self.cluster.recent().value
        maps = OsdMaps(self.cluster.engine)
        taken = {request.plan.about[-1] for request, _ in self.cluster.steps()}
        return [
            self._row(state, host, disk, maps, id_of(host, disk.path) in taken)
            for host in sorted(found.hosts)
            for disk in found.on(host)
        ]

    def apply(self, identifier: str, command: str, arguments: Any, caller: Caller) -> str:
        if not isinstance(arguments, MakeOsd):
            raise self._refusal(command, identifier)
        with self.cluster.changing() as check:
            found = inventory.read(self.cluster.monitor.view, [identifier.partition(":")[0]])
            host, disk = found.find(identifier)
            identity = disk.identity if arguments.identity is UNSET else arguments.identity
            step = AddOsd(host=host, path=disk.path, identity=identity)
            plan = add_osd(step, found, arguments.encrypted, arguments.device_class or "")
            return self.cluster.submit(check, plan, caller)

    def _row(self, state: State, host: str, disk: Device, maps: OsdMaps, taken: bool) -> DiskRow:
        row = disks.row_of(host, disk, (), maps)
        why_not = why_no_new_osds(state, host) if host in state.host_by_name else ""
        why_not = self.cluster.why_no_commands or ("A request is using it" if taken else why_not)
        row.commands = ["make_osd"] if disk.available and not why_not else []
        row.why_no_commands, row.checked_at = why_not, iso(disk.created)
        return row


def add_osd(step: AddOsd, found: Inventory, encrypted: bool, device_class: str = "") -> Plan:
    """It is on LVM, unless the host has only raw OSDs. Raises Invalid."""
    if re.search("[:,=]", step.path):
        raise Invalid(f"cephadm cannot take the path {step.path}", field="disk")
    options = {"encrypted": "true" * encrypted, "crush_device_class": device_class}
    more = "".join(f",{name}={value}" for name, value in options.items() if value)
    command = orch(
        "daemon add osd",
        {"svc_arg": f"{step.host}:data_devices={step.path}{more}"},
        method="raw" if found.is_raw(step.host) else None,
    )
    headline = f"Creating an OSD on {step.path} of {step.host}"
    return plan_of(step, headline, ["disk", id_of(step.host, step.path)], command)

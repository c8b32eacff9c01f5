"""The resource `disk`."""

from __future__ import annotations

import re
from typing import Any

from calamari_api.inputs import UNSET
from calamari_api.resources.disk import DiskRow, MakeOsd

from ..base.clock import iso
from ..errors import Conflict, Invalid
from ..orchestrator.actions import disks
from ..orchestrator.actions.disks import OsdMaps, id_of
from ..orchestrator.drives import Device
from ..requests.caller import Caller
from ..requests.plan import Command, Plan
from . import inventory, predecessors
from .encryption import DEFAULT_SERVICE
from .inventory import Inventory
from .osd_progress import names_of
from .osd_services import NO_DISK
from .osd_steps import AddOsd, why_no_new_osds
from .plans import applying, orch, plan_of
from .resource import ForeignResource
from .state import State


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
            if not arguments.encrypted:
                self._require_no_encrypted_predecessor(host)
            step = AddOsd(
                host=host,
                path=disk.path,
                identity=identity,
                encrypted=arguments.encrypted,
                device_class=arguments.device_class or "",
            )
            return self.cluster.submit(check, add_osd(step, check.state, found), caller)

    def _require_no_encrypted_predecessor(self, host: str) -> None:
        waiting = predecessors.on_host(self.cluster, host)
        if encrypted := [osd for osd, was_encrypted in waiting.items() if was_encrypted]:
            raise Conflict(
                f"cephadm would let this OSD replace {names_of(encrypted)}, which was encrypted: set"
                " encrypted to true, or purge that OSD first",
                field="encrypted",
            )

    def _row(self, state: State, host: str, disk: Device, maps: OsdMaps, taken: bool) -> DiskRow:
        row = disks.row_of(host, disk, (), maps)
        why_not = why_no_new_osds(state, host) if host in state.host_by_name else ""
        why_not = self.cluster.why_no_commands or ("A request is using it" if taken else why_not)
        row.commands = ["make_osd"] if disk.available and not why_not else []
        row.why_no_commands, row.checked_at = why_not, iso(disk.created)
        return row


def add_osd(step: AddOsd, state: State, found: Inventory) -> Plan:
    """It is on LVM, unless the host has only raw OSDs. Raises Invalid."""
    if re.search("[:,=]", step.path):
        raise Invalid(f"cephadm cannot take the path {step.path}", field="disk")
    words = [f"{step.host}:data_devices={step.path}"]
    if step.encrypted:
        words.append("encrypted=true")
    if step.device_class:
        words.append(f"crush_device_class={step.device_class}")
    method = "raw" if found.is_raw(step.host) else None
    commands = [orch("daemon add osd", {"svc_arg": ",".join(words)}, method=method)]
    default = state.service_by_name.get(DEFAULT_SERVICE)
    if (step.encrypted or step.device_class or method) and not (default and default.is_stored):
        commands.insert(0, _idle_default_service(step.host))
    headline = f"Creating an OSD on {step.path} of {step.host}"
    return plan_of(step, headline, ["disk", id_of(step.host, step.path)], *commands)


def _idle_default_service(host: str) -> Command:
    """Otherwise cephadm 20 stores one for the path, without the options of the command. That service
    would race the command for the disk, and take each later disk at that path. An unmanaged one would
    not do, because cephadm does not start or stop the daemons of such a service."""
    spec = {
        "service_type": "osd",
        "service_id": DEFAULT_SERVICE.removeprefix("osd."),
        "placement": {"host_pattern": host},
        "spec": {"data_devices": NO_DISK},
    }
    return applying(spec)

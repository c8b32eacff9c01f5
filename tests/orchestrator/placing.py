"""The model of hosts, with specs that arrive as new input and gateways that report their ports."""

from __future__ import annotations

from typing import Any

from msgspec.structs import replace

from calamari_api.resources.service_plan import ServicePlanRow
from cthulhu.orchestrator.actions.services import check_hosts, checked
from cthulhu.orchestrator.daemon_types import type_of
from cthulhu.orchestrator.preview import preview
from tests.fixtures.orchestrator.model import Model, ModelHost

OSDS = {"service_name": "osd.all", "host_pattern": "*", "data_devices": {"all": True}}


class Placing(Model):
    def __init__(self, hosts: int = 3) -> None:
        super().__init__(hosts)
        self.bootstrapped().apply(OSDS)
        self.settle()

    def label(self, label: str, *names: str) -> None:
        """These hosts have it, and no others."""
        for name, host in self.hosts.items():
            others = [each for each in host.desired.labels if each != label]
            host.desired.labels = others + [label] * (name in names)

    def plan(self, name: str, placement: Any, **more: Any) -> ServicePlanRow:
        """Raises Invalid."""
        spec = checked({"service_name": name, "placement": placement, **more})
        check_hosts(self.snapshot(), spec)
        return preview(self.snapshot(), spec)

    def place(self, name: str, placement: Any, **more: Any) -> list[str]:
        """Applies a spec, which must do what its dry run says. Returns the steps."""
        plan, before = self.plan(name, placement, **more), self.homes(name)
        self.apply(checked({"service_name": name, "placement": placement, **more}).to_json())
        steps, after = self.settle(), self.homes(name)
        assert {each.daemon for each in plan.removes} == before.keys() - after.keys()
        added = [after[daemon] for daemon in after.keys() - before.keys()]
        assert sorted(each.host for each in plan.adds) == sorted(added)
        return steps

    def homes(self, service: str) -> dict[str, str]:
        return {daemon.name: host.name for host, daemon in self.snapshot().daemons(service)}

    def hosts_of(self, service: str) -> str:
        return " ".join(sorted(self.homes(service).values()))

    def ports(self, service: str) -> dict[str, int]:
        return {daemon.id: daemon.ports[0] for _, daemon in self.snapshot().daemons(service)}

    def _create(self, host: ModelHost, given: dict[str, Any]) -> None:
        super()._create(host, given)
        name = f"{given['type']}.{given['id']}"
        if ports := tuple(type_of(given["type"]).ports(given["options"])):
            others = [each.ports for each in host.daemons.values() if each.name != name]
            assert ports not in others, f"{name}: the port is taken"
            host.daemons[name] = replace(host.daemons[name], ports=ports)

"""The interface's methods for hosts."""

from __future__ import annotations

from typing import Any

from ..specs import HostSpec
from .completion import Completion
from .inventory import InventoryFilter, InventoryHost


class HostMethods:
    """Results that are text say what has been done, or will be."""

    def add_host(self, host_spec: HostSpec | str) -> Completion[str]:
        """Run Ceph's daemons on a host that the orchestrator reaches already."""
        raise NotImplementedError

    def remove_host(self, host: str, force: bool = False, offline: bool = False) -> Completion[str]:
        """Refused while it has daemons; with `offline` and `force`, they are given up for lost."""
        raise NotImplementedError

    def drain_host(self, hostname: str, force: bool = False) -> Completion[str]:
        """Move its daemons and its data elsewhere."""
        raise NotImplementedError

    def get_hosts(self) -> Completion[list[HostSpec]]:
        raise NotImplementedError

    def update_host_addr(self, host: str, addr: str) -> Completion[str]:
        raise NotImplementedError

    def add_host_label(self, host: str, label: str) -> Completion[str]:
        raise NotImplementedError

    def remove_host_label(self, host: str, label: str, force: bool = False) -> Completion[str]:
        raise NotImplementedError

    def get_facts(self, hostname: str | None = None) -> Completion[list[dict[str, Any]]]:
        """Processors, memory, kernel and such, of one host or of all."""
        raise NotImplementedError

    def host_ok_to_stop(self, hostname: str) -> Completion[str]:
        """Whether all its daemons are ok to stop."""
        raise NotImplementedError

    def enter_host_maintenance(
        self, hostname: str, force: bool = False, yes_i_really_mean_it: bool = False
    ) -> Completion[str]:
        """Stop its daemons, and have nothing move to other hosts."""
        raise NotImplementedError

    def exit_host_maintenance(self, hostname: str) -> Completion[str]:
        raise NotImplementedError

    def rescan_host(self, hostname: str) -> Completion[str]:
        """Make the kernel look for new disks."""
        raise NotImplementedError

    def get_inventory(
        self, host_filter: InventoryFilter | None = None, refresh: bool = False
    ) -> Completion[list[InventoryHost]]:
        """The disks of each host. With `refresh`, the hosts are asked again."""
        raise NotImplementedError

"""The host and inventory methods of the orchestrator interface."""

from __future__ import annotations

from collections.abc import Callable
from contextlib import suppress
from typing import Any

import gevent
import msgspec

from calamari_api.inputs import UNSET
from calamari_api.resources.daemon import Interruption
from calamari_api.resources.host import HostDrain, HostMaintenance, HostUpdate
from calamari_api.risks import LAST_ADMIN_HOST, NOT_SAFE_TO_DESTROY, Override

from ...base.clock import from_epoch
from ...errors import CalamariError
from ...remote.jobs import JobFailed, NoAnswer
from ..actions import hosts, specs
from ..drives.disk import size_of
from ..interface import (
    Completion,
    Devices,
    InventoryFilter,
    InventoryHost,
    OrchestratorValidationError,
)
from ..reports import ACTIVE
from ..snapshot import HostState
from ..specs import HostSpec
from ..steps import access
from ..steps.host_removal import osds_on
from .base import AdapterBase, in_background, lines

APPLY = ("service", "apply", "-f", "FILE")
"""The command line for specs. It does not repeat them, because they may have secrets."""


class HostAdapter(AdapterBase):
    def add_host(self, host_spec: HostSpec | str) -> Completion[str]:
        """Updates the address, labels and location of an existing host."""
        spec = HostSpec(hostname=host_spec) if isinstance(host_spec, str) else host_spec

        def add() -> str:
            verb = "update" if spec.hostname in self._snapshot().hosts else "add"
            given = hosts.with_spec(HostUpdate(), spec, ())
            words = ["host", verb, spec.hostname, *_options(given, is_new=verb == "add")]
            with self._or_run(*(APPLY if spec.status == "maintenance" else words)):
                return self._added(specs.apply(self._engine, self.fsid, [spec], self.caller)[0][1])

        return self._write(
            f"Adding host {spec.hostname}",
            add,
            lambda: float(not access.is_needed(self._snapshot(), self._host(spec.hostname))),
        )

    def _added(self, name: str) -> str:
        return f"Added host '{name}' with addr '{_spec(self._host(name)).addr}'"

    def remove_host(self, host: str, force: bool = False, offline: bool = False) -> Completion[str]:
        if offline and not force:
            raise OrchestratorValidationError(
                f"The daemons of {host} would be lost. Add `force` if it will never come back"
            )

        def remove() -> str:
            # With these flags, cephadm removes its last admin host, and purges a dead one's OSDs
            codes = (LAST_ADMIN_HOST, *[NOT_SAFE_TO_DESTROY] * offline) if force else ()
            words = [word for code in codes for word in ("--accept-risk", code)]
            with self._or_run("host", "remove", host, *["--dead"] * force, *words):
                override = Override(accepted=codes)
                hosts.take_out(self._engine, self._host(host).desired, override, is_dead=force)
            return f"Removed host '{host}'"

        return self._write(
            f"Removing host {host}", remove, lambda: float(host not in self._snapshot().hosts)
        )

    def drain_host(self, hostname: str, force: bool = False) -> Completion[str]:
        def drain() -> list[str]:
            host = self._host(hostname)
            with self._or_run("host", "drain", hostname):
                hosts.drain(
                    self._engine, host.desired, self.caller, HostDrain(force=force).override
                )
            names = [daemon.name for daemon in host.daemons(self.fsid)]
            return [f"Scheduled to remove the following daemons from host '{hostname}'", *names]

        def progress() -> float:
            left = self._host(hostname).daemons(self.fsid)
            return float(not left and not osds_on(self._snapshot(), hostname))

        return self._write(f"Draining host {hostname}", lambda: lines(drain()), progress)

    def get_hosts(self) -> Completion[list[HostSpec]]:
        return self._read(lambda: [_spec(host) for host in self._full_snapshot().hosts.values()])

    def update_host_addr(self, host: str, addr: str) -> Completion[str]:
        text = f"Updated host '{host}' addr to '{addr}'"
        return self._update(host, lambda _: HostUpdate(addr=addr), text)

    def add_host_label(self, host: str, label: str) -> Completion[str]:
        text = f"Added label {label} to host {host}"
        return self._update(host, lambda labels: HostUpdate(labels=[*labels, label]), text)

    def remove_host_label(self, host: str, label: str, force: bool = False) -> Completion[str]:
        text = f"Removed label {label} from host {host}"
        return self._update(host, lambda labels: HostUpdate(labels=[*{*labels} - {label}]), text)

    def _update(
        self, name: str, change: Callable[[list[str]], HostUpdate], text: str
    ) -> Completion[str]:
        """`change` gets the labels that the host has when the completion runs."""

        def update() -> str:
            host = self._host(name).desired
            given = change(host.labels)
            labels = {*(host.labels if given.labels is UNSET else given.labels)}
            words = sorted(labels - {*host.labels}) or [*({*host.labels} - labels), "--remove"]
            with self._or_run("host", "label", name, *words):  # an address has no risk
                hosts.change(self._engine, host, given)
            return text

        return self._read(update)

    def get_facts(self, hostname: str | None = None) -> Completion[list[dict[str, Any]]]:
        def facts() -> list[dict[str, Any]]:
            seen = self._full_snapshot().hosts
            found = [seen.get(hostname) or self._host(hostname)] if hostname else seen.values()
            return [_facts(host) for host in found]

        return self._read(facts)

    def host_ok_to_stop(self, hostname: str) -> Completion[str]:
        def ask() -> str:
            hosts.check_to_stop(self._engine, self._host(hostname).desired)
            return f"It is presumed safe to stop host {hostname}"

        return self._read(ask)

    def enter_host_maintenance(
        self, hostname: str, force: bool = False, yes_i_really_mean_it: bool = False
    ) -> Completion[str]:
        """As in cephadm, only both flags together pass what `ok-to-stop` refuses."""
        given = (Interruption if yes_i_really_mean_it else HostMaintenance)(force=force)

        def enter() -> str:
            host = self._host(hostname).desired
            with self._or_run("host", "enter-maintenance", hostname):
                self._engine.maintenance_mode.enter(host, given.override, self.caller)
            return f"Host {hostname} enters maintenance mode"

        def progress() -> float:
            daemons = self._host(hostname).daemons(self.fsid)
            return sum(d.state not in ACTIVE for d in daemons) / len(daemons) if daemons else 1.0

        return self._write(f"Stopping the daemons of host {hostname}", enter, progress)

    def exit_host_maintenance(self, hostname: str) -> Completion[str]:
        def leave() -> str:
            self._engine.maintenance_mode.exit(self._host(hostname).desired)
            return f"Host {hostname} leaves maintenance mode"

        return self._write(
            f"Starting the daemons of host {hostname}",
            leave,
            lambda: float(not self._host(hostname).desired.stopped),
        )

    def rescan_host(self, hostname: str) -> Completion[str]:
        headline = f"Rescanning the disks of {hostname}"
        return self._ask(
            headline,
            lambda: [hosts.rescan(self._engine, self.fsid, hostname, self.caller)],
            f"{headline}. See the inventory",
        )

    def get_inventory(
        self, host_filter: InventoryFilter | None = None, refresh: bool = False
    ) -> Completion[list[InventoryHost]]:
        """With `refresh`, hosts rescan; one that does not answer keeps its last report."""
        chosen = host_filter or InventoryFilter()

        def hosts_now() -> list[HostState]:
            known = self._snapshot().hosts.values()
            return [host for host in known if chosen.takes(host.name, host.desired.labels)]

        def inventory() -> list[InventoryHost]:
            return [_inventory(host) for host in hosts_now()]

        def ask() -> list[InventoryHost]:
            gevent.joinall([gevent.spawn(self._refresh, host) for host in hosts_now()])
            return inventory()

        if refresh:
            return Completion(value=None, on_complete=lambda _: in_background(ask))
        return self._read(inventory)

    def _refresh(self, host: HostState) -> None:
        with suppress(NoAnswer, JobFailed, CalamariError):  # its last report is shown
            self._engine.hosts.ask(host.desired.minion_id, refresh_disks=True)


def _options(given: HostUpdate, is_new: bool) -> list[str]:
    """Return the options of `host add`, or of `host update`, for these changes."""
    words = [word for each in given.labels or () for word in ("--label", each)]
    if given.labels and not is_new:
        words = ["--labels", ",".join(given.labels)]
    for pair in (given.location or {}).items():
        words += ["--location", "=".join(pair)]
    return [*words, "--addr", given.addr] if given.addr else words


def _spec(host: HostState) -> HostSpec:
    reported = host.report.address if host.report else ""
    status = "" if host.managed else "reports only"
    return HostSpec(
        hostname=host.name,
        addr=host.desired.addr or reported,
        labels=host.desired.labels,
        status="maintenance" if host.desired.maintenance else status if host.online else "offline",
        location=host.desired.location,
    )


def _facts(host: HostState) -> dict[str, Any]:
    facts: dict[str, Any] = {"hostname": host.name}
    if host.report and host.report.manage:
        facts |= host.report.facts | {
            "nic_count": len({a.interface for a in host.report.addresses})
        }
        for word, kind in (("hdd", "hdd"), ("flash", "ssd")):
            sizes = [
                int(size_of(disk) or 0)
                for disk in host.report.disks
                if disk.human_readable_type == kind
            ]
            facts |= {f"{word}_count": len(sizes), f"{word}_capacity_bytes": sum(sizes)}
    return facts


def _inventory(host: HostState) -> InventoryHost:
    report = host.report
    seen = from_epoch(report.disks_at) if report and report.disks_at else None
    devices = Devices(
        msgspec.structs.replace(disk, created=seen) for disk in (report.disks if report else ())
    )
    return InventoryHost(host.name, devices, host.desired.labels, _spec(host).addr)

"""Ceph's orchestrator interface: each method is forwarded to its namesake in cthulhu.

Arguments are sent under the names that this Ceph release gives them. Callers run in other
interpreters, so `isinstance` does not recognize their objects.
"""

from __future__ import annotations

import inspect
from collections.abc import Callable
from types import SimpleNamespace
from typing import Any

import orchestrator
from ceph.deployment.service_spec import ServiceSpec, service_spec_allow_invalid_from_json
from ceph.utils import str_to_datetime
from orchestrator import Orchestrator, OrchestratorError, OrchResult

from .link import LinkError


class OsdRemoval(SimpleNamespace):
    """Mimics cephadm's object, for `ceph orch osd rm status` and the Dashboard."""

    def drain_status_human(self) -> str:
        return str(self.phase)

    def get_pg_count(self) -> Any:
        return "n/a" if self.pgs is None else self.pgs

    def to_json(self) -> dict[str, Any]:
        return dict(
            vars(self), drain_status=self.drain_status_human(), pg_count=self.get_pg_count()
        )

    # Ceph 20 expects a dictionary

    def get(self, name: str, default: Any = None) -> Any:
        return self.to_json().get(name, default)

    def __getitem__(self, name: str) -> Any:
        return self.to_json()[name]


def _service(row: dict[str, Any]) -> Any:
    deleted = row.pop("deleted", None)
    # An option of a later release, such as rgw_zonegroup on Ceph 16, would fail the whole list
    known = inspect.signature(ServiceSpec._cls(row["service_type"]).__init__).parameters
    if "spec" in row:
        row["spec"] = {name: value for name, value in row["spec"].items() if name in known}
    pattern = row.get("placement", {}).get("host_pattern")
    if isinstance(pattern, dict) and not hasattr(inspect.getmodule(ServiceSpec), "HostPattern"):
        row["placement"]["host_pattern"] = f"regex:{pattern['pattern']}"  # as text for Ceph 16
    with service_spec_allow_invalid_from_json():  # daemons without a service spec
        service = orchestrator.ServiceDescription.from_json(row)
    service.deleted = deleted and str_to_datetime(deleted)
    return service


ROWS: dict[str, Callable[[Any], Any]] = {
    "get_hosts": orchestrator.HostSpec.from_json,
    "get_inventory": orchestrator.InventoryHost.from_json,
    "describe_service": _service,
    "list_daemons": orchestrator.DaemonDescription.from_json,
    "remove_osds_status": lambda row: OsdRemoval(**row),
}
"""Methods that return a list of objects."""
PLAIN = """
    add_host remove_host drain_host update_host_addr add_host_label remove_host_label get_facts
    host_ok_to_stop enter_host_maintenance exit_host_maintenance rescan_host
    apply plan remove_service service_action set_unmanaged set_unmanaged_flag
    apply_mon apply_mgr apply_mds apply_rgw apply_rbd_mirror apply_nfs apply_iscsi apply_crash
    apply_prometheus apply_node_exporter apply_alertmanager
    add_daemon daemon_action remove_daemons
    create_osds apply_drivegroups preview_osdspecs remove_osds stop_remove_osds
    zap_device blink_device_light
    upgrade_check upgrade_start upgrade_pause upgrade_resume upgrade_stop upgrade_status
    upgrade_available upgrade_ls
"""
"""Methods that return text or plain JSON."""


class Backend(Orchestrator):
    def ask(self, name: str, body: dict[str, Any]) -> Any:
        """Raises LinkError."""
        raise NotImplementedError

    def available(self) -> tuple[bool, str, dict[str, Any]]:
        try:
            yes, why, more = self.ask("orch/available", {})
        except LinkError as error:
            return False, str(error), {}
        return yes, why, more

    def pause(self) -> None:
        self.ask("orch/pause", {})

    def resume(self) -> None:
        self.ask("orch/resume", {})

    def cancel_completions(self) -> None:
        self.ask("orch/cancel_completions", {})


def _forwarded(name: str) -> Callable[..., Any]:
    signature = inspect.signature(getattr(Orchestrator, name))

    def method(self: Backend, *args: Any, **kwargs: Any) -> Any:
        _, *given = signature.bind_partial(self, *args, **kwargs).arguments.items()
        try:
            result = self.ask(f"orch/{name}", {key: _plain(value) for key, value in given})
        except LinkError as error:
            return OrchResult(None, OrchestratorError(str(error), error.code))
        if name == "upgrade_status":
            status = orchestrator.UpgradeStatusSpec()
            vars(status).update(result)
            return OrchResult(status)
        return OrchResult([ROWS[name](row) for row in result] if name in ROWS else result)

    return method


def _plain(value: Any) -> Any:
    if isinstance(value, (list, tuple, set)):
        return [_plain(item) for item in value]
    if hasattr(value, "to_json"):
        plain = {"service_type": value.service_type, **value.to_json()}
        for role in ("data_devices", "db_devices", "wal_devices"):
            if getattr(value, role, None):
                plain["spec"][role] = _selection(getattr(value, role))
        return plain
    return vars(value) if hasattr(value, "__dict__") else value


def _selection(selection: Any) -> dict[str, Any]:
    """Ceph 18 and 20 read `actuators` and the class of a path, but leave both out of their JSON."""
    plain = {**selection.to_json(), "actuators": getattr(selection, "actuators", None)}
    for at, disk in enumerate(selection.paths):
        if getattr(disk, "crush_device_class", None):
            plain["paths"][at] = {"path": disk.path, "crush_device_class": disk.crush_device_class}
    return {name: value for name, value in plain.items() if value is not None}


for _name in (*ROWS, *PLAIN.split()):
    if hasattr(Orchestrator, _name):
        setattr(Backend, _name, _forwarded(_name))

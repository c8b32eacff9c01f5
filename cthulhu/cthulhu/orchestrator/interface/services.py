"""The interface's methods for services and their daemons."""

from __future__ import annotations

from collections.abc import Sequence
from typing import Any

from ..specs import AnySpec, ServiceSpec
from .completion import Completion
from .descriptions import DaemonDescription, ServiceDescription
from .errors import OrchestratorValidationError
from .features import through

ACTIONS = ("start", "stop", "restart", "redeploy", "reconfig")


class ServiceMethods:
    """`apply…` sets the desired state, `add…` deploys daemons once, for unmanaged services."""

    def describe_service(
        self,
        service_type: str | None = None,
        service_name: str | None = None,
        refresh: bool = False,
    ) -> Completion[list[ServiceDescription]]:
        raise NotImplementedError

    def list_daemons(
        self,
        service_name: str | None = None,
        daemon_type: str | None = None,
        daemon_id: str | None = None,
        host: str | None = None,
        refresh: bool = False,
    ) -> Completion[list[DaemonDescription]]:
        raise NotImplementedError

    def apply(self, specs: Sequence[AnySpec], no_overwrite: bool = False) -> Completion[list[str]]:
        """Whatever is specified. With `no_overwrite`, what is there already stays as it is."""
        raise NotImplementedError

    def plan(self, spec: Sequence[AnySpec]) -> Completion[list[dict[str, Any]]]:
        """What `apply` would do."""
        raise NotImplementedError

    def remove_service(self, service_name: str, force: bool = False) -> Completion[str]:
        """With its daemons; OSDs stay."""
        raise NotImplementedError

    def service_action(self, action: str, service_name: str) -> Completion[list[str]]:
        """One of ACTIONS, on each daemon of the service."""
        raise NotImplementedError

    def remove_daemons(self, names: list[str]) -> Completion[list[str]]:
        raise NotImplementedError

    def daemon_action(
        self,
        action: str,
        daemon_name: str = "",
        image: str | None = None,
        *,
        daemon_type: str = "",
        daemon_id: str | None = None,
    ) -> Completion[str]:
        """One of ACTIONS. `daemon_named` tells implementations which daemon is meant."""
        raise NotImplementedError

    def add_daemon(self, spec: ServiceSpec) -> Completion[list[str]]:
        raise NotImplementedError

    @through("add_daemon")
    def _add_one(self, spec: ServiceSpec) -> Completion[list[str]]:
        return self.add_daemon(spec)

    @through("apply")
    def _apply_one(self, spec: ServiceSpec) -> Completion[str]:
        return self.apply([spec]).then(lambda told: told[0])

    # Ceph has a method for each type, although the spec names its type
    add_mon = add_mgr = add_mds = add_rbd_mirror = add_rgw = add_nfs = _add_one
    apply_mon = apply_mgr = apply_mds = apply_rgw = apply_rbd_mirror = apply_nfs = _apply_one
    apply_iscsi = apply_ingress = apply_crash = apply_prometheus = apply_node_exporter = _apply_one
    apply_alertmanager = apply_grafana = apply_snmp_gateway = _apply_one

    def apply_cephadm_exporter(self, spec: ServiceSpec) -> Completion[str]:
        """cephadm's own."""
        raise NotImplementedError


def daemon_named(
    daemon_name: str, image: str | None, daemon_type: str = "", daemon_id: str | None = None
) -> str:
    """The daemon that the arguments of `daemon_action` mean: `osd.3`.

    Octopus gave type and id, each by itself; Pacific the name and an image, which no daemon here has.
    Raises OrchestratorValidationError.
    """
    name = daemon_name or daemon_type
    if "." not in name:
        name, image = f"{name}.{daemon_id if daemon_id is not None else image}", None
    if image:
        raise OrchestratorValidationError(
            f"{name} runs on the host itself, not out of an image. Leave `image` out"
        )
    return name

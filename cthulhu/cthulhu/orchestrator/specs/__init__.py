"""Host and service specs, with the fields and the JSON of Ceph's orchestrators."""

from __future__ import annotations

from .drive_group import DeviceSelection, DriveGroupSpec
from .errors import SpecInvalid
from .file_services import MDSSpec, NFSServiceSpec
from .files import AnySpec, read_specs, spec_from_json, write_specs
from .gateways import IngressSpec, IscsiServiceSpec, RGWSpec
from .hosts import HostSpec
from .monitoring import (
    AlertManagerSpec,
    GrafanaSpec,
    MonitoringSpec,
    PrometheusSpec,
    SNMPGatewaySpec,
)
from .placement import HostPlacementSpec, PlacementSpec
from .service import ServiceSpec, kind_of_field

__all__ = [
    "AlertManagerSpec",
    "AnySpec",
    "DeviceSelection",
    "DriveGroupSpec",
    "GrafanaSpec",
    "HostPlacementSpec",
    "HostSpec",
    "IngressSpec",
    "IscsiServiceSpec",
    "MDSSpec",
    "MonitoringSpec",
    "NFSServiceSpec",
    "PlacementSpec",
    "PrometheusSpec",
    "RGWSpec",
    "SNMPGatewaySpec",
    "ServiceSpec",
    "SpecInvalid",
    "kind_of_field",
    "read_specs",
    "spec_from_json",
    "write_specs",
]

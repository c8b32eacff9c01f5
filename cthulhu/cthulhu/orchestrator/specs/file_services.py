"""Specs of MDS and NFS services."""

from __future__ import annotations

from typing import ClassVar

from .errors import SpecInvalid
from .service import UNSUPPORTED, ServiceSpec


class MDSSpec(ServiceSpec, kw_only=True):
    """Metadata servers of the file system that the service is named after."""

    ORDERS: ClassVar = (
        "service_type service_id placement config unmanaged preview_only",
        *ServiceSpec.ORDERS,
    )
    TYPES: ClassVar = ("mds",)
    HAS_ID: ClassVar = True

    def validate(self) -> None:
        super().validate()
        if (self.service_id or "")[0].isdigit():
            raise SpecInvalid(
                "The id of a service of type `mds` cannot begin with a digit",
                "Ceph takes such names for ranks",
                field="service_id",
            )


class NFSServiceSpec(ServiceSpec, kw_only=True):
    """NFS servers (ganesha) with a common configuration."""

    ORDERS: ClassVar = (
        "service_type service_id placement unmanaged preview_only config networks port",
        "service_type service_id pool namespace placement unmanaged",
    )
    TYPES: ClassVar = ("nfs",)
    HAS_ID: ClassVar = True
    IMPOSSIBLE: ClassVar = {
        **ServiceSpec.IMPOSSIBLE,
        **dict.fromkeys(("virtual_ip", "enable_haproxy_protocol"), "needs an ingress service"),
        **dict.fromkeys(("enable_nfsv3", "enable_nlm"), "is for NFS 3, and only NFS 4 is served"),
        **dict.fromkeys(("idmap_conf", "monitoring_port"), UNSUPPORTED),
    }

    port: int | None = None
    pool: str | None = None
    """Where the configuration is kept; `.nfs` unless given"""
    namespace: str | None = None
    """In the pool; the service's id unless given"""

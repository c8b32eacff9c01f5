"""Specs of RGW, iSCSI and ingress services."""

from __future__ import annotations

from typing import Any, ClassVar

from .errors import SpecInvalid
from .service import ServiceSpec

_OF_REALMS = (
    "rgw_realm_token",
    "update_endpoints",
    "zone_endpoints",
    "zonegroup_hostnames",
    "data_pool_attributes",
)


class RGWSpec(ServiceSpec, kw_only=True):
    """Object gateways (S3, Swift) of one zone."""

    ORDERS: ClassVar = (
        "service_type service_id placement rgw_realm rgw_zone rgw_frontend_port"
        " rgw_frontend_ssl_certificate rgw_frontend_type unmanaged ssl preview_only config networks"
        " subcluster",
        "service_type service_id placement rgw_realm rgw_zone subcluster rgw_frontend_port"
        " rgw_frontend_ssl_certificate rgw_frontend_ssl_key unmanaged ssl",
    )
    TYPES: ClassVar = ("rgw",)
    HAS_ID: ClassVar = True
    MANAGED_OPTIONS: ClassVar = (
        *ServiceSpec.MANAGED_OPTIONS,
        "rgw_zone",
        "rgw_realm",
        "rgw_frontends",
    )
    FILLED_IN: ClassVar = {"rgw_exit_timeout_secs": 120}
    AS_CONFIG: ClassVar = {
        name: name
        for owner in ("user", "bucket")
        for name in (f"rgw_{owner}_counters_cache", f"rgw_{owner}_counters_cache_size")
    }
    IMPOSSIBLE: ClassVar = {
        **ServiceSpec.IMPOSSIBLE,
        "rgw_exit_timeout_secs": "is an option of Ceph, which goes under `config` here",
        **dict.fromkeys(_OF_REALMS, "sets up a zone, which is done with radosgw-admin here"),
        **dict.fromkeys(
            ("generate_cert", "wildcard_enabled"), "needs cephadm's certificate authority"
        ),
    }

    rgw_realm: str | None = None
    rgw_zonegroup: str | None = None
    rgw_zone: str | None = None
    rgw_frontend_port: int | None = None
    """80 unless given, with `ssl` 443"""
    rgw_frontend_ssl_certificate: list[str] | str | None = None
    """PEM: certificate and key"""
    rgw_frontend_type: str | None = None
    """`beast` unless given"""
    ssl: bool = False
    rgw_frontend_extra_args: list[str] = []
    """Further options of the web server, such as `tcp_nodelay=1`"""

    @classmethod
    def _tidied(cls, fields: dict[str, Any]) -> dict[str, Any]:
        """Octopus named a service after realm, zone and subcluster, and had the key by itself."""
        place = [fields.get("rgw_realm"), fields.get("rgw_zone"), fields.pop("subcluster", None)]
        if place[0] and place[1]:
            fields.setdefault("service_id", ".".join(str(part) for part in place if part))
        if place[2] and str(place[2]) not in str(fields.get("service_id")).split("."):
            raise SpecInvalid(
                f"The subcluster `{place[2]}` is not part of the service's id",
                "Leave `subcluster` out, and name the service as you like",
                field="subcluster",
            )
        key = fields.pop("rgw_frontend_ssl_key", None)
        if key:
            texts = [fields.get("rgw_frontend_ssl_certificate") or [], key]
            fields["rgw_frontend_ssl_certificate"] = [
                line for text in texts for line in ([text] if isinstance(text, str) else text)
            ]
        config = fields.get("config", {})
        if fields.pop("disable_multisite_sync_traffic", None) and isinstance(config, dict):
            fields["config"] = {"rgw_run_sync_thread": False, **config}
        return super()._tidied(fields)

    def validate(self) -> None:
        super().validate()
        if bool(self.rgw_realm) != bool(self.rgw_zone):
            missing = "rgw_zone" if self.rgw_realm else "rgw_realm"
            raise SpecInvalid(
                "A realm and a zone must be given together", f"Add `{missing}`", field=missing
            )


class IscsiServiceSpec(ServiceSpec, kw_only=True):
    """iSCSI gateways."""

    ORDERS: ClassVar = (
        "service_type service_id pool trusted_ip_list api_port api_user api_password api_secure"
        " ssl_cert ssl_key placement unmanaged preview_only config networks",
    )
    TYPES: ClassVar = ("iscsi",)
    HAS_ID: ClassVar = True

    pool: str | None = None
    """Where the gateways keep their configuration"""
    trusted_ip_list: str | None = None
    """Addresses that may use the gateways' API, joined by commas"""
    api_port: int = 5000
    api_user: str = "admin"
    api_password: str = "admin"
    api_secure: bool | None = None
    ssl_cert: str | None = None
    ssl_key: str | None = None

    @classmethod
    def _tidied(cls, fields: dict[str, Any]) -> dict[str, Any]:
        if isinstance(fields.get("trusted_ip_list"), list):
            fields["trusted_ip_list"] = ",".join(map(str, fields["trusted_ip_list"]))
        return super()._tidied(fields)

    def __post_init__(self) -> None:
        if self.ssl_cert and self.ssl_key:
            self.api_secure = True

    def validate(self) -> None:
        super().validate()
        _require(self, "pool")


class IngressSpec(ServiceSpec, kw_only=True):
    """A virtual IP address and a load balancer in front of another service."""

    ORDERS: ClassVar = (
        "service_type service_id config networks placement backend_service frontend_port ssl_cert"
        " ssl_key ssl_dh_param ssl_ciphers ssl_options monitor_port monitor_user monitor_password"
        " enable_stats keepalived_password virtual_ip virtual_ips_list virtual_interface_networks"
        " unmanaged ssl",
    )
    TYPES: ClassVar = ("ingress",)
    HAS_ID: ClassVar = True
    FILLED_IN: ClassVar = {"first_virtual_router_id": 50}

    backend_service: str | None = None
    """Such as `rgw.myrealm`"""
    frontend_port: int | None = None
    ssl_cert: str | None = None
    ssl_key: str | None = None
    ssl_dh_param: str | None = None
    ssl_ciphers: list[str] | None = None
    ssl_options: list[str] | None = None
    monitor_port: int | None = None
    """The load balancer's status port"""
    monitor_user: str | None = None
    monitor_password: str | None = None
    keepalived_password: str | None = None
    virtual_ip: str | None = None
    virtual_ips_list: list[str] | None = None
    virtual_interface_networks: list[str] = []
    ssl: bool = False

    def validate(self) -> None:
        super().validate()
        _require(self, "backend_service", "frontend_port", "monitor_port")
        if bool(self.virtual_ip) == bool(self.virtual_ips_list):
            raise SpecInvalid(
                "An ingress has either `virtual_ip` or `virtual_ips_list`",
                "Give one of them",
                field="virtual_ip",
            )


def _require(spec: ServiceSpec, *fields: str) -> None:
    for name in fields:
        if not getattr(spec, name):
            raise SpecInvalid(
                f"A service of type `{spec.service_type}` needs `{name}`", "Add it", field=name
            )

"""Specs of the monitoring stack."""

from __future__ import annotations

import re
from typing import Any, ClassVar, Literal

from .errors import SpecInvalid
from .service import ServiceSpec


class MonitoringSpec(ServiceSpec, kw_only=True):
    """A program of the monitoring stack."""

    ORDERS: ClassVar = (
        "service_type service_id config networks placement unmanaged preview_only port",
    )
    TYPES: ClassVar = ("node-exporter",)

    port: int | None = None
    """The program's own unless given"""


class AlertManagerSpec(MonitoringSpec, kw_only=True):
    ORDERS: ClassVar = (
        "service_type service_id placement unmanaged preview_only user_data config networks port"
        " secure",
    )
    TYPES: ClassVar = ("alertmanager",)
    CLUSTER_PORT: ClassVar = 9094
    WEBHOOKS: ClassVar = ("default_webhook_urls", "webhook_urls")

    user_data: dict[str, Any] = {}
    """`default_webhook_urls`: a list of URLs that get all alerts"""
    secure: bool = False
    """Whether the certificates of webhooks are verified; here they always are"""

    def options(self) -> dict[str, Any]:
        given = super().options()
        given.pop("secure", None)
        if self.user_data.keys() <= set(self.WEBHOOKS) and given.pop("user_data", None):
            urls = [self.user_data.get(name) or [] for name in self.WEBHOOKS]
            given["webhooks"] = [
                url for each in urls for url in (each if isinstance(each, list) else [each])
            ]
        return given

    def validate(self) -> None:
        super().validate()
        if self.port == self.CLUSTER_PORT:
            raise SpecInvalid(
                f"The alertmanagers talk to each other on port {self.port}",
                "Choose another one",
                field="port",
            )


class GrafanaSpec(MonitoringSpec, kw_only=True):
    ORDERS: ClassVar = (
        "service_type service_id placement unmanaged preview_only config networks port"
        " initial_admin_password",
    )
    TYPES: ClassVar = ("grafana",)
    FILLED_IN: ClassVar = {"anonymous_access": True, "protocol": "https"}

    initial_admin_password: str | None = None


class PrometheusSpec(MonitoringSpec, kw_only=True):
    ORDERS: ClassVar = (
        "service_type service_id placement unmanaged preview_only config networks port"
        " retention_time retention_size",
    )
    TYPES: ClassVar = ("prometheus",)

    retention_time: str | None = None
    """Such as `15d`"""
    retention_size: str | None = None
    """Such as `2GB`"""

    @classmethod
    def _tidied(cls, fields: dict[str, Any]) -> dict[str, Any]:
        for name in ("retention_time", "retention_size"):
            if type(fields.get(name)) in (str, int):
                fields[name] = str(fields[name]).strip() or None
        return super()._tidied(fields)


class SNMPGatewaySpec(ServiceSpec, kw_only=True):
    """Passes alerts on as SNMP notifications."""

    ORDERS: ClassVar = (
        "service_type snmp_version snmp_destination credentials engine_id auth_protocol"
        " privacy_protocol placement unmanaged preview_only port",
    )
    TYPES: ClassVar = ("snmp-gateway",)

    snmp_version: Literal["V2c", "V3"] | None = None
    snmp_destination: str = ""
    """`name:port` or `address:port`"""
    credentials: dict[str, str] = {}
    engine_id: str | None = None
    """10 to 64 hexadecimal digits, an even number; V3 needs it"""
    auth_protocol: Literal["MD5", "SHA"] | None = None
    privacy_protocol: Literal["DES", "AES"] | None = None
    port: int | None = None

    def validate(self) -> None:
        super().validate()
        if self.snmp_version is None:
            raise SpecInvalid("`snmp_version` is missing", "Give V2c or V3", field="snmp_version")
        needed = ["snmp_community"]
        if self.snmp_version == "V3":
            needed = ["snmp_v3_auth_username", "snmp_v3_auth_password"]
            needed += ["snmp_v3_priv_password"] if self.privacy_protocol else []
        missing = [name for name in needed if not self.credentials.get(name)]
        if missing:
            raise SpecInvalid(
                f"SNMP {self.snmp_version} needs more credentials",
                f"Add {', '.join(missing)} to `credentials`",
                field="credentials",
            )
        wrong = self.engine_id and not re.fullmatch(r"([0-9a-fA-F]{2}){5,32}", self.engine_id)
        if wrong or (self.snmp_version == "V3" and not self.engine_id):
            raise SpecInvalid(
                "SNMP V3 needs an `engine_id`"
                if not wrong
                else f"`{self.engine_id}` is not a valid engine id",
                "Use an even number of hexadecimal digits, from 10 to 64",
                field="engine_id",
            )
        if not re.fullmatch(r"[^:\s]+:\d{1,5}", self.snmp_destination):
            raise SpecInvalid(
                "`snmp_destination` is missing or invalid",
                "Write `name:port` or `address:port`",
                field="snmp_destination",
            )

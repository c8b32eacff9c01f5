"""iSCSI gateways (ceph-iscsi). A host has one at most: its configuration has a fixed place."""

from __future__ import annotations

import errno
import secrets
from collections.abc import Mapping
from typing import TYPE_CHECKING, Any

from ...protocol.problems import CommandError, invalid, refusal
from .. import files
from ..daemon_type import DaemonType
from ..systemd_units import systemctl

if TYPE_CHECKING:
    from pathlib import Path

    from ..site import Site

SHARED_PASSWORD = "iscsi/calamari-api-password"
"""The config-key of the API password, which all gateways share since they call each other."""


class Iscsi(DaemonType):
    name = "iscsi"
    program = "rbd-target-api"
    packages = ("ceph-iscsi", "tcmu-runner")
    needs_service_id = True
    default_count = 2
    more_ports = ("3260/tcp",)
    package_units = ("rbd-target-api", "rbd-target-gw")
    # It takes its targets down one by one when it stops
    unit = {"after": ("tcmu-runner.service", "sys-kernel-config.mount"), "stop_timeout": 600}
    options = {
        "pool": "Pool that keeps the gateways' configuration; it must exist.",
        "trusted_ip_list": "Addresses that may use the gateways' API, separated by commas.",
        "api_port": "Port of that API; by default 5000.",
        "api_user": "Its user; by default admin. The password is generated, see iscsi-gateway.cfg.",
        "api_secure": "Whether it uses HTTPS, with /etc/ceph/iscsi-gateway.crt and .key.",
    }

    def ports(self, options: Mapping[str, Any]) -> list[int]:
        return [int(options.get("api_port") or 5000)]

    def entity(self, ident: str) -> str:
        return f"client.iscsi.{ident}"

    def caps(self, site: Site) -> dict[str, str]:
        return {
            "mon": 'profile rbd, allow command "osd blocklist", allow command "config-key get" '
            'with "key" prefix "iscsi/"',
            "mgr": 'allow command "service status"',
            "osd": "allow rwx",
        }

    def prepare(self, site: Site) -> None:
        """Write its files in /etc/ceph, and start tcmu-runner in its package's unit."""
        if site.host.units.kind != "systemd":
            raise refusal(
                "systemd_missing",
                "An iSCSI gateway needs tcmu-runner, which only systemd starts",
                "Choose a host that runs systemd",
                errno.ENOSYS,
            )
        options = site.daemon.options
        if not options.get("pool"):
            raise invalid("options", "pool is missing")
        keyring, configuration = self._files(site)
        files.write(keyring, (site.directory / "keyring").read_text())
        settings = {
            "cluster_name": site.conf.stem,
            "cluster_client_name": self.entity(site.daemon.id),
            "pool": options["pool"],
            "minimum_gateways": 1,
            "trusted_ip_list": options.get("trusted_ip_list") or "",
            "api_port": self.ports(options)[0],
            "api_user": options.get("api_user") or "admin",
            "api_password": _password(site),
            "api_secure": bool(options.get("api_secure")),
        }
        lines = [f"{key} = {value}" for key, value in settings.items()]
        files.write(configuration, "\n".join(["[config]", *lines, ""]))
        systemctl("enable", "--now", "tcmu-runner.service")

    def command(self, site: Site) -> list[str]:
        return [self.program]

    def leave(self, site: Site) -> None:
        for path in self._files(site):
            files.remove(path)

    def _files(self, site: Site) -> tuple[Path, Path]:
        etc = site.conf.parent
        keyring = f"{site.conf.stem}.{self.entity(site.daemon.id)}.keyring"
        return etc / keyring, etc / "iscsi-gateway.cfg"


def _password(site: Site) -> str:
    """The one that all gateways of the cluster share."""
    try:
        return site.client.bytes("config-key get", key=SHARED_PASSWORD).decode().strip()
    except CommandError as error:
        if error.code != errno.ENOENT:
            raise
    # As input, not as an argument: arguments appear in the audit log
    request = {"prefix": "config-key set", "key": SHARED_PASSWORD}
    code, _, message = site.client.raw(request, secrets.token_urlsafe(18).encode())
    if code:
        raise CommandError(abs(code), message)
    return site.client.bytes("config-key get", key=SHARED_PASSWORD).decode().strip()


TYPE = Iscsi()

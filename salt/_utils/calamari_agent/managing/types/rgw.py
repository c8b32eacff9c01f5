"""RGW, the object gateway: S3 and Swift."""

from __future__ import annotations

import re
from collections.abc import Mapping
from typing import TYPE_CHECKING, Any

from ..daemon_type import CephDaemonType, endpoint

if TYPE_CHECKING:
    from ..site import Site


class Rgw(CephDaemonType):
    name = "rgw"
    program = "radosgw"
    packages = ("radosgw",)
    needs_service_id = True
    default_count = 2
    shares_hosts = True
    port_option = "rgw_frontend_port"
    needs_osds = True
    data_option = "rgw-data"
    options = {
        "rgw_realm": "Realm of a multisite RGW; it must exist.",
        "rgw_zonegroup": "Zone group of that realm.",
        "rgw_zone": "Zone of that realm.",
        "rgw_frontend_port": "Port; by default 80, with `ssl` 443.",
        "rgw_frontend_type": "Its web server: beast.",
        "ssl": "Whether it uses HTTPS.",
        "rgw_frontend_ssl_certificate": "Where its certificate and key are: a file on the host, or "
        "`config://<name>` in Ceph's config-key store.",
        "rgw_frontend_extra_args": "Further options of the web server, such as `tcp_nodelay=1`.",
    }

    def ports(self, options: Mapping[str, Any]) -> list[int]:
        return [int(options.get("rgw_frontend_port") or (443 if options.get("ssl") else 80))]

    def objections(self, options: Mapping[str, Any]) -> dict[str, str]:
        if options.get("rgw_frontend_type") not in (None, "beast"):
            return {"rgw_frontend_type": "can only be beast"}
        extra = options.get("rgw_frontend_extra_args") or []
        if not isinstance(extra, list) or not all(
            re.fullmatch(r"\w+=\S+( \w+=\S+)*", str(word)) for word in extra
        ):
            return {"rgw_frontend_extra_args": "must be a list of `name=value`"}
        place = options.get("rgw_frontend_ssl_certificate")
        if (place or options.get("ssl")) and not re.fullmatch(r"(/|config://)\S+", str(place)):
            return {
                "rgw_frontend_ssl_certificate": "must name a file on the host, or config://NAME "
                "after `ceph config-key set NAME -i FILE`: a private key does not pass through "
                "Calamari"
            }
        return {}

    def entity(self, ident: str) -> str:
        return f"client.rgw.{ident}"

    def caps(self, site: Site) -> dict[str, str]:
        return {"mon": "allow *", "mgr": "allow rw", "osd": "allow rwx tag rgw *=*"}

    def arguments(self, site: Site) -> dict[str, object]:
        options = site.daemon.options
        port = self.ports(options)[0]
        at = endpoint(site.daemon.address, port) if site.daemon.address else None
        frontend = f"beast {'ssl_' if options.get('ssl') else ''}"
        frontend += f"endpoint={at}" if at else f"port={port}"
        if options.get("ssl"):
            frontend += f" ssl_certificate={options['rgw_frontend_ssl_certificate']}"
        frontend = " ".join([frontend, *options.get("rgw_frontend_extra_args", ())])
        places = {
            f"rgw-{part}": options[f"rgw_{part}"]
            for part in ("realm", "zonegroup", "zone")
            if options.get(f"rgw_{part}")
        }
        return {"rgw-frontends": frontend, **places}

    def answers(self, site: Site) -> bool:
        """Its admin socket responds long before it has found its pools and is serving."""
        return super().answers(site) and site.listens(self.ports(site.daemon.options)[0])


TYPE = Rgw()

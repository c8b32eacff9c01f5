from __future__ import annotations

import socket
from functools import cache
from typing import Any

from drf_spectacular.utils import extend_schema
from rest_framework import serializers
from rest_framework.request import Request
from rest_framework.response import Response

from calamari_rest.links import public_url
from calamari_rest.openapi import tagged
from calamari_rest.views.auth import OpenView
from cthulhu import __version__

NOT_AVAILABLE = "N/A"


class InfoSerializer(serializers.Serializer[Any]):
    version = serializers.CharField()
    license = serializers.CharField()
    registered = serializers.CharField()
    hostname = serializers.CharField()
    fqdn = serializers.CharField()
    ipaddr = serializers.CharField()
    bootstrap_url = serializers.CharField()
    bootstrap_rhel = serializers.CharField()
    bootstrap_ubuntu = serializers.CharField()


@cache
def _names() -> tuple[str, str, str]:
    hostname = socket.gethostname()
    fqdn = socket.getfqdn()
    try:
        return hostname, fqdn, socket.gethostbyname(hostname)
    except OSError:
        return hostname, fqdn, NOT_AVAILABLE


class InfoView(OpenView):
    """The server's version and host names, and the commands that connect a host to it."""

    schema = tagged("info")

    @extend_schema(responses=InfoSerializer, summary="About this server")
    def get(self, request: Request) -> Response:
        hostname, fqdn, address = _names()
        url = public_url(request, "/bootstrap")
        return Response(
            {
                "version": __version__,
                "license": NOT_AVAILABLE,
                "registered": NOT_AVAILABLE,
                "hostname": hostname,
                "fqdn": fqdn,
                "ipaddr": address,
                "bootstrap_url": url,
                "bootstrap_rhel": f"curl -fsS {url} | sudo python3 -",
                "bootstrap_ubuntu": f"wget -q -O - {url} | sudo python3 -",
            }
        )

from __future__ import annotations

import os
import socket
from functools import cache
from typing import Any

from django.conf import settings
from drf_spectacular.utils import extend_schema
from rest_framework import serializers
from rest_framework.request import Request
from rest_framework.response import Response

from calamari_rest.links import public_url
from calamari_rest.openapi import tagged
from calamari_rest.views.auth import OpenView
from cthulhu import __version__
from cthulhu.base import installation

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
    needs_agents_option = serializers.BooleanField(
        help_text="`calamari serve` runs without `--agents`, so no other host can reach its Salt"
    )


@cache
def _names() -> tuple[str, str, str]:
    hostname = socket.gethostname()
    fqdn = socket.getfqdn()
    try:
        return hostname, fqdn, socket.gethostbyname(hostname)
    except OSError:
        return hostname, fqdn, NOT_AVAILABLE


def _self_signed_key(request: Request) -> str | None:
    """Return the hash of the key of `calamari serve`, unless a proxy shows another certificate."""
    if settings.CONFIG.public_url or "X-Forwarded-For" in request.headers:
        return None
    return os.environ.get(installation.TLS_PIN)


class InfoView(OpenView):
    """The server's version and host names, and the commands that connect a host to it."""

    schema = tagged("info")

    @extend_schema(responses=InfoSerializer, summary="About this server")
    def get(self, request: Request) -> Response:
        hostname, fqdn, address = _names()
        url = public_url(request, "/bootstrap")
        with_curl = f"curl -fsS {url} | sudo python3 -"
        with_wget = f"wget -q -O - {url} | sudo python3 -"
        if pin := _self_signed_key(request):
            # No host trusts that certificate. curl checks the pinned key even with -k
            with_curl = with_wget = f"curl -fsSk --pinnedpubkey {pin} {url} | sudo python3 -"
        return Response(
            {
                "version": __version__,
                "license": NOT_AVAILABLE,
                "registered": NOT_AVAILABLE,
                "hostname": hostname,
                "fqdn": fqdn,
                "ipaddr": address,
                "bootstrap_url": url,
                "bootstrap_rhel": with_curl,
                "bootstrap_ubuntu": with_wget,
                "needs_agents_option": installation.SALT_ON_LOOPBACK in os.environ,
            }
        )

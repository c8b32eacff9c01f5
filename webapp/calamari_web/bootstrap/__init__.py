"""`GET /bootstrap`: the script that connects a host to this server (`minion.py`)."""

from __future__ import annotations

import ipaddress
from importlib.metadata import version
from pathlib import Path

import msgspec
from django.conf import settings
from django.http import HttpRequest, HttpResponse
from django.views import View

from calamari_agent.protocol.hosts import is_loopback
from calamari_rest.links import public_url
from calamari_rest.remote import rpc
from cthulhu.base import installation
from cthulhu.rpc.client import LostRemote, RpcError
from cthulhu.wire import MasterStatus

from .needs import MINION_PACKAGES

SCRIPT = Path(__file__).with_name("minion.py")
TREE = Path(__file__).resolve().parents[3]
MINION_CONF = TREE / "conf" / "salt" / "minion.d" / "calamari.conf"
PLACEHOLDER = "SETTINGS = {}  # type: dict[str, str]\n"


class BootstrapView(View):
    """Public: it contains nothing that a minion does not learn anyway.

    It needs the master key's fingerprint, without which a host could trust an impostor: 503 while
    the master is unreachable.
    """

    http_method_names = ["get", "head", "options"]

    def get(self, request: HttpRequest) -> HttpResponse:
        try:
            master = rpc().status().master
        except (LostRemote, RpcError, msgspec.DecodeError):  # the last: a version mismatch
            master = None
        if master is None:
            text = 'raise SystemExit("bootstrap: the salt-master is unreachable; try again")\n'
            return _text(text, status=503)
        return _text(script(request, master))


def script(request: HttpRequest, master: MasterStatus) -> str:
    """The program with this server's settings in it."""
    values: dict[str, str] = {
        "master": settings.CONFIG.master_address or _host(request),
        "master_finger": master.fingerprint,
        "publish_port": str(master.publish_port),
        "ret_port": str(master.ret_port),
        "url": public_url(request, "/bootstrap"),
        "minion_conf": MINION_CONF.read_text(),
        "program": (TREE / "minion/lean_salt_minion.py").read_text(),
        "salt": version("salt"),
        "packages": " ".join(f"{name}=={version(name)}" for name in MINION_PACKAGES),
    }
    if master.interface and is_loopback(master.interface):
        values["warning"] = _loopback_warning(master.interface)
    program = SCRIPT.read_text()
    assert PLACEHOLDER in program
    return program.replace(PLACEHOLDER, f"SETTINGS = {values!r}\n", 1)


def _loopback_warning(interface: str) -> str:
    remedy = "set `interface` in its settings"
    if installation.is_served(settings.CONFIG.path):
        remedy = "start `calamari serve` with `--listen IP --agents IP`"
    return (
        f"salt-master listens on {interface}, so only the server's own host can reach it. For "
        f"other hosts, {remedy}, and fetch this script again"
    )


def _host(request: HttpRequest) -> str:
    """The host name that the client used to reach us, without the port."""
    host = request.get_host()
    name = host.rpartition(":")[0] if ":" in host.rpartition("]")[2] else host
    try:
        return str(ipaddress.ip_address(name.strip("[]")))
    except ValueError:
        return name


def _text(text: str, status: int = 200) -> HttpResponse:
    headers = {"Cache-Control": "no-store"}
    return HttpResponse(text, "text/plain; charset=utf-8", status, headers=headers)

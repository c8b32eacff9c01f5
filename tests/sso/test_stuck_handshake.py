"""By default libldap would wait for a TLS handshake for ever, at full speed."""

from __future__ import annotations

import socket
import threading
import time

import gevent
import pytest

from calamari_rest.sso import directory
from calamari_rest.sso.identity import Unavailable
from calamari_rest.sso.options import LdapOptions

from .daemon import make_certificate
from .site import Site

pytestmark = [pytest.mark.thorough, pytest.mark.usefixtures("web_in_process")]
SEARCH_DONE, EXTENDED_RESPONSE = 0x65, 0x78


def stall(server: socket.socket, replies: tuple[int, ...], has_hung_up: threading.Event) -> None:
    """Give these replies, and then none until the client hangs up."""
    with server.accept()[0] as peer:
        for number, kind in enumerate(replies, 1):
            if peer.recv(1024):
                peer.send(bytes([0x30, 12, 2, 1, number, kind, 7, 10, 1, 0, 4, 0, 4, 0]))
        while peer.recv(1024):
            pass
    has_hung_up.set()


@pytest.mark.parametrize(
    ("scheme", "replies"), [("ldaps", ()), ("ldap", (SEARCH_DONE, EXTENDED_RESPONSE))]
)
def test_the_thread_comes_back(site: Site, scheme: str, replies: tuple[int, ...]) -> None:
    with socket.create_server(("127.0.0.1", 0)) as server:
        url = f"{scheme}://127.0.0.1:{server.getsockname()[1]}"
        ca_file = str(make_certificate(site.path.parent)[0])
        section = {"user_base": "dc=a", "roles": "readonly = cn=b", "timeout_seconds": "1"}
        site.configure(ldap={"url": url, "ca_file": ca_file} | section)
        has_hung_up = threading.Event()
        threading.Thread(target=stall, args=(server, replies, has_hung_up), daemon=True).start()
        with pytest.raises(Unavailable):
            directory.ask(LdapOptions(), repr)
        deadline = time.monotonic() + 30
        while len(directory._threads()) or not has_hung_up.is_set():
            assert time.monotonic() < deadline
            gevent.sleep(0.1)

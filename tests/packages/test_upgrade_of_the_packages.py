"""Server and agent are upgraded from the packages of the last release, as docs/install.md says.
Each test goes on where the last ended."""

from __future__ import annotations

from collections.abc import Iterator
from types import SimpleNamespace

import pytest

import calamari_agent
from cthulhu import __version__
from tests.fixtures.guests import debs
from tests.fixtures.guests.machine import wait_for
from tests.fixtures.guests.network import Network
from tests.fixtures.guests.server import install
from tests.fixtures.guests.site import KEPT, network
from tests.fixtures.guests.small_site import SERVICES, Site, master_command, site, troubled
from tests.fixtures.systemd.server import PASSWORD
from tests.tiers.git import TREE, last_release

__all__ = ["network"]

pytestmark = [
    pytest.mark.slow,
    pytest.mark.blocking,
    pytest.mark.timeout(3600),
    pytest.mark.skipif(bool(KEPT), reason="it needs a server of the last release"),
]

OWN_FILES = "sha256sum /etc/calamari/calamari.conf /etc/salt/pki/master/master.pem"
DAEMONS = "ps -o pid=,comm= -C ceph-mon,ceph-mgr"
SERIES = "/graphite/render?format=json&from=-1h&target=servers.ceph1_example_com.memory.MemTotal"


@pytest.fixture(scope="module")
def suite() -> str:
    return "bookworm"


@pytest.fixture(scope="module")
def lab(suite: str, network: Network) -> Iterator[Site]:
    with site(network, suite, debs.of_release(last_release(TREE), suite)) as made:
        yield made


def points(lab: Site) -> set[int]:
    found = lab.server.get(SERIES) or []
    return {when for series in found for value, when in series["datapoints"] if value}


def events(lab: Site) -> set[tuple[int, str]]:
    return {(it["id"], it["message"]) for it in lab.server.get("event?page_size=1000")["results"]}


@pytest.fixture(scope="module")
def before(lab: Site) -> SimpleNamespace:
    """What the old release had. The server is upgraded afterwards."""
    server = lab.server
    login = {"username": "admin", "password": PASSWORD}
    had = SimpleNamespace(
        request=lab.set_flag("noout"),
        token=server.admin.post("auth/token", login).json()["token"],
        points=wait_for(lambda: points(lab)),
        events=events(lab),
        files=server.run(OWN_FILES),
        daemons=lab.host.run(DAEMONS),
        master=master_command(server),
    )
    install(server, "calamari-server")
    wait_for(lambda: server.get("cluster"))
    return had


def test_the_new_server_has_the_settings_logins_and_data_of_the_old(lab, before):
    server = lab.server
    assert f"cthulhu {__version__}," in server.ctl("status")
    assert server.run(OWN_FILES) == before.files
    assert server.get("user/me")["username"] == "admin", "the session is still valid"
    server.admin.cookies.clear()
    by_token = server.admin.get("user/me", {"Authorization": f"Token {before.token}"})
    assert by_token.status_code == 200
    server.admin.login("admin", PASSWORD)
    assert server.get(f"request/{before.request}")["state"] == "complete"
    assert events(lab) >= before.events
    assert points(lab) >= before.points
    assert server.wait_until_ready("lab", 600) == lab.fsid


def test_salt_master_stays_the_stock_one(lab, before):
    assert "/bin/salt-master" in before.master
    assert "/bin/salt-master" in master_command(lab.server)


def test_the_host_gets_the_new_agent_while_it_has_the_old_package(lab, before):
    path = f"server/{lab.host.fqdn}"
    wait_for(lambda: lab.server.get(path)["agent"]["version"] == calamari_agent.__version__)
    lab.set_flag("noscrub")


def test_the_host_stays_managed_with_the_new_package_and_its_daemons_run_on(lab, before):
    host, started = lab.host, "systemctl show --property=InvocationID salt-minion"
    minion = host.run(started)
    install(host, "calamari-agent")
    assert host.run(started) != minion
    lab.set_flag("nodeep-scrub")
    lab.wait_for_the_doctor()
    assert lab.server.get(f"server/{host.fqdn}")["managed"]
    assert host.run(DAEMONS) == before.daemons
    assert troubled(lab.server, *SERVICES) + troubled(host, "salt-minion") == []

"""The packages are installed by docs/install.md, and the server gets a standby by docs/server.md:
under systemd, behind nginx, with keepalived and PostgreSQL. Each test goes on where the last ended."""

from __future__ import annotations

import time
from collections.abc import Iterator

import pytest

from tests.fixtures.guests.machine import wait_for
from tests.fixtures.guests.network import ADDRESS as BRIDGE
from tests.fixtures.guests.network import Network
from tests.fixtures.guests.server import ADDRESS as VIRTUAL
from tests.fixtures.guests.server import FQDN, INSTALL, NGINX, Server, install
from tests.fixtures.guests.site import KEPT, network
from tests.fixtures.guests.small_site import SERVICES, Site, master_command, site, troubled
from tests.fixtures.packages import fetched
from tests.fixtures.private_postgres import PrivatePostgres
from tests.fixtures.systemd import cgroups

from .two_servers import inside

__all__ = ["network"]

pytestmark = [
    pytest.mark.slow,
    pytest.mark.rotating,
    pytest.mark.timeout(3600),
    pytest.mark.skipif(bool(KEPT), reason="it changes the server's addresses"),
]

ONE, TWO = "192.0.2.21", "192.0.2.22"
FILE = "/root/standby.join"
CURL = f"curl -fsS --max-time 2 --cacert /root/server.crt https://{FQDN}"


@pytest.fixture(scope="module")
def suite() -> str:
    return "bookworm"


@pytest.fixture(scope="module")
def lab(suite: str, network: Network) -> Iterator[Site]:
    with site(network, suite) as made:
        yield made


@pytest.fixture(scope="module")
def postgres(network: Network) -> Iterator[PrivatePostgres]:
    """On the bridge's own address, which stands for a third machine."""
    made = PrivatePostgres(5432, BRIDGE)
    try:
        with inside(network.namespace):
            made.start()
            made.create_database()
        yield made
    finally:
        made.destroy()


@pytest.fixture(scope="module")
def two(suite: str, network: Network, lab: Site, postgres: PrivatePostgres) -> Iterator[Server]:
    one = lab.server
    with cgroups.subtree() as cgroup:
        two = Server(network, "standby", TWO).create(suite, cgroup).boot()
        add_keepalived(two, one)
        one.ctl("mgr-module", "install", "--cluster", lab.fsid)
        one.run(
            f"""
            systemctl stop calamari.target
            CALAMARI_PASSWORD=$(cat) calamari-ctl database move postgresql://calamari@{BRIDGE}/calamari
            systemctl start calamari.target""",
            postgres.password,
        )
        one.set_addresses(ONE, VIRTUAL)
        wait_for(lambda: one.succeeds("true"))
        addresses = "--address", ONE, "--standby-address", TWO, "--virtual-address", VIRTUAL
        said = one.ctl("standby", "prepare", FILE, *addresses)
        one.set_addresses(ONE)
        one.run(printed_commands(said))

        install(two, "calamari-server")
        two.run(f"{INSTALL} nginx")
        copied = one.run(f"tar -cP {FILE} /etc/calamari/tls {NGINX} | base64")
        two.run("base64 -d | tar -xP; systemctl restart nginx", copied)
        said = two.ctl("standby", "join", FILE)
        # So that hosts meet the lean salt-master under its unit, too
        two.run(r"sed -i '/^\[salt_gateway\]/a lean_master = true' /etc/calamari/calamari.conf")
        two.run(printed_commands(said))
        yield two


def add_keepalived(bare: Server, *others: Server) -> None:
    """The images' repository does not have it."""
    status = bare.directory / "dpkg-status"
    status.write_text(bare.run("cat /var/lib/dpkg/status"))
    (bare.network.served / "keepalived").symlink_to(fetched(("keepalived",), bare.suite, status))
    for server in (bare, *others):
        source = f"deb [trusted=yes] http://{BRIDGE}/keepalived ./\n"
        server.write("/etc/apt/sources.list.d/keepalived.list", source)
        server.run(f"apt-get -qq update; {INSTALL} keepalived")


def printed_commands(said: str) -> str:
    return "\n".join(line for line in said.splitlines() if line.startswith("  "))


def states(lab: Site) -> dict[str, str]:
    """The state of each server, or its problem."""
    if not lab.host.succeeds(f"{CURL}/api/v2/auth/login"):
        return {}
    rows = lab.server.get("management_server") or []
    return {row["id"]: row["problem"] or row["state"] for row in rows}


def wait_for_states(lab: Site, **wanted: str) -> None:
    wait_for(lambda: (now := states(lab)) == wanted or print(now), 300)


def has_virtual_address(server: Server) -> bool:
    return f" {VIRTUAL}/" in server.run("ip -o address")


def test_the_installed_server_serves_its_pages_and_manages_a_host(lab):
    assert "/assets/" in lab.host.run(f"{CURL}/ --max-time 60 -L -H Accept:text/html")
    assert lab.host.run(f"curl -s -o /dev/null -w %{{redirect_url}} http://{FQDN}/") == (
        f"https://{FQDN}/"
    )
    assert "salt gateway: connected" in lab.server.ctl("status")
    lab.set_flag("noout")
    lab.wait_for_the_doctor()
    assert "/bin/salt-master" in master_command(lab.server)
    assert troubled(lab.server, *SERVICES) + troubled(lab.host, "salt-minion") == []


def test_the_standby_becomes_ready_and_refuses_calls(lab, two):
    wait_for_states(lab, calamari="active", standby="standby")
    assert f"server standby {TWO} (this server): standby\n" in two.ctl("status")
    assert (has_virtual_address(lab.server), has_virtual_address(two)) == (True, False)
    direct = f"{CURL}/api/v2/cluster --max-time 60 --no-fail --resolve {FQDN}:443:{TWO}"
    assert '"standby"' in lab.host.run(direct)
    assert "lean_master" in master_command(two)
    for server in (lab.server, two):
        assert troubled(server, *SERVICES, "keepalived") == []
        assert server.run("stat -c '%U:%G %a' /etc/calamari/calamari.conf") == "root:calamari 640\n"


def test_the_hosts_metrics_reach_the_standby(two):
    series = "/var/lib/calamari/graphite/whisper/servers/ceph1_example_com/memory/MemTotal.wsp"
    wait_for(lambda: two.succeeds(f"test -s {series}"))


def test_the_standby_takes_over_after_a_power_cut(lab, two):
    request = lab.set_flag("noscrub")
    lab.server.cut_power()
    began = time.monotonic()
    wait_for(lambda: states(lab).get("standby") == "active", 120, 0.2)
    print(f"The API answered again after {time.monotonic() - began:.0f} s")
    assert lab.server.get(f"request/{request}")["state"] == "complete"
    lab.set_flag("nodeep-scrub")
    wait_for(lambda: lab.host.succeeds("ceph orch host ls | grep ceph1"))
    assert troubled(two, *SERVICES, "keepalived") == []


def test_the_first_server_boots_as_the_standby_and_takes_over_when_asked(lab, two):
    one = lab.server.boot()
    wait_for_states(lab, calamari="standby", standby="active")
    assert troubled(one, *SERVICES, "keepalived") == []
    assert two.ctl("standby", "switchover") == "calamari is active\n"
    wait_for_states(lab, calamari="active", standby="standby")
    assert (has_virtual_address(one), has_virtual_address(two)) == (True, False)
    lab.set_flag("nobackfill")

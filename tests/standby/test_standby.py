"""Two servers as their operator uses them."""

from __future__ import annotations

import signal
import stat
import time
from datetime import UTC, datetime
from pathlib import Path

import pytest
import whisper

from calamari_agent.protocol.connections import is_servers_minion
from calamari_client import Client
from calamari_demo.api_client import ApiClient
from calamari_demo.server import ADMIN
from tests.fixtures.whisper_files import is_created

from .takeovers import cluster_with_standby, executed_weights, orch_works
from .two_servers import VIRTUAL

pytestmark = [pytest.mark.slow, pytest.mark.rotating, pytest.mark.timeout(600)]


@pytest.fixture(scope="module")
def both(new_path):
    with cluster_with_standby(new_path("standby")) as made:
        yield made


@pytest.fixture
def servers(both):
    return both[0]


def messages(servers):
    rows = servers.managed.admin.get("event?page_size=1000").json()["results"]
    return [row["message"] for row in rows]


def switch_over(servers):
    """Returns the active server and the standby."""
    old, new = servers.wait_until_both_are_ready()
    assert old.ctl("standby", "switchover").stdout == f"{new.name} is active\n"
    assert servers.wait_until_both_are_ready() == (new, old)
    return new, old


def test_status_shows_both_servers_on_each(servers):
    active, standby = servers.wait_until_both_are_ready()
    here, there = active.ctl("status").stdout, standby.ctl("status").stdout
    assert f"server {active.name} {active.own_address} (this server): active since" in here
    assert "salt gateway: connected" in here
    assert f"server {standby.name} {standby.own_address} (this server): standby\n" in there


def test_the_standby_answers_no_call_and_changes_nothing(servers):
    _, standby = servers.wait_until_both_are_ready()
    client = ApiClient(standby.server.url)
    client.cookies = dict(servers.managed.admin.cookies)
    reply = client.post("auth/token", {"name": "never"})
    assert (reply.status_code, reply.json()["code"]) == (503, "standby")
    assert client.get("info").status_code == 200
    assert "is running on" in standby.ctl("clear", "--yes-i-am-sure", check=False).stderr


def test_the_secrets_are_private(servers):
    home = servers.second.server.directory
    for path in (Path(servers.file), home / "calamari.conf", *home.glob("state/*.[kp]e[ym]")):
        assert stat.S_IMODE(path.stat().st_mode) == 0o600, path
    assert servers.postgres.password not in servers.managed.admin.get("audit").text


def test_a_switchover_keeps_the_session_and_ceph_orch(both):
    servers, lab = both
    manager = lab.ceph("mgr", "dump")["active_gid"]
    active, standby = switch_over(servers)
    assert (active.has_virtual_address(), standby.has_virtual_address()) == (True, False)
    lab.until(lambda: orch_works(lab))
    lab.wait_for_request(lab.admin.patch(lab.path("osd/0"), {"reweight": 0.5}))
    assert lab.ceph("mgr", "dump")["active_gid"] == manager, "the manager was not restarted"
    assert (
        f"Calamari server {active.name} has taken over from {standby.name} (switchover)"
        in messages(servers)
    )
    assert "active already" in standby.ctl("standby", "switchover", "--to", active.name).stdout


def test_a_connection_works_after_a_takeover_and_only_the_active_server_has_its_keyring(both):
    servers, lab = both
    old, new = servers.wait_until_both_are_ready()
    files = {
        "ceph_conf": lab.says("config generate-minimal-conf"),
        "keyring": lab.says("auth get-or-create client.remote mon 'allow rw' mgr 'allow rw'"),
    }
    path = f"connection/{lab.fsid}"

    def change_is_made_by(weight):
        lab.until(lambda: lab.admin.get(path).json()["state"] == "connected")
        return lab.wait_for_request(lab.admin.patch(lab.path("osd/0"), {"reweight": weight}))[
            "server"
        ]

    assert lab.admin.post("connection", files).status_code == 201
    try:
        first = change_is_made_by(0.6)
        switch_over(servers)
        second = change_is_made_by(0.7)
        assert first != second, "each server's minion has a journal of its own"
        assert all(name.startswith("calamari-server-") for name in (first, second))
        kept = [(each.server.directory / "run/connections").exists() for each in (old, new)]
        assert kept == [False, True]
    finally:
        assert lab.admin.delete(path).status_code == 204


def test_an_open_incident_and_the_past_are_kept_when_the_active_server_is_lost(both):
    servers, lab = both
    old, new = servers.wait_until_both_are_ready()

    def get(path):
        """On a new connection, because one to the lost server would be reset."""

        def answered():
            reply = servers.call("GET", lab.path(path))
            return [reply.json()] if reply and reply.status_code == 200 else None

        return servers.managed.wait_for(answered, 60, 0.5)[0]

    def explained():
        rows = get("incident")
        return [it for it in rows if "flag:pause" in [each["id"] for each in it["suspects"]]]

    since = f"{datetime.now(UTC):%Y-%m-%dT%H:%M:%S.%fZ}"
    lab.says("osd pool create blocked 1")  # without a pool, the flag blocks nothing
    lab.says("osd set pause")
    try:
        lab.until(explained)
        (before,) = explained()
        path = f"incident/{before['id']}"
        evidence, timeline = get(f"{path}/evidence"), get(f"{path}/timeline")
        old.power_off()
        try:
            servers.managed.wait_for(lambda: servers.states().get(new.name) == "active", 90, 0.5)
            rounds = len(get(f"{path}/evidence"))
            lab.until(lambda: len(get(f"{path}/evidence")) > rounds)
        finally:
            old.power_on()
        assert [(it["id"], it["ended_at"]) for it in explained()] == [(before["id"], None)]
        assert get(f"{path}/evidence")[: len(evidence)] == evidence
        assert {it["text"] for it in timeline} <= {it["text"] for it in get(f"{path}/timeline")}
        assert any("pause" in (it["after"] or "") for it in get(f"difference?since={since}"))
    finally:
        lab.says("osd unset pause")
    assert servers.wait_until_both_are_ready() == (new, old)


def test_the_client_makes_a_change_while_the_active_server_is_lost(both):
    servers, lab = both
    old, new = servers.wait_until_both_are_ready()
    login = {"username": ADMIN, "password": servers.first.server.password()}
    token = lab.admin.post("auth/token", login).json()["token"]
    client = Client(lab.admin.url, token, allow_http=True)
    old.power_off()
    try:
        assert client.patch(lab.path("osd/0"), {"reweight": 0.25}, wait_timeout=120).changed
    finally:
        old.power_on()
    assert executed_weights(lab)[0.25] == 1
    assert servers.wait_until_both_are_ready() == (new, old)


def test_an_accepted_key_moves_along_and_a_deleted_one_does_not_come_back(servers):
    def keys(machine):
        return machine.salt.master_dir / "pki"

    def of_hosts(names):
        """The servers' own minions have keys once an earlier test has made a connection."""
        return {name for name in names if not is_servers_minion(name)}

    def pretend_pending(machine, name):
        text = (keys(machine) / "minions/n1.rack.demo").read_text()
        (keys(machine) / "minions_pre" / name).write_text(text)

    active, _ = servers.wait_until_both_are_ready()
    admin = servers.managed.admin
    pretend_pending(active, "by-api")
    pretend_pending(active, "by-salt-key")
    active.salt.salt_key("--yes", "--accept=by-salt-key")
    assert admin.patch("key/by-api", {"status": "accepted"}).status_code == 204
    assert "by-api" in servers.postgres.query("SELECT id FROM cthulhu_minion_key")
    switch_over(servers)
    accepted = {"by-api", "by-salt-key", "n1.rack.demo"}
    assert of_hosts(row["id"] for row in admin.get("key?status=accepted").json()) == accepted
    for name in ("by-api", "by-salt-key"):
        assert admin.delete(f"key/{name}").status_code == 204
    switch_over(servers)
    assert of_hosts(path.name for path in keys(active).glob("minions/*")) == {"n1.rack.demo"}


def test_metrics_reach_both_and_a_server_that_was_down_catches_up(servers):
    def points(machine, name, since, until):
        path = machine.server.directory / "state/graphite/whisper" / f"{name}.wsp"
        found = whisper.fetch(str(path), since, until) if is_created(path) else None
        return [value for value in (found[1] if found else ()) if value is not None]

    active, standby = servers.wait_until_both_are_ready()
    host, own = "servers/n1_rack_demo/loadavg/01", "calamari/cthulhu/rss_bytes"
    began = time.time()
    wanted = [(machine, name) for machine in (active, standby) for name in (host, own)]
    servers.managed.wait_for(lambda: all(points(*it, began, time.time()) for it in wanted), 180, 2)
    standby.power_off()
    began = time.time()
    time.sleep(75)
    until = time.time()
    assert (
        f"Standby server {standby.name} cannot take over: no contact"
        in servers.managed.wait_for(
            lambda: [each for each in messages(servers) if each.startswith("Standby")], 30, 1
        )
    )
    refused = active.ctl("standby", "switchover", check=False)
    assert "cannot take over: no contact" in refused.stderr
    standby.power_on()
    servers.managed.wait_for(lambda: len(points(standby, host, began, until)) >= 6, 180, 2)
    recovered = f"Standby server {standby.name} can take over again"
    servers.managed.wait_for(lambda: recovered in messages(servers), 120, 1)


def test_a_server_without_the_address_hands_over(servers):
    old, new = servers.wait_until_both_are_ready()
    with old.without("keepalived"):
        servers.managed.wait_for(lambda: servers.states().get(new.name) == "active", 90, 0.5)
    assert servers.wait_until_both_are_ready() == (new, old)
    handed = f"Calamari server {old.name} hands over: keepalived has not brought up {VIRTUAL}"
    assert handed in messages(servers)


def test_a_standby_that_could_not_serve_is_not_ready(servers):
    def is_refused(why):
        servers.managed.wait_for(lambda: why in servers.states().get(standby.name, ""), 60, 0.5)
        assert why in active.ctl("standby", "switchover", check=False).stderr

    active, standby = servers.wait_until_both_are_ready()
    with standby.without("keepalived"):
        is_refused("keepalived is not running")
    standby.signal(signal.SIGSTOP, "salt-master")
    try:
        is_refused("does not answer")
    finally:
        standby.signal(signal.SIGCONT, "salt-master")
    assert servers.wait_until_both_are_ready() == (active, standby)


def test_while_the_database_is_down_neither_is_active(both):
    servers, lab = both
    servers.wait_until_both_are_ready()
    servers.postgres.stop()
    try:
        servers.managed.wait_for(
            lambda: not any(it.has_virtual_address() for it in servers.machines), 30
        )
    finally:
        servers.postgres.start()
    servers.wait_until_both_are_ready()
    lab.until(lambda: orch_works(lab))


def test_mistakes_in_setting_up_are_refused_with_their_cause(servers):
    first, second = servers.first, servers.second
    servers.wait_until_both_are_ready()
    before = first.server.config.read_text()

    def prepare(own, other):
        addresses = "--address", own, "--standby-address", other, "--virtual-address", VIRTUAL
        return first.ctl("standby", "prepare", f"{servers.file}2", *addresses, check=False).stderr

    assert "is not an IP address" in prepare("10.88.0.251/24", second.own_address)
    assert "must differ" in prepare(VIRTUAL, second.own_address)
    assert "No interface of this server has" in prepare("10.88.0.9", second.own_address)
    assert "standby remove two" in prepare(first.own_address, "10.88.0.9")
    assert "is running" in first.ctl("standby", "remove", "two", check=False).stderr
    assert "runs here" in second.ctl("standby", "join", servers.file, check=False).stderr
    assert first.server.config.read_text() == before


def test_a_standby_is_replaced(servers):
    first, second = servers.first, servers.second
    if servers.wait_until_both_are_ready()[0] is second:
        switch_over(servers)
    second.power_off()
    servers.managed.wait_for(lambda: servers.states().get("two") == "no_contact", 30, 1)
    first.ctl("standby", "remove", "two")
    assert servers.states() == {"one": "active"}
    second.mend()
    second.ctl("standby", "join", servers.file, "--name", "two", "--yes-i-am-sure")
    second.power_on()
    switch_over(servers)

"""A server without any agent shows and changes a cluster that it has the addresses and a key of."""

from __future__ import annotations

import signal
import stat
import subprocess
import time

import pytest

from calamari_agent.protocol.conf_files import parse
from tests.fixtures.changes import carried_out, ceph_json, create_pool
from tests.fixtures.connected import access_to, connected
from tests.fixtures.secret_search import SecretSearch

pytestmark = [pytest.mark.slow, pytest.mark.blocking("ceph20"), pytest.mark.rotating("ceph18")]


@pytest.fixture(scope="module")
def site(bare, ceph):
    """It begins read-only. The tests below depend on their order only for that."""
    with connected(bare, ceph, "read_only") as stack:
        yield stack


def own(site):
    return site.admin.get(f"connection/{site.fsid}").json()


def make_writable(site):
    """Runs the command that the connection shows, as an operator would."""
    if command := own(site)["more_caps"].get("manage"):
        environment = {"CEPH_CONF": str(site.cluster.conf)}
        subprocess.run(
            ["env", *map("=".join, environment.items()), "sh", "-c", command], check=True
        )
        site.wait_for(lambda: own(site)["profile"] == "manage", why="the new caps are noticed")


@pytest.mark.smoke
def test_hosts_and_daemons_come_from_cephs_metadata(site):
    rows = site.admin.get(site.cluster_path("server")).json()
    assert {(row["fqdn"], row["managed"]) for row in rows} == {
        (f"node{n}", False) for n in (1, 2, 3)
    }
    first = {(each["type"], each["id"], each["running"]) for each in rows[0]["services"]}
    assert first >= {("mon", "a", True), ("mgr", "x", True), ("osd", "0", True)}
    assert [row["server"] for row in site.admin.get(site.cluster_path("mon")).json()] == [
        row["fqdn"] for row in rows
    ]


@pytest.mark.smoke
def test_health_pgs_options_and_the_log_are_read(site):
    get = lambda rest: site.admin.get(site.cluster_path(rest)).json()  # noqa: E731
    assert get("health")["status"].startswith("HEALTH_")
    assert get("pg?limit=1")["count"] == ceph_json(site, "status")["pgmap"]["num_pgs"]
    assert get("config/osd_pool_default_size")["value"] == "3"
    site.ceph("log", "seen through a connection")
    site.wait_for(lambda: "seen through a connection" in get("log?lines=20")["lines"])


def test_a_change_in_a_shell_is_shown_within_two_seconds(site):
    path = site.cluster_path("osd/0")
    try:
        site.cluster.command("osd set", key="norebalance")
        site.cluster.command("osd out", ids=["0"])
        site.wait_for(lambda: not site.admin.get(path).json()["in"], timeout=2)
    finally:
        site.cluster.command("osd in", ids=["0"])
        site.cluster.command("osd unset", key="norebalance")


def test_a_read_only_key_refuses_changes_until_its_caps_are_extended(site, pool_name):
    cluster = site.admin.get(f"cluster/{site.fsid}").json()
    assert (cluster["connected"], cluster["read_only"]) == (
        True,
        "The key of client.conn-read_only is read-only",
    )
    refused = site.admin.post(site.cluster_path("pool"), {"name": pool_name, "pg_num": 4})
    assert (refused.status_code, refused.json()["code"]) == (409, "missing_cap")
    assert refused.json()["errors"]["command"] == [own(site)["more_caps"]["manage"]]
    assert site.admin.get("request").json()["results"] == []
    make_writable(site)
    assert site.admin.get(f"cluster/{site.fsid}").json()["read_only"] is None
    pool = create_pool(site, pool_name)
    # This key cannot list the pool's objects, so it is not known to be empty
    path = site.cluster_path(f"pool/{pool['id']}")
    refused = site.admin.delete(path).json()
    assert (refused["code"], "auth import" in refused["detail"]) == ("confirmation_required", True)
    confirm = site.admin.get(f"{path}/deletion").json()["confirm"]
    carried_out(site, site.admin.post(f"{path}/command/remove", {"confirm": confirm}))


@pytest.mark.smoke
def test_the_key_is_in_no_reply_and_in_no_file_but_its_private_keyring(site):
    keyring = site.server.directory / "run/connections" / site.fsid / "keyring"
    key = parse(keyring.read_text())["client.conn-read_only"]["key"]
    assert stat.S_IMODE(keyring.stat().st_mode) == 0o600
    for path in ("connection", "audit", "event"):
        reply = site.admin.get(path)
        assert reply.status_code == 200
        assert key[16:-2] not in reply.text
    search = SecretSearch(site.server.directory, site.salt.directory)
    search.add_key(key, "key")
    assert search.found() == {("key", keyring)}


@pytest.mark.parametrize(
    ("change", "field", "cause"),
    [
        ({"mon_host": "127.0.0.1:1"}, "mon_host", "monitors_unreachable"),
        ({"user": "nobody"}, "key", "authentication_failed"),
    ],
)
def test_a_wrong_address_or_user_is_named_and_changes_nothing(site, change, field, cause):
    before, began = own(site), time.monotonic()
    reply = site.admin.patch(f"connection/{site.fsid}", change).json()
    assert time.monotonic() - began < 10
    assert (reply["code"], reply["field"], reply["errors"]["cause"]) == (
        "cannot_connect",
        field,
        [cause],
    )
    assert own(site) | {"checked_at": 0} == before | {"checked_at": 0}


def test_a_cluster_is_connected_only_once(site):
    reply = site.admin.post("connection", access_to(site.cluster, "manage"))
    site.cluster.command("auth del", entity="client.conn-manage")
    assert (reply.status_code, reply.json()["field"]) == (409, "mon_host")


def test_all_options_are_described_without_an_admin_socket(site):
    path = site.cluster_path("config_option?all=true&name=osd_max_backfills")
    # They take 2,000 commands. If that is too long for one call, the next gets the late reply
    site.wait_for(lambda: site.admin.get(path).status_code != 503, 90)
    assert [row["type"] for row in site.admin.get(path).json()] == ["uint"]


@pytest.mark.parametrize("name", ["cthulhu", "calamari-minion"])
def test_a_request_completes_although_a_process_is_killed(site, pool_name, name):
    make_writable(site)
    reply = site.admin.post(site.cluster_path("pool"), {"name": pool_name, "pg_num": 4})
    site.restart(name, signal.SIGKILL)
    carried_out(site, reply, 120)
    site.wait_for(lambda: own(site)["state"] == "connected", 60)


def test_a_cluster_that_was_forgotten_comes_back(site):
    assert site.admin.delete(f"cluster/{site.fsid}").status_code == 204
    site.wait_for(lambda: site.admin.get(site.cluster_path("osd")).status_code == 200)

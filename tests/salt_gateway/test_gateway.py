"""The gateway beside a real master and real minions."""

from __future__ import annotations

import socket
import stat
import struct
import subprocess
import sys
import time
from collections.abc import Iterator
from pathlib import Path

import pytest

from calamari_demo import processes
from calamari_demo.ceph_cluster import CephCluster
from calamari_demo.salt_cluster import SaltCluster
from calamari_demo.salt_master import fingerprint
from tests.fixtures.agent import GatewayClient, GatewayProcess, new_jid
from tests.fixtures.ceph import NewPath

pytestmark = [pytest.mark.slow, pytest.mark.rotating("ceph20")]


@pytest.mark.smoke
def test_the_socket_is_private(gateway: GatewayProcess) -> None:
    assert stat.S_IMODE(gateway.socket.stat().st_mode) == 0o600


def test_the_master_is_up_and_its_version_known(gateway_client: GatewayClient) -> None:
    answer = gateway_client.ok("master")
    assert answer["up"] is True
    assert answer["error"] is None
    assert answer["version"].startswith("300")
    # Each client is told on its own, too
    assert gateway_client.wait_event("master", lambda state: state["up"])


@pytest.mark.smoke
def test_a_job_under_our_own_id_returns_on_the_bus_and_is_in_the_job_cache(
    ceph: CephCluster, gateway_client: GatewayClient
) -> None:
    minion, jid = ceph.hosts[0].fqdn, new_jid()
    answer = gateway_client.ok("publish", minions=[minion], fun="ceph.get_boot_time", jid=jid)
    assert answer == {"jid": jid, "minions": [minion], "unknown": []}
    data = gateway_client.wait_event(f"salt/job/{jid}/ret/{minion}")
    assert data["success"] is True
    cached = gateway_client.ok("job", jid=jid)
    assert cached == {minion: {"return": data["return"], "success": True, "retcode": 0}}
    assert gateway_client.ok("job", jid=new_jid()) == {}


def test_arguments_and_compressed_objects_cross_whole(
    ceph: CephCluster, gateway_client: GatewayClient
) -> None:
    data = gateway_client.run(
        ceph.hosts[0].fqdn, "ceph.get_cluster_object", "ceph", "osd_map", compress=True
    )
    assert isinstance(data["return"]["data"], bytes)
    assert data["return"]["encoding"] == "zlib+json"


def test_an_error_on_the_minion_is_told_in_words(
    ceph: CephCluster, gateway_client: GatewayClient
) -> None:
    data = gateway_client.run(ceph.hosts[0].fqdn, "ceph.get_cluster_object", "ceph", "nonsense")
    assert data["success"] is False
    assert "no cluster object 'nonsense'" in data["return"]


@pytest.mark.smoke
@pytest.mark.parametrize(
    "function", ["cmd.run", "ceph._settings", "ceph.nonsense", "state.apply", "test.echo", ""]
)
def test_a_function_that_is_not_on_the_list_is_refused(
    ceph: CephCluster, gateway_client: GatewayClient, function: str
) -> None:
    kind, error = gateway_client.call(
        "publish", minions=[ceph.hosts[0].fqdn], fun=function, arg=["id"], jid=new_jid()
    )
    assert (kind, error["code"]) == ("error", "function_not_allowed")


@pytest.mark.parametrize(
    "given",
    [
        {"jid": "1"},
        {"jid": None},
        {"minions": "*"},
        {"minions": []},
        {"minions": [7]},
        {"arg": {}},
        {"kwarg": []},
        {"fun": 7},
    ],
)
def test_arguments_that_make_no_sense_are_refused(
    ceph: CephCluster, gateway_client: GatewayClient, given: dict[str, object]
) -> None:
    sound = {"minions": [ceph.hosts[0].fqdn], "fun": "test.ping", "jid": new_jid()}
    kind, error = gateway_client.call("publish", **{**sound, **given})
    assert (kind, error["code"]) == ("error", "invalid")


def test_an_event_of_ours_is_heard_on_the_master_s_bus(
    salt_cluster: SaltCluster, gateway_client: GatewayClient
) -> None:
    """As a reactor hears it: by `salt-run state.event`, which says nothing until it does."""
    config = str(salt_cluster.master_config.parent)
    program = [sys.executable, str(Path(sys.prefix) / "bin/salt-run"), "-c", config]
    words = [*program, "state.event", "calamari/*", "count=1"]
    with subprocess.Popen(words, stdout=subprocess.PIPE, text=True) as listener:
        deadline = time.monotonic() + 60
        while listener.poll() is None and time.monotonic() < deadline:
            data = {"message": "Added server node1", "severity": "INFO", "tags": {}}
            gateway_client.ok("fire", tag="calamari/ceph/server/added", data=data)
            time.sleep(0.5)
        listener.kill()
        assert listener.stdout is not None
        heard = listener.stdout.read()
    assert "calamari/ceph/server/added" in heard
    assert "Added server node1" in heard


@pytest.mark.parametrize("tag", ["salt/job/1/ret/node1", "ceph/server", "minion_start", "x", ""])
def test_no_event_can_be_taken_for_one_of_salt_or_an_agent(
    gateway_client: GatewayClient, tag: str
) -> None:
    kind, error = gateway_client.call("fire", tag=tag, data={})
    assert (kind, error["code"]) == ("error", "invalid")


def test_a_minion_that_nobody_knows_is_no_success(
    ceph: CephCluster, gateway_client: GatewayClient
) -> None:
    kind, error = gateway_client.call(
        "publish", minions=["nobody.example.com"], fun="test.ping", jid=new_jid()
    )
    assert (kind, error["code"]) == ("error", "no_minion")
    known = ceph.hosts[0].fqdn
    answer = gateway_client.ok(
        "publish", minions=[known, "nobody.example.com"], fun="test.ping", jid=new_jid()
    )
    assert (answer["minions"], answer["unknown"]) == ([known], ["nobody.example.com"])


def test_an_id_is_never_taken_for_a_pattern(gateway_client: GatewayClient) -> None:
    kind, error = gateway_client.call("publish", minions=["*"], fun="test.ping", jid=new_jid())
    assert (kind, error["code"]) == ("error", "no_minion")
    assert gateway_client.call("key_delete", id="*")[1]["code"] == "not_found"
    assert gateway_client.call("key_set", id="*", status="accepted")[1]["code"] == "not_found"


def test_bad_frames_do_not_end_a_conversation_and_oversize_ones_do(
    gateway: GatewayProcess, gateway_client: GatewayClient
) -> None:
    gateway_client.send_raw(b"\xc1garbage")
    assert gateway_client.wait_event("error", lambda error: error["code"] == "bad_frame")
    gateway_client.send({"not": "a call"})
    gateway_client.send([1, "keys"])
    assert gateway_client.ok("master")["up"] is True
    with socket.socket(socket.AF_UNIX) as other:
        other.connect(str(gateway.socket))
        other.sendall(struct.pack(">I", 1 << 31))
        other.settimeout(10)
        while other.recv(1 << 16):
            pass
    assert gateway_client.ok("master")["up"] is True


def test_a_client_that_stops_reading_does_not_hinder_the_others(
    ceph: CephCluster, gateway: GatewayProcess, gateway_client: GatewayClient
) -> None:
    with socket.socket(socket.AF_UNIX) as stuck:
        stuck.connect(str(gateway.socket))
        for _number in range(3):
            data = gateway_client.run(ceph.hosts[0].fqdn, "ceph.get_heartbeats")
            assert data["success"] is True


def test_keys_carry_the_fingerprints_that_the_minions_have(
    ceph: CephCluster, salt_cluster: SaltCluster, gateway_client: GatewayClient
) -> None:
    rows = {row["id"]: row for row in gateway_client.ok("keys")}
    for host in ceph.hosts:
        own = fingerprint(salt_cluster.minion_dir(host) / "pki" / "minion.pub")
        assert rows[host.fqdn]["status"] == "accepted"
        assert rows[host.fqdn]["fingerprint"] == own


@pytest.fixture
def stranger(salt_cluster: SaltCluster, tmp_path: Path) -> Iterator[str]:
    """A minion's key that waits to be accepted; only the key, as a minion would hand it in."""
    import salt.crypt

    name = "stranger.example.com"
    private, public = salt.crypt.gen_keys(2048)
    del private
    place = salt_cluster.master_dir / "pki" / "minions_pre" / name
    place.parent.mkdir(exist_ok=True)
    place.write_text(public)
    yield name
    for state in ("minions", "minions_pre", "minions_rejected"):
        (salt_cluster.master_dir / "pki" / state / name).unlink(missing_ok=True)


def test_a_key_is_accepted_only_with_the_fingerprint_that_was_seen(
    gateway_client: GatewayClient, stranger: str
) -> None:
    row = next(row for row in gateway_client.ok("keys") if row["id"] == stranger)
    assert row["status"] == "pre"
    wrong = "00" + row["fingerprint"][2:]
    kind, error = gateway_client.call("key_set", id=stranger, status="accepted", fingerprint=wrong)
    assert (kind, error["code"]) == ("error", "fingerprint_mismatch")
    assert row in gateway_client.ok("keys")
    assert gateway_client.ok(
        "key_set", id=stranger, status="accepted", fingerprint=row["fingerprint"].upper()
    ) == {"id": stranger, "status": "accepted"}
    assert gateway_client.call("key_set", id=stranger, status="rejected")[1]["code"] == (
        "invalid_transition"
    )
    assert gateway_client.ok("key_delete", id=stranger) == {}
    assert stranger not in {row["id"] for row in gateway_client.ok("keys")}
    assert gateway_client.call("key_delete", id=stranger)[1]["code"] == "not_found"


def test_a_key_is_rejected(gateway_client: GatewayClient, stranger: str) -> None:
    assert gateway_client.call("key_set", id=stranger, status="pre")[1]["code"] == "invalid"
    gateway_client.ok("key_set", id=stranger, status="rejected")
    row = next(row for row in gateway_client.ok("keys") if row["id"] == stranger)
    assert row["status"] == "rejected"


def test_a_second_gateway_on_the_same_socket_gives_up_with_a_word(
    gateway: GatewayProcess, gateway_client: GatewayClient
) -> None:
    import subprocess
    import sys

    done = subprocess.run(
        [sys.executable, "-m", "salt_gateway"],
        env={"CALAMARI_CONFIG": str(gateway.config), "PATH": "/usr/bin:/bin"},
        capture_output=True,
        text=True,
        timeout=60,
        check=False,
    )
    assert done.returncode == 1
    assert "Another salt-gateway already serves" in done.stderr
    assert "Traceback" not in done.stderr
    assert gateway_client.ok("master")["up"] is True


def test_sigterm_ends_it_cleanly_and_a_killed_one_blocks_nobody(
    salt_cluster: SaltCluster, new_path: NewPath
) -> None:
    made = GatewayProcess(new_path("gw"), salt_cluster.master_config)
    first = made.start()
    first.kill()
    first.wait(10)
    assert made.socket.exists()
    made.start()
    client = made.client()
    assert made.stop() == 0
    client.wait(lambda: client.ended, 5, "the end of the connection")
    assert not made.socket.exists()
    assert "Traceback" not in made.log()


def test_a_master_that_is_killed_and_started_again(
    ceph: CephCluster, salt_cluster: SaltCluster, gateway_client: GatewayClient
) -> None:
    import signal

    began = time.time()
    salt_cluster.stop_master(signal.SIGKILL)
    try:
        state = gateway_client.wait_event("master", lambda state: not state["up"], 10, began)
        assert "salt-master" in state["error"]
        refused = gateway_client.call(
            "publish", minions=[ceph.hosts[0].fqdn], fun="test.ping", jid=new_jid()
        )
        assert refused[1]["code"] == "master_down"
        assert gateway_client.ok("master")["up"] is False
    finally:
        processes.wait_until(lambda: not salt_cluster.pids()["salt-master"], 10)
        back = time.time()
        salt_cluster.start_master()
    gateway_client.wait_event("master", lambda state: state["up"], 60, back)
    gateway_client.wait_event("ceph/server", timeout=60, since=back)
    data = gateway_client.run(ceph.hosts[0].fqdn, "test.ping")
    assert data["return"] is True

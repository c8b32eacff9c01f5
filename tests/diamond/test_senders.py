"""carbon takes points only from its own machine and from accepted hosts."""

from __future__ import annotations

import subprocess
import sys
from dataclasses import replace
from pathlib import Path
from unittest.mock import Mock, patch

import pytest

from calamari_demo import processes
from cthulhu.base.clock import now
from cthulhu.config import ConfigError, Standby
from cthulhu.metrics.senders import Senders, write_senders
from cthulhu.persistence import lease, management_servers
from cthulhu.persistence import servers as stored_servers
from cthulhu.standby import waiting
from tests.fixtures.service.fake_hosts import wait_for
from tests.fixtures.service.rpc_calls import Service
from tests.metrics.carbons import Carbons

SERVER, HOST, STRANGER, OF_THE_SETTING = (
    "203.0.113.1",
    "203.0.113.2",
    "203.0.113.3",
    "203.0.113.130",
)
SEND = """
import socket, sys, time
source, port = sys.argv[1], int(sys.argv[2])
with socket.create_connection(("203.0.113.1", port), 20, (source, 0)) as wire:
    wire.sendall(f"from.n{source.rpartition('.')[2]} 1 {time.time():.0f}\\n".encode())
    wire.shutdown(socket.SHUT_WR)
    wire.recv(1)
"""
"""As Diamond does it, which counts a batch as sent unless this raises."""


def test_a_host_is_admitted_from_its_heartbeat_until_its_key_is_deleted(calls: Service) -> None:
    manager = calls.manager
    senders = Senders(manager.config)
    manager.key_watch.on_list([{"id": "node1", "status": "accepted"}])
    calls.server_says("node1")
    manager.hooks.on_tick()
    assert not senders.admits(HOST)

    calls.server_says("node1", addresses=[HOST, "2001:db8::2", "no address"])
    assert all(map(senders.admits, (HOST, f"::ffff:{HOST}", "2001:db8:0::2", "127.0.0.1")))
    assert not senders.admits(STRANGER)
    # For a restart, and for the standby
    wait_for(lambda: HOST in manager.store.run(stored_servers.load)[0].details["addresses"])

    manager.hooks.dispatch("salt/key", {"id": "node1", "act": "delete"})
    manager.hooks.on_tick()
    assert not senders.admits(HOST)


def test_the_standby_admits_the_same_hosts_even_while_its_salt_is_down(calls: Service) -> None:
    """The lease is a stand-in, which the other server holds. No salt-gateway listens."""
    store, stop = calls.manager.store, Mock(is_set=Mock(side_effect=[False, True]))
    config = replace(calls.manager.config, gateway_socket=calls.manager.config.run_dir / "none")
    calls.server_says("node1", addresses=[HOST])
    calls.server_says("node2", addresses=[STRANGER])
    wait_for(lambda: len(store.run(stored_servers.load)) == 2)
    store.run(management_servers.save_keys, {"node1": ["accepted", ""], "node2": ["rejected", ""]})
    store.run(management_servers.announce, "one", SERVER, "")
    seen = Mock(active="one", now=now(), record=Mock(keys_of="one", taken_at=None))
    own = Standby("two", "203.0.113.12", "203.0.113.10")
    with patch.object(waiting, "POLL", 0.01), patch.object(lease, "read", lambda: seen):
        assert not waiting.wait_until_active(config, own, Mock(store=store), stop)
    admitted = [*filter(Senders(config).admits, (SERVER, own.virtual_address, HOST, STRANGER))]
    assert admitted == [SERVER, own.virtual_address, HOST]


def test_a_mistyped_network_is_refused(tmp_path: Path) -> None:
    with pytest.raises(ConfigError, match="carbon_senders: 'ceph-hosts' is no address or network"):
        Carbons(
            tmp_path, 2003, settings={"carbon_senders": "203.0.113.0/24,ceph-hosts"}
        ).configure()


@pytest.mark.slow
@pytest.mark.blocking
def test_a_real_carbon_resets_the_connections_of_strangers(tmp_path: Path, port_band: int) -> None:
    """carbon has a network namespace of its own, in which all of 203.0.113.0/24 can send."""
    settings = {"carbon_bind": SERVER, "carbon_senders": "203.0.113.128/25"}
    carbons = Carbons(tmp_path, port_band + 580, settings=settings)
    carbons.configure()
    network = f'ip link set lo up && ip address add {SERVER}/24 dev lo && exec "$@"'
    argv = ["unshare", "--net", "sh", "-c", network, "sh"]
    argv += [sys.executable, "-u", "-m", "cthulhu.metrics.carbon_process"]
    environment = {"CALAMARI_CONFIG": str(carbons.config.path)}
    processes.spawn(tmp_path, "carbon-a", argv, log=carbons.log(), environment=environment)

    def send(source: str) -> bool:
        enter = ["nsenter", f"--net=/proc/{carbons.pid()}/ns/net"]
        words = [*enter, sys.executable, "-c", SEND, source, str(carbons.port)]
        return not subprocess.run(words, capture_output=True, check=False).returncode

    try:
        assert processes.wait_until(lambda: send(SERVER), 120), carbons.log().read_text()
        assert [send(it) for it in (HOST, STRANGER, OF_THE_SETTING)] == [False, False, True]
        write_senders(carbons.config, [HOST])
        assert [send(it) for it in (HOST, STRANGER)] == [True, False]
        last = carbons.whisper / "from/n2.wsp"
        assert processes.wait_until(last.exists, 60)
    finally:
        carbons.stop("a")
    assert {it.stem for it in (carbons.whisper / "from").iterdir()} == {"n1", "n2", "n130"}
    log = carbons.log().read_text()
    assert (log.count(f"Refused {STRANGER}:"), "Traceback" in log) == (1, False)

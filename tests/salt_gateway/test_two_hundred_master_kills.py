"""salt-gateway goes on working after each of 200 kills of salt-master. No Ceph is needed."""

from __future__ import annotations

import os
import random
import signal
import time
from collections import Counter
from collections.abc import Iterator
from concurrent.futures import ThreadPoolExecutor

import psutil
import pytest

from calamari_demo import ports, processes
from calamari_demo.cluster_spec import Host
from calamari_demo.salt_cluster import SaltCluster
from calamari_demo.salt_master import MASTER
from tests.fixtures.agent import GatewayClient, GatewayProcess, new_jid
from tests.fixtures.ceph import NewPath

pytestmark = [pytest.mark.slow, pytest.mark.soak, pytest.mark.timeout(6 * 3600)]

SEEDS = range(*map(int, os.environ.get("CALAMARI_KILL_SEEDS", "0:200").split(":")))
RESTART_EVERY = 20
"""Rounds between two restarts of the minion, which cost more than the rest of a round."""
LIMIT = 300


@pytest.fixture
def salt(new_path: NewPath) -> Iterator[SaltCluster]:
    place, band = new_path("kills"), ports.claim_band(10)
    host = Host("node1", "node1.calamari.demo", place / "ceph/run", place / "ceph/etc")
    made = SaltCluster(place, [host], band.start)
    made._settings = {"worker_threads": 1}  # each takes seconds of a core to start
    try:
        made.start()
        yield made
    finally:
        made.stop()
        band.release()


def wait_until_up(client: GatewayClient) -> None:
    assert processes.wait_until(lambda: client.ok("master")["up"], LIMIT, 0.2)


def publish(client: GatewayClient, host: Host, function: str, *arg: object) -> tuple[str, str]:
    """The job's id, and `ok` or the code of the error."""
    jid = new_jid()
    kind, value = client.call("publish", 60, minions=[host.fqdn], fun=function, arg=arg, jid=jid)
    return jid, "ok" if kind == "ok" else value["code"]


def wait_for_a_return(client: GatewayClient, salt: SaltCluster) -> None:
    """Salt drops jobs until the minion has connected again. One whose master keeps dying while it
    authenticates may never do so: that is no fault of the gateway."""
    (host,) = salt.hosts
    client.events.clear()

    def returned() -> bool:
        publish(client, host, "test.ping")
        return processes.wait_until(lambda: any("/ret/" in tag for _, tag, _ in client.events), 3)

    if not processes.wait_until(returned, 30):
        print("The minion has not connected again")
        salt.stop_minion(host, signal.SIGKILL)
        salt.start_minion(host)
        assert processes.wait_until(returned, LIMIT)


def one_round(seed: int, salt: SaltCluster, client: GatewayClient, gateway: int) -> str:
    """Returns what became of the job that was published just after the kill."""
    chance, (host,) = random.Random(seed), salt.hosts
    with_restart = seed % RESTART_EVERY == 0
    if with_restart:
        wait_for_a_return(client, salt)
    outstanding, outcome = publish(client, host, "ceph.selftest_wait", 5)
    assert outcome == "ok"
    if with_restart:
        salt.stop_minion(host, signal.SIGKILL)
        salt.start_minion(host)
    master = [process.pid for process in processes.find(salt.directory) if process.name == MASTER]
    chance.shuffle(master)
    time.sleep(chance.uniform(0, 0.5))
    # As on a loaded machine: the gateway loses the CPU in the middle of its work, and then sees the
    # closed sockets and its due timers in one iteration of the event loop
    interrupted = chance.random() < 0.5
    if interrupted:
        for _ in range(chance.randrange(300, 600)):
            client.send([-1, "master", {}])
        processes.wait_until(lambda: psutil.Process(gateway).status() == "running", 1, 0)
        time.sleep(chance.uniform(0.005, 0.03))
        processes.send(gateway, signal.SIGSTOP)
    for pid in master:
        processes.send(pid, signal.SIGKILL)
    if interrupted:
        salt.stop_master(signal.SIGKILL)
        time.sleep(chance.uniform(0, 0.7))
        processes.send(gateway, signal.SIGCONT)
    time.sleep(chance.choice([0, chance.uniform(0, 0.6)]))
    client.send([-1, "job", {"jid": outstanding}])
    client.send([-1, "fire", {"tag": "calamari/test", "data": {}}])
    with ThreadPoolExecutor(1) as thread:
        change = thread.submit(publish, client, host, "saltutil.find_job", outstanding)
        salt.stop_master(signal.SIGKILL)
        salt.start_master()
        _, outcome = change.result()
    assert outcome in ("ok", "master_down", "timeout")
    wait_until_up(client)
    client.ok("job", jid=outstanding)
    assert [row["id"] for row in client.ok("keys")] == [host.fqdn]
    return outcome


def test_the_gateway_answers_after_each_kill(salt: SaltCluster, new_path: NewPath) -> None:
    gateway = GatewayProcess(new_path("gw"), salt.master_config)
    process, client = gateway.start(), gateway.client()
    outcomes: Counter[str] = Counter()
    seed = None
    try:
        wait_until_up(client)
        for seed in SEEDS:
            outcomes[one_round(seed, salt, client, process.pid)] += 1
            files = len(os.listdir(f"/proc/{process.pid}/fd"))
            print(f"{time.strftime('%X')} seed {seed}: {files} open files, {outcomes}", flush=True)
            assert files < 100
        wait_for_a_return(client, salt)
    except (AssertionError, pytest.fail.Exception) as error:
        process.send_signal(signal.SIGABRT)  # prints its stacks
        process.wait(30)
        pytest.fail(f"Seed {seed}: {error}\n{gateway.log()[-12000:]}")
    assert gateway.stop() == 0
    assert "cthulhu.base.watchdog" not in gateway.log()

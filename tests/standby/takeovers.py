"""Failures of the active server during changes, and what must hold after them."""

from __future__ import annotations

import random
import re
import signal
import threading
import time
from collections import Counter
from collections.abc import Iterator
from contextlib import contextmanager
from itertools import count
from pathlib import Path
from uuid import uuid4

from tests.fixtures.deployed import Deployed, declare

from .two_servers import Machine, TwoServers, two_servers

FAILURES = {
    "killed": (Machine.power_off, Machine.power_on),
    "frozen": (Machine.freeze, Machine.thaw),
    "cut off": (Machine.cut, Machine.mend),
    "cthulhu frozen": (
        lambda machine: machine.signal(signal.SIGSTOP, "cthulhu"),
        lambda machine: machine.signal(signal.SIGCONT, "cthulhu"),
    ),
}
OSDS = {"service_type": "osd", "service_id": "all", "placement": {"host_pattern": "*"},
        "spec": {"data_devices": {"all": True}}}  # fmt: skip


@contextmanager
def cluster_with_standby(directory: Path) -> Iterator[tuple[TwoServers, Deployed]]:
    """One server on SQLite deploys a cluster with `ceph orch`, and then gets a standby."""
    with two_servers(directory, hosts=1) as servers:
        lab = declare(
            servers.managed,
            "lab",
            hosts=["n1"],
            mon={"count": 1},
            mgr={"count": 1},
            services=[OSDS],
        )
        lab.wait_until(lambda: lab.admin.get(lab.path("osd/0")).status_code == 200, lab.missing)
        servers.first.ctl("mgr-module", "install", "--cluster", lab.fsid)
        servers.add_standby()
        lab.until(lambda: orch_works(lab))
        yield servers, lab


def orch_works(lab: Deployed) -> bool:
    done = lab.hosts["n1"].run("ceph", "orch", "host", "ls", check=False)
    return done.returncode == 0 and "n1" in done.stdout


class Changes(threading.Thread):
    """Sets the OSD's weight to ever new values. A call without an answer is repeated with its key."""

    _weights = count(1000)

    def __init__(self, servers: TwoServers, lab: Deployed, chance: random.Random) -> None:
        super().__init__(daemon=True)
        self._servers, self._path, self._chance = servers, lab.path("osd/0"), chance
        self.ending = threading.Event()
        self.accepted: list[tuple[str, float, float]] = []
        """Request id, weight, and when the 202 came."""
        self.refusals = []

    def run(self) -> None:
        while not self.ending.wait(self._chance.uniform(0.2, 1.0)):
            weight, key = next(self._weights) / 10_000, {"Idempotency-Key": str(uuid4())}
            body = {"reweight": weight}
            while (reply := self._servers.call("PATCH", self._path, body, key)) is None or (
                reply.status_code == 503
            ):
                time.sleep(0.3)
            if reply.status_code == 202:
                self.accepted.append((reply.json()["request_id"], weight, time.monotonic()))
            else:
                self.refusals.append(reply)


def fail_during_changes(
    servers: TwoServers, lab: Deployed, failure: str, seed: int
) -> dict[str, float]:
    """Returns the seconds until the API, `ceph orch` and a new change worked again."""
    chance, wait_for = random.Random(seed), servers.managed.wait_for
    old, new = servers.wait_until_both_are_ready()
    changes = Changes(servers, lab, chance)
    changes.start()
    try:
        wait_for(lambda: len(changes.accepted) >= 2, 120)
        time.sleep(chance.random())
        fail, recover = FAILURES[failure]
        fail(old)
        began, took = time.monotonic(), {}
        wait_for(lambda: servers.states().get(new.name) == "active", 120, 0.3)
        took["API"] = time.monotonic() - began
        wait_for(lambda: orch_works(lab), 120, 0.3)
        took["ceph orch"] = time.monotonic() - began
        servers.managed.admin._pool.clear()
        first = wait_for(lambda: [it for it, _, at in changes.accepted if at > began + 2], 120)[0]
        servers.managed.wait_for_request(first, 120)
        took["a change"] = time.monotonic() - began

        term = servers.postgres.query("SELECT term FROM cthulhu_lease")
        recover(old)
        assert servers.wait_until_both_are_ready() == (new, old)
        wait_for(lambda: not old.has_virtual_address(), 30)
        assert servers.postgres.query("SELECT term FROM cthulhu_lease") == term
    finally:
        changes.ending.set()
        changes.join(120)

    assert not changes.refusals
    for request, _, _ in changes.accepted:
        row = servers.managed.wait_for_request(request, 120)
        assert row["phase"] == "complete", row
    executed = executed_weights(lab)
    assert {weight: executed[weight] for _, weight, _ in changes.accepted} == {
        weight: 1 for _, weight, _ in changes.accepted
    }
    return took


def executed_weights(lab: Deployed) -> Counter[float]:
    """How often each command has reached the monitor, by its audit log."""
    time.sleep(2)  # the monitor commits its log once a second
    text = lab.hosts["n1"].run("sh", "-c", "cat $(find /var/log/ceph -name '*audit.log')").stdout
    lines = [line for line in text.splitlines() if "osd reweight" in line and "dispatch" in line]
    return Counter(round(float(re.search(r'"weight": ([\d.]+)', line)[1]), 4) for line in lines)

"""Stopping processes without ending them, and asking the cluster itself what was done to it."""

from __future__ import annotations

import random
import re
import signal
import time
from collections.abc import Callable, Iterator
from contextlib import contextmanager

from calamari_demo import processes
from calamari_demo.cluster_spec import Host
from calamari_demo.salt_cluster import minion_name
from tests.fixtures.stack import Calamari

IN_TIME = 30.0
"""Seconds after a restart of cthulhu within which a request must have ended."""
SALT_IN_TIME = 120.0
"""The same after a restart of a part of Salt, which takes its own time to come back."""


@contextmanager
def frozen(calamari: Calamari, matches: Callable[[processes.Process], bool]) -> Iterator[None]:
    """SIGSTOP every process of the session that matches; SIGCONT in the end, whatever happens."""
    stopped: list[int] = []
    try:
        for directory in (calamari.cluster.directory, calamari.salt.directory):
            for process in processes.find(directory):
                if matches(process):
                    processes.send(process.pid, signal.SIGSTOP)
                    stopped.append(process.pid)
        assert stopped
        yield
    finally:
        for pid in stopped:
            processes.send(pid, signal.SIGCONT)


def is_minion(process: processes.Process) -> bool:
    return process.name.startswith("salt-minion")


def is_osd(process: processes.Process) -> bool:
    return process.name.startswith("osd.")


def is_mon(process: processes.Process) -> bool:
    return process.name.startswith("mon.")


def host_of(calamari: Calamari, fqdn: str) -> Host:
    return next(host for host in calamari.cluster.hosts if host.fqdn == fqdn)


def kill_minion(calamari: Calamari, fqdn: str) -> None:
    """SIGKILL to a minion and all that it forked."""
    name = minion_name(host_of(calamari, fqdn))
    for process in processes.find(calamari.salt.directory):
        if process.name == name:
            processes.send(process.pid, signal.SIGKILL)
    processes.end(calamari.salt.directory, [name], number=signal.SIGKILL)


def asked(calamari: Calamari, prefix: str, pool: str) -> int:
    """How many clients asked the monitors for `prefix` on this pool, by their audit log.

    Each execution is a connection of its own. The leader logs what a peon forwards once more,
    without the client's address.
    """
    lines = _audit(calamari, prefix, pool, "dispatch")
    return len({found for line in lines for found in re.findall(r" (\S+:\d+/\d+)' ", line)})


def done(calamari: Calamari, prefix: str, pool: str) -> int:
    """How often the monitors carried it out."""
    return len(_audit(calamari, prefix, pool, "finished"))


def _audit(calamari: Calamari, prefix: str, pool: str, said: str) -> set[str]:
    words = (f'"prefix": "{prefix}"', f'"pool": "{pool}"')
    return {
        line
        for line in audit_lines(calamari)
        if line.endswith(said) and all(word in line for word in words)
    }


def audit_lines(calamari: Calamari) -> set[str]:
    """The audit log: every monitor writes every line, into a file of its own."""
    files = [host.log_dir / "ceph/ceph.audit.log" for host in calamari.cluster.hosts]
    return {line for file in files if file.exists() for line in file.read_text().splitlines()}


def pools_of(calamari: Calamari) -> list[str]:
    """The names of the pools, as the `ceph` program tells."""
    return calamari.ceph("osd", "pool", "ls").split()


class Stopwatch:
    def __init__(self, seconds: float = IN_TIME) -> None:
        self._end = time.monotonic() + seconds

    @property
    def left(self) -> float:
        return max(1.0, self._end - time.monotonic())


def completes_despite_kill(
    calamari: Calamari, request: str, victim: str, moments: random.Random
) -> None:
    """Kills `cthulhu` or the request's agent at a random moment, and starts it again."""
    minion = calamari.wait_for(
        lambda: calamari.admin.get(f"request/{request}").json()["server"], interval=0.01
    )
    time.sleep(moments.uniform(0, 0.4))
    if victim == "cthulhu":
        calamari.kill("cthulhu")
        calamari.start("cthulhu")
    else:
        kill_minion(calamari, minion)
        calamari.salt.start_minion(host_of(calamari, minion))
    row = calamari.wait_for_request(request, SALT_IN_TIME)
    assert (row["phase"], row["error"]) == ("complete", False), row

"""The module in ceph-mgr: how soon a change is at a client by it alone, and whether it grows."""

from __future__ import annotations

import signal
import time

import psutil

from calamari_demo import mgr_module, processes

from .client import Listener, sse_lines
from .event_latency import shows
from .report import Report, Timing
from .stack import Stack

TRIES = 30
CALLS, AT_ONCE = 100_000, 1000
NOISE = 2.0
"""MB by which two runs of the same differ."""
CALLER = """
from mgr_module import MgrModule

class Module(MgrModule):
    COMMANDS = [{"cmd": "caller name=whom,type=CephString name=times,type=CephInt", "desc": "", "perm": "r"}]

    def handle_command(self, inbuf, cmd):
        for _ in range(cmd["times"]):
            if cmd["whom"] == "calamari":
                assert self.remote("calamari", "get_hosts").result
                self.remote("calamari", "notify", "health", "")
            else:
                self.remote("status", "get_mgr_id")
                self.remote("status", "notify", "health", "")
        return 0, "", ""
"""
"""A module that calls another, as the Dashboard does."""


def run(stack: Stack) -> Report:
    report = Report("mgr_module", "Calamari's module in ceph-mgr")
    place = stack.cluster.directory / "mgr_modules/caller"
    place.mkdir()
    (place / "__init__.py").write_text("from .module import Module\n")
    (place / "module.py").write_text(CALLER)
    stack.ceph("mgr", "module", "enable", "caller", "--force")
    time.sleep(15)
    watch, without = _latency(stack), _growth(stack, "nobody")
    mgr_module.enable(stack.cluster)
    mgr_module.connect(stack.cluster, stack.server)
    agents = [it.pid for it in processes.find(stack.server.directory) if "minion" in it.name]
    for pid in agents:
        processes.send(pid, signal.SIGSTOP)
    module = _latency(stack)
    for pid in agents:
        processes.send(pid, signal.SIGCONT)
    grown = _growth(stack, "calamari")
    report.rows["after the monitor's reply, by the agent's watch"] = watch
    report.rows["after the monitor's reply, by the module alone"] = module
    report.rows["MB that the manager grows by 100,000 calls and notifications"] = grown
    report.rows["the same to a module of Ceph's, without ours"] = without
    report.aim("p50 <= 100 ms", module.p50 <= 100)
    report.aim("no more growth than without it", grown <= without + NOISE)
    return report


def _latency(stack: Stack) -> Timing:
    api, seconds = stack.another_api(), []
    browser = Listener(lambda: sse_lines(api))
    time.sleep(3)
    with stack.cluster.commands() as command:
        for attempt in range(TRIES):
            in_ = attempt % 2 == 1
            browser.drain()
            command("osd in" if in_ else "osd out", ids=["0"])
            replied = time.perf_counter()
            got = browser.wait_for(lambda line, wanted=in_: shows(line, wanted), 15)
            seconds.append(15.0 if got is None else got - replied)
            time.sleep(1)
    return Timing.of(seconds)


def _growth(stack: Stack, whom: str) -> float:
    """After a tenth as many, in which buffers fill."""
    manager, sizes = psutil.Process(stack.cluster.pids()["mgr.x"]), []
    with stack.cluster.commands() as command:
        for calls in (CALLS // 10, CALLS):
            for _ in range(calls // AT_ONCE):
                command.mgr("caller", whom=whom, times=AT_ONCE)
            sizes.append(manager.memory_info().rss)
    return round((sizes[1] - sizes[0]) / 1e6, 1)

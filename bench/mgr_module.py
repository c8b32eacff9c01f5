"""The mgr module: event latency without the agent, and whether it leaks memory."""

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
"""MB by which two identical runs differ."""
CALLER = """
from mgr_module import MgrModule

class Module(MgrModule):
    COMMANDS = [{"cmd": "caller name=target,type=CephString name=times,type=CephInt", "desc": "", "perm": "r"}]

    def handle_command(self, inbuf, cmd):
        for _ in range(cmd["times"]):
            if cmd["target"] == "calamari":
                assert self.remote("calamari", "get_hosts").result
                self.remote("calamari", "notify", "health", "")
            else:
                self.remote("status", "get_mgr_id")
                self.remote("status", "notify", "health", "")
        return 0, "", ""
"""
"""A module that calls another, as the Dashboard does."""


def run(stack: Stack) -> Report:
    report = Report("mgr_module", "Calamari's mgr module")
    path = stack.cluster.directory / "mgr_modules/caller"
    path.mkdir()
    (path / "__init__.py").write_text("from .module import Module\n")
    (path / "module.py").write_text(CALLER)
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
    report.rows["mgr growth over 100,000 calls and notifications, MB"] = grown
    report.rows["the same with Ceph's status module, without ours"] = without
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
            got = browser.wait_for(lambda line, in_=in_: shows(line, in_), 15)
            seconds.append(15.0 if got is None else got - replied)
            time.sleep(1)
    return Timing.of(seconds)


def _growth(stack: Stack, target: str) -> float:
    """RSS growth in MB, after a warm-up of a tenth as many calls."""
    mgr, sizes = psutil.Process(stack.cluster.pids()["mgr.x"]), []
    with stack.cluster.commands() as command:
        for calls in (CALLS // 10, CALLS):
            for _ in range(calls // AT_ONCE):
                command.mgr("caller", target=target, times=AT_ONCE)
            sizes.append(mgr.memory_info().rss)
    return round((sizes[1] - sizes[0]) / 1e6, 1)

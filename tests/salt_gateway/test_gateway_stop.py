"""salt-gateway ends on SIGTERM, whatever it is waiting for at that moment."""

from __future__ import annotations

import sys

import pytest

from calamari_demo.processes import run

pytestmark = [pytest.mark.slow, pytest.mark.rotating("ceph20")]

# A signal from outside would hardly ever meet one particular iteration of the event loop.
STOP_IN_EACH_ITERATION = """
import asyncio, faulthandler, pathlib, signal, sys, time
import salt.config
from cthulhu.watchdog import Watchdog
from salt_gateway.__main__ import _serve
from salt_gateway.gateway import GatewayServer

def signal_after(iterations):
    time.sleep(0.005)  # as on a busy machine, where answers arrive between two iterations
    if iterations:
        asyncio.get_running_loop().call_soon(signal_after, iterations - 1)
    else:
        signal.raise_signal(signal.SIGTERM)

async def serve(iterations):
    signal_after(iterations)
    await _serve(GatewayServer(pathlib.Path(sys.argv[2]), opts, Watchdog()))

opts = salt.config.client_config(sys.argv[1])
for iterations in range(1, 30):
    print("SIGTERM in iteration", iterations, flush=True)
    faulthandler.dump_traceback_later(30, exit=True)
    asyncio.run(serve(iterations))
"""


def test_it_ends_at_each_moment_of_connecting_to_the_master(salt_cluster, short_path):
    script = [sys.executable, "-c", STOP_IN_EACH_ITERATION]
    done = run([*script, salt_cluster.master_config, short_path / "gw"], timeout=120, check=False)
    assert done.returncode == 0, done.stdout[-50:] + done.stderr[-2000:]

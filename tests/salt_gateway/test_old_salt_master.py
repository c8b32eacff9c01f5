"""A real salt-master 3006, whose events the gateway cannot read."""

from __future__ import annotations

import json
import sys

import pytest

from calamari_demo import ports, processes
from tests.fixtures.agent import GatewayProcess

pytestmark = [pytest.mark.slow, pytest.mark.rotating, pytest.mark.timeout(1200)]


def test_it_is_not_called_connected_and_the_cure_is_named(new_path, tmp_path):
    uv = [sys.executable, "-m", "uv", "--system-certs"]
    processes.run([*uv, "venv", "--python", sys.executable, tmp_path])
    processes.run([*uv, "pip", "install", "--python", tmp_path, "salt==3006.28"], timeout=600)
    place, band = new_path("old"), ports.claim_band(2)
    place.mkdir()
    settings = {"root_dir": str(place), "interface": "127.0.0.1", "worker_threads": 1}
    (place / "master").write_text(
        json.dumps(settings | {"publish_port": band.start, "ret_port": band.start + 1})
    )
    try:
        processes.spawn(
            place, "master", [tmp_path / "bin/salt-master", "-c", place], log=place / "log"
        )
        gateway = GatewayProcess(place / "gw", place / "master")
        gateway.start()
        client = gateway.client()
        assert processes.wait_until(
            lambda: "older than 3007" in str(client.ok("master")["error"]), 120, 1
        ), gateway.log()
        assert "Connected" not in gateway.log()
    finally:
        processes.sweep(place)
        band.release()

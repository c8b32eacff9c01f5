"""Ports: a taken one is named with the option that moves it; two sessions never share a band."""

from __future__ import annotations

import socket
import subprocess
import sys

import pytest

from calamari_demo import ports
from calamari_demo.errors import DemoError, PortTaken


def listen() -> socket.socket:
    server = socket.create_server(("127.0.0.1", 0))
    server.listen()
    return server


def test_a_taken_port_is_named_with_its_option() -> None:
    with listen() as server:
        port = server.getsockname()[1]
        with pytest.raises(PortTaken, match=rf"{port} on 127.0.0.1 is in use.*with --port$"):
            ports.require_free({port: "--port"})


def test_a_port_is_free_again_when_its_server_is_gone() -> None:
    with listen() as server:
        port = server.getsockname()[1]
    ports.require_free({port: "--port"})


def test_two_claims_never_overlap() -> None:
    first, second = ports.claim_band(20, 32000, 32100), ports.claim_band(20, 32000, 32100)
    assert abs(first.start - second.start) >= 20
    first.release()
    third = ports.claim_band(20, 32000, 32100)
    assert third.start == first.start
    second.release()
    third.release()


def test_claims_of_different_sizes_never_overlap() -> None:
    large = ports.claim_band(50, 32300, 32400)
    small = ports.claim_band(3, 32300, 32400)
    assert large.start == 32300
    assert small.start >= 32350
    large.release()
    small.release()


def test_a_claim_is_kept_from_other_processes_and_ends_with_its_owner() -> None:
    program = (
        "import sys, time\nfrom calamari_demo import ports\n"
        "band = ports.claim_band(10, 32500, 32520)\nprint(band.start, flush=True)\ntime.sleep(60)"
    )
    owner = subprocess.Popen([sys.executable, "-c", program], stdout=subprocess.PIPE, text=True)
    assert owner.stdout
    assert owner.stdout.readline() == "32500\n"
    band = ports.claim_band(10, 32500, 32520)
    assert band.start == 32510
    band.release()
    owner.kill()
    owner.wait()
    band = ports.claim_band(10, 32500, 32520)
    assert band.start == 32500
    band.release()


def test_a_band_with_a_listener_in_it_is_passed_over() -> None:
    with socket.create_server(("127.0.0.1", 32205)):
        band = ports.claim_band(10, 32200, 32220)
        assert band.start == 32210
        with pytest.raises(DemoError, match="No 10 consecutive free ports"):
            ports.claim_band(10, 32200, 32220)
        band.release()

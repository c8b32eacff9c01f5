from __future__ import annotations

import os
import shutil
from collections.abc import Iterator
from pathlib import Path

import pytest

from calamari_demo import processes
from tests.fixtures.ceph import NewPath
from tests.systemd import cgroups

from .guest import Guest
from .machine import SUITES
from .network import Network
from .server import Server

KEPT = os.environ.get("CALAMARI_GUESTS")
"""The directory of a `python -m tests.guests DIRECTORY up --server`, to be used as it is."""
DISKS = range(1, 13)


@pytest.fixture(scope="module", params=[Guest(Network(Path(KEPT))).suite] if KEPT else SUITES)
def suite(request: pytest.FixtureRequest) -> str:
    return request.param


@pytest.fixture(scope="module")
def network(suite: str, new_path: NewPath) -> Iterator[Network]:
    """One for each file and Debian. All that runs in it ends with it."""
    if KEPT:
        yield Network(Path(KEPT))
        return
    made = Network(new_path("guests"))
    try:
        yield made.start()
    finally:
        processes.sweep(made.directory)
        shutil.rmtree(made.directory)


@pytest.fixture(scope="module")
def server(suite: str, network: Network) -> Iterator[Server]:
    if KEPT:
        yield Server(network)
        return
    with cgroups.subtree() as cgroup:
        yield Server(network).start(suite, cgroup)


@pytest.fixture(scope="module")
def host(suite: str, network: Network, server: Server) -> Guest:
    """A managed host of `server`, with Ceph's packages and the empty disks 1 to 12."""
    guest = Guest(network)
    if not KEPT:
        server.add_host(guest.create(suite).boot(DISKS))
    return guest

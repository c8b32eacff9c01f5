from __future__ import annotations

import shutil
from collections.abc import Iterator

import pytest

from calamari_demo import processes
from tests.fixtures.ceph import NewPath

from .machine import SUITES
from .network import Network


@pytest.fixture(scope="module", params=SUITES)
def suite(request: pytest.FixtureRequest) -> str:
    return request.param


@pytest.fixture(scope="module")
def network(suite: str, new_path: NewPath) -> Iterator[Network]:
    """One for each file and Debian. All that runs in it ends with it."""
    made = Network(new_path("guests"))
    try:
        yield made.start()
    finally:
        processes.sweep(made.directory)
        shutil.rmtree(made.directory)

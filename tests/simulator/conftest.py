"""A stack with few hosts, so that it is up within a minute."""

from __future__ import annotations

from collections.abc import Iterator

import pytest

from calamari_demo import ports
from calamari_sim.control import Shape
from calamari_sim.stack import SimulatedStack
from tests.fixtures.ceph import NewPath
from tests.fixtures.crowd import SETTINGS, Crowd
from tests.fixtures.sandbox import BAND

HOSTS = 36


@pytest.fixture(scope="package")
def crowd(new_path: NewPath) -> Iterator[Crowd]:
    """Three clusters, all of whose hosts are admitted and shown."""
    band = ports.claim_band(BAND)
    stage = SimulatedStack(new_path("crowd"), band.start, Shape(hosts=HOSTS), SETTINGS)
    try:
        stage.start()
        yield Crowd(stage)
    finally:
        stage.stop()
        band.release()

from __future__ import annotations

import pytest

from tests.fixtures.service.world import config

from .site import Site


@pytest.fixture(scope="session")
def model_config(tmp_path_factory):
    return config(tmp_path_factory.mktemp("work"))


@pytest.fixture
def seed():
    return 0


@pytest.fixture
def site(model_config, seed):
    with pytest.MonkeyPatch.context() as monkeypatch:
        made = Site(monkeypatch, model_config, seed)
        try:
            made.wait(20)
            yield made
        finally:
            made.clock.kill_all()

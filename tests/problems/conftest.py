from __future__ import annotations

import pytest

from tests.work.conftest import model_config, seed, site  # noqa: F401

from .model import Pager


@pytest.fixture
def pager(site):  # noqa: F811
    made = Pager(site)
    assert made.wait(40) == []
    return made

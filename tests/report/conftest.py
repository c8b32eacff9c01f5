from __future__ import annotations

import pytest

from .scripted import Scripted


@pytest.fixture
def scripted(tmp_path, transactional_db, monkeypatch):
    scripted = Scripted(tmp_path, monkeypatch)
    yield scripted
    scripted.close()

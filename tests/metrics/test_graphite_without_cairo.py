"""Without the library cairo, /graphite serves everything but pictures."""

from __future__ import annotations

import os

import pytest

from calamari_web.graphite.pool import pool
from tests.fixtures.web.graphite_world import USER, _engines, graphite, whisper_store

pytestmark = [pytest.mark.thorough, pytest.mark.usefixtures("web_in_process")]

__all__ = ["_engines", "graphite", "whisper_store"]


@pytest.fixture(autouse=True)
def _no_cairo(graphite, tmp_path, monkeypatch):
    """Give the engines a binding that fails as the real one does without its library."""
    (tmp_path / "cairocffi.py").write_text("raise OSError('cannot load libcairo.so.2')")
    monkeypatch.setenv("PYTHONPATH", str(tmp_path), prepend=os.pathsep)
    pool().close()
    yield
    pool().close()


def test_names_and_values_are_served(reader):
    (node,) = reader.get("/graphite/metrics/find", {"query": USER}).json()
    assert node["id"] == USER
    for name in ("json", "csv", "raw"):
        reply = reader.get("/graphite/render", {"target": f"scale({USER},2)", "format": name})
        assert reply.status_code == 200
        assert USER in reply.content.decode()
    assert "sumSeries" in reader.get("/graphite/functions").json()


def test_a_picture_is_refused_with_the_name_of_the_library(reader):
    for options in ({}, {"format": "svg"}, {"format": "pdf"}, {"graphType": "pie"}):
        reply = reader.get("/graphite/render", {"target": USER, **options})
        assert reply.status_code == 503
        assert reply.json()["detail"].startswith("Pictures need the library cairo")

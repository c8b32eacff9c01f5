"""A machine that cannot run simulated hosts reports why, and the fix."""

from __future__ import annotations

import os
from pathlib import Path

import pytest

from calamari_demo.errors import DemoError
from calamari_demo.rack import Rack, unmet_prerequisite


def test_they_need_root(monkeypatch: pytest.MonkeyPatch, tmp_path: Path) -> None:
    monkeypatch.setattr(os, "geteuid", lambda: 1000)
    assert "run this as root" in (unmet_prerequisite() or "")
    with pytest.raises(DemoError, match="run this as root"):
        Rack(tmp_path / "rack").start()
    assert not (tmp_path / "rack").exists()


def test_a_missing_package_is_named(monkeypatch: pytest.MonkeyPatch) -> None:
    monkeypatch.setattr(os, "geteuid", lambda: 0)
    monkeypatch.setenv("PATH", "/nowhere")
    assert "iproute2, udev, ceph-osd, radosgw: run tools/install.sh hosts" in (
        unmet_prerequisite() or ""
    )

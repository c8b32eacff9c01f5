"""The start of `calamari serve` says what its Ceph client cannot do. A script stands for `rados`."""

from __future__ import annotations

import pytest

from calamari_ctl.serve import ceph_client


@pytest.fixture
def warnings_with(tmp_path, monkeypatch):
    def warnings(script):
        program = tmp_path / "rados"
        program.write_text(f"#!/bin/sh\n{script}\n")
        program.chmod(0o755)
        monkeypatch.setenv("PATH", str(tmp_path))
        return "\n".join(ceph_client.limitations(tmp_path))

    return warnings


@pytest.mark.parametrize(
    ("version", "is_too_old"),
    [("18.2.7", True), ("19.2.10", False), ("20.2.3-1.el9", True), ("20.2.4", False)],
)
def test_a_client_that_cannot_read_new_keys_is_named(warnings_with, version, is_too_old):
    assert (
        "aes256k" in warnings_with(f"echo Using image 1.2.3; echo ceph version {version}")
    ) == is_too_old


def test_a_client_that_does_not_start_is_named(warnings_with):
    assert "rados --version` gives no version" in warnings_with("exit 127")

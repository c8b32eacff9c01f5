"""Units for systemd, held against systemd's own reader."""

from __future__ import annotations

import shutil
import subprocess
from pathlib import Path

import pytest

from calamari_agent.managing.systemd_units import text_of
from calamari_agent.managing.units import Unit

NAME = "calamari-0f9a4f0e-5a1c-4f64-8b0e-1f2d3c4b5a69-mon.a"
UNIT = Unit(
    NAME,
    "Ceph's mon.a, 100 % ours",
    ("/bin/sh", "--log=/l/ceph.$channel.log cluster=x", 'a "b" \\c', "%i"),
    "/run/ceph/1",
    {"CEPH_ARGS": "--conf /etc/ceph/ceph.conf"},
)


def test_words_reach_the_program_as_they_are() -> None:
    text = text_of(UNIT)
    assert (
        'ExecStart=/bin/sh "--log=/l/ceph.$$channel.log cluster=x" "a \\"b\\" \\\\c" %%i\n' in text
    )
    assert 'Environment="CEPH_ARGS=--conf /etc/ceph/ceph.conf"\n' in text
    assert "Description=Ceph's mon.a, 100 %% ours\n" in text


@pytest.mark.slow
@pytest.mark.rotating
@pytest.mark.skipif(shutil.which("systemd-analyze") is None, reason="no systemd here")
def test_systemd_has_nothing_to_say_about_it(tmp_path: Path) -> None:
    path = tmp_path / f"{NAME}.service"
    path.write_text(text_of(UNIT))
    done = subprocess.run(["systemd-analyze", "verify", path], capture_output=True, text=True)
    assert [line for line in done.stderr.splitlines() if NAME in line] == []

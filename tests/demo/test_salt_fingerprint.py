"""Keys are admitted only by the fingerprint Salt itself would print."""

from __future__ import annotations

import subprocess
import sys
from pathlib import Path

import pytest

from calamari_demo.salt_master import fingerprint

pytestmark = pytest.mark.thorough

KEY = "-----BEGIN PUBLIC KEY-----\nMIIBIjANBgkq\nhkiG9w0BAQEF\n-----END PUBLIC KEY-----\n"


def salts_own(path: Path) -> str:
    """Asked of another process: Salt's import hooks would stay in this one."""
    program = "import sys; from salt.utils.crypt import pem_finger; print(pem_finger(sys.argv[1]))"
    done = subprocess.run(
        [sys.executable, "-c", program, str(path)], capture_output=True, text=True, check=True
    )
    return done.stdout.strip()


def test_our_fingerprint_is_salts(tmp_path: Path) -> None:
    for text in (KEY, KEY.rstrip("\n"), KEY + "\n\n"):
        path = tmp_path / "minion.pub"
        path.write_text(text)
        assert fingerprint(path) == salts_own(path)


def test_no_key_and_half_a_key_have_no_fingerprint(tmp_path: Path) -> None:
    assert fingerprint(tmp_path / "missing") is None
    (tmp_path / "half").write_text("-----BEGIN PUBLIC KEY-----\n")
    assert fingerprint(tmp_path / "half") is None

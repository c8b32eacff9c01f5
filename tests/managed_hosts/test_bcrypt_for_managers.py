"""Modules of ceph-mgr get a bcrypt that works, also where the real one refuses their sub-interpreters.

A file that raises PyO3's error stands for Debian 13's package; test_life_of_a_host.py has the real one.
"""

from __future__ import annotations

import subprocess

import pytest

from calamari_agent.managing import standalone

pytestmark = pytest.mark.thorough

USE = """
import bcrypt
hashed = bcrypt.hashpw(b"secret", bcrypt.gensalt(4))
try:
    bcrypt.checkpw(b"secret", b"no hash")
except ValueError:
    print(bcrypt.checkpw(b"secret", hashed), bcrypt.checkpw(b"other", hashed), bcrypt.__file__)
"""


def use(tmp_path, error=None):
    for name in ("mgr", "packages"):
        (tmp_path / name).mkdir()
    (tmp_path / "mgr/bcrypt.py").write_bytes(standalone.source_of("mgr_bcrypt.py"))
    if error:
        (tmp_path / "packages/bcrypt.py").write_text(f"raise ImportError({error!r})")
    path = {"PYTHONPATH": f"{tmp_path}/mgr:{tmp_path}/packages"}
    return subprocess.run(["/usr/bin/python3", "-c", USE], env=path, capture_output=True, text=True)


def test_the_real_one_is_used_where_it_loads(tmp_path):
    assert use(tmp_path).stdout.startswith("True False /usr/lib/")


def test_passwords_are_checked_where_it_does_not(tmp_path):
    done = use(tmp_path, "PyO3 modules do not yet support subinterpreters")
    assert done.stdout == f"True False {tmp_path}/mgr/bcrypt.py\n", done.stderr


def test_another_fault_of_it_is_not_hidden(tmp_path):
    assert "ImportError: libc is too old" in use(tmp_path, "libc is too old").stderr

"""The main parts once more, on Ceph 18. `make test-newer-ceph` runs much more, also on Ceph 20."""

from __future__ import annotations

import os
import sys
from pathlib import Path

import pytest

from calamari_demo.processes import run
from calamari_demo.salt_conf import REPOSITORY
from tests.fixtures.release import ceph_release

pytestmark = [pytest.mark.slow, pytest.mark.timeout(900)]

PROGRAMS = Path("/var/cache/calamari/trixie/bin")
MAIN_PARTS = (
    "original_api/test_reply_shapes",
    "original_api/test_every_get_url",
    "pools/test_pool_requests",
    "osds/test_osd_requests",
)


def test_everything_is_read_and_pools_and_osds_are_changed() -> None:
    if ceph_release() > 16:
        pytest.skip("all tests run on a newer Ceph here")
    if not PROGRAMS.exists() or os.geteuid():
        pytest.skip("Ceph 18 needs root and mount namespaces: tools/install.sh test")
    given = {"PATH": f"{PROGRAMS}:{os.environ['PATH']}", "PYTEST_ADDOPTS": "-q -p no:cacheprovider"}
    assert "version 18." in run(["ceph-mon", "--version"], environment=given).stdout
    files = [REPOSITORY / f"tests/{name}.py" for name in MAIN_PARTS]
    done = run(
        [sys.executable, "-m", "pytest", *files], environment=given, timeout=800, check=False
    )
    assert done.returncode == 0, done.stdout[-5000:]
    assert "FIRST TRY" not in done.stdout, done.stdout[-5000:]

from __future__ import annotations

from collections.abc import Iterator
from pathlib import Path

import pytest

from tests.fixtures.ceph import NewPath
from tests.fixtures.systemd.guest import Guest

from .podman import build, podman_host


@pytest.fixture(scope="session")
def images(new_path: NewPath) -> Path:
    release = Path("/etc/debian_version")
    if not release.exists() or not release.read_text().startswith("12"):
        pytest.skip("The guest is set up for the podman of Debian 12")
    return build(new_path("build"))


@pytest.fixture(scope="module")
def host(images: Path, new_path: NewPath) -> Iterator[Guest]:
    with podman_host(new_path("podman"), images) as started:
        yield started

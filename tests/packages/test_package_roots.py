"""A clone, the wheel, the Debian packages and the image all have every Python package."""

from __future__ import annotations

import re
import tomllib

import pytest

from calamari_demo.salt_conf import REPOSITORY

ROOTS = sorted(
    {file.parts[-3] for file in REPOSITORY.glob("[a-z]*/calamari_*/__init__.py")} - {"demo"}
)


@pytest.mark.parametrize(
    ("file", "pattern"),
    [
        ("tools/link_packages.py", r'^PACKAGE_ROOTS = .*"{}"'),
        ("tools/archive/server.py", r'^PACKAGE_ROOTS = .*"{}"'),
        ("tools/wheel_hooks.py", r'^ROOTS = .*"{}"'),
        ("tools/wheel_hooks.py", r'^COPIED = \([^)]*"{}["/]'),
        ("conf/container/Containerfile", r"^COPY {}\b"),
        ("conf/container/Containerfile.dockerignore", r"^!{}$"),
    ],
)
def test_each_directory_with_a_package_is_listed(file, pattern):
    text = (REPOSITORY / file).read_text()
    assert "api" in ROOTS
    assert [root for root in ROOTS if not re.search(pattern.format(root), text, re.M)] == []


def test_the_earlier_path_of_the_client_describes_the_same_project():
    now = tomllib.loads((REPOSITORY / "client/pyproject.toml").read_text())
    earlier = tomllib.loads((REPOSITORY / "rest-api/pyproject.toml").read_text())
    assert earlier["project"] == now["project"]

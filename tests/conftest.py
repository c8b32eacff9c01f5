"""Fixtures for every test; tests/fixtures/README.md says how to use those that run real daemons."""

from __future__ import annotations

import gc
import logging
import os
import re
import sys
import tempfile
from collections.abc import Iterator
from functools import cache, partial
from pathlib import Path

import hypothesis
import pytest
from django.db.models.signals import post_migrate

from calamari_demo import ports

FAST = "not slow and not thorough and not long"
WHOLLY_SLOW = re.compile(r"^pytestmark = (\[\n)?.*pytest\.mark\.(slow|thorough)\b", re.MULTILINE)
ALLOCATIONS_PER_GARBAGE_COLLECTION = 50_000
"""With Python's 700, collecting takes most of the time of a test that decodes a large recording."""

# The same cases in each run, and none fails because the machine is busy
hypothesis.settings.load_profile("ci")

if Path(sys.prefix, "bin/node").exists():  # the machine has none that is new enough
    os.environ["PATH"] = f"{sys.prefix}/bin:{os.environ['PATH']}"

pytest_plugins = [
    "tests.fixtures.optional",  # before anything imports Ceph's bindings
    "tests.tiers.marks",
    "tests.tiers.scheduling",
    "tests.tiers.skips",
    "tests.tiers.second_try",
    "tests.tiers.recording",
    "tests.fixtures.ceph",
    "tests.fixtures.salt",
    "tests.fixtures.stack",
    "tests.fixtures.agent",
    "tests.fixtures.contact",
    "tests.fixtures.connected",
    "tests.fixtures.images",
    "tests.fixtures.cephx",
    "tests.fixtures.storage",
    "tests.fixtures.declared",
    "tests.fixtures.secret_search",
    "tests.fixtures.s3",
    "tests.fixtures.command_line",
    "tests.fixtures.failure_logs",
    "tests.fixtures.agent_settings",
    "tests.fixtures.managed_host",
    "tests.fixtures.shared_rack",
    "tests.fixtures.service.in_process",
    "tests.fixtures.web.in_process",
    "tests.fixtures.web.limited",
    "tests.fixtures.ui.pages",
]


@pytest.fixture
def short_path() -> Iterator[Path]:
    """A directory like `tmp_path`, for unix sockets: their addresses end after 107 bytes."""
    with tempfile.TemporaryDirectory(prefix="cal-", dir="/tmp") as directory:
        yield Path(directory)


@pytest.fixture
def port() -> Iterator[int]:
    """Claim three free ports, and give the first."""
    band = ports.claim_band(3)
    yield band.start
    band.release()


@pytest.fixture(autouse=True)
def _no_log_handler_outlives_its_stream() -> Iterator[None]:
    """calamari-ctl sets up logging again, with the stderr that `capsys` closes after the test. Each
    later line of the log would print a stack, and push the cause of a failure out of the report."""
    yield
    for handler in logging.getLogger().handlers:
        if handler.name == "stderr" and handler.stream.closed:
            handler.stream = sys.stderr


@pytest.fixture(scope="session", autouse=True)
def _agent_is_hashed_once() -> Iterator[None]:
    """Give each cthulhu in this process the same version of the agent. It would read all of the
    agent's files at its start, and again for each report of a scripted host."""
    from cthulhu.provisioning.agents import AgentKeeper, shipped_version

    with pytest.MonkeyPatch.context() as patch:
        keeper = partial(AgentKeeper, shipped=cache(shipped_version))
        patch.setattr("cthulhu.manager.AgentKeeper", keeper)
        yield


def pytest_sessionstart() -> None:
    """Django would fill these two tables again after each test with a transactional database.
    Calamari reads neither."""
    from django.contrib.contenttypes.management import create_contenttypes

    post_migrate.disconnect(create_contenttypes)
    post_migrate.disconnect(dispatch_uid="django.contrib.auth.management.create_permissions")


def pytest_ignore_collect(collection_path: Path, config: pytest.Config) -> bool | None:
    """`make test-fast` does not import the files of which it would run nothing."""
    if config.getoption("markexpr") == FAST and collection_path.match("test_*.py"):
        return True if WHOLLY_SLOW.search(collection_path.read_text()) else None
    return None


@pytest.hookimpl(wrapper=True)
def pytest_collection() -> Iterator[None]:
    """Each full garbage collection would otherwise visit all modules and collected tests again."""
    gc.disable()
    try:
        return (yield)
    finally:
        gc.freeze()
        gc.set_threshold(ALLOCATIONS_PER_GARBAGE_COLLECTION)
        gc.enable()

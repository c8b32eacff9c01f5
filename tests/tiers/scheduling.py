"""A pytest plugin that orders the tests, and gives their files to the workers of `--dist loadfile`.

Each worker that needs the rack or the stack (Ceph, Salt and a server) starts its own. A stack takes
about 45 s of CPU to start, and a seventh of a core while it is idle. So one worker gets the rack,
and another one runs the stack's files from the beginning. A further stack is started only by a
worker that has nothing else to do, and only if many such files are still waiting.
"""

from __future__ import annotations

import tempfile
from functools import cached_property
from pathlib import Path

import pytest
from xdist.remote import Producer
from xdist.scheduler import LoadFileScheduling
from xdist.workermanage import WorkerController

from .units import BLOCKING, RACK_PREFIX, ROTATING, file_of

ON_THE_RACK = f"/{RACK_PREFIX}"
FIRST_ON_THE_STACK = "tests/docs/"
"""The reference shows the replies of a server on which no other test has left anything."""
MAX_WAITING_FILES_PER_STACK = 15
MAX_WAITING_LONG_FILES_PER_STACK = 1
"""A blocking or rotating file takes longer than the start of a stack."""
STACK_FILES = pytest.StashKey[Path]()
"""The first worker lists them in this file, because xdist tells its scheduler only of test ids."""


@pytest.hookimpl(optionalhook=True)
def pytest_configure_node(node: WorkerController) -> None:
    if STACK_FILES not in node.config.stash:
        directory = tempfile.TemporaryDirectory()
        node.config.add_cleanup(directory.cleanup)
        listing = Path(directory.name, "stack-files")
        listing.touch()
        node.config.stash[STACK_FILES] = listing
        node.workerinput["stack_files"] = str(listing)


@pytest.hookimpl(trylast=True)  # after the selection: a file's quick tests need no stack
def pytest_collection_modifyitems(config: pytest.Config, items: list[pytest.Item]) -> None:
    on_stack = {file_of(item.nodeid) for item in items if "ceph" in item.fixturenames}

    def position(item: pytest.Item) -> int:
        """Put the rack first, because it takes longest. A single process starts its stack last."""
        if ON_THE_RACK in item.nodeid:
            return 0
        if file_of(item.nodeid) not in on_stack:
            return 1
        return 2 if item.nodeid.startswith(FIRST_ON_THE_STACK) else 3

    items.sort(key=position)
    if listing := getattr(config, "workerinput", {}).get("stack_files"):
        Path(listing).write_text("\n".join(on_stack))


@pytest.hookimpl(optionalhook=True)
def pytest_xdist_make_scheduler(config: pytest.Config, log: Producer) -> LoadFileScheduling | None:
    return SharedFixtureScheduling(config, log) if config.getoption("dist") == "loadfile" else None


class SharedFixtureScheduling(LoadFileScheduling):
    @cached_property
    def _stack_files(self) -> set[str]:
        return set(self.config.stash[STACK_FILES].read_text().splitlines())

    def _split_scope(self, nodeid: str) -> str:
        return ON_THE_RACK if ON_THE_RACK in nodeid else super()._split_scope(nodeid)

    def _assign_work_unit(self, node: WorkerController) -> None:
        scope = self._next_scope(node)
        if scope is None:
            node.shutdown()
            return
        self.workqueue.move_to_end(scope, last=False)
        super()._assign_work_unit(node)

    def _next_scope(self, node: WorkerController) -> str | None:
        """Choose the worker's next file, or None if the other workers should run the rest."""
        first = next(iter(self.workqueue))
        waiting = [scope for scope in self.workqueue if scope in self._stack_files]
        if first == ON_THE_RACK or not waiting:
            return first
        with_stack = [
            worker
            for worker, scopes in self.assigned_work.items()
            if not worker.shutting_down and not self._stack_files.isdisjoint(scopes)
        ]
        if node in with_stack or not with_stack:
            return waiting[0]
        if first not in self._stack_files:
            return first
        are_long = self.config.getoption("tier", None) in (BLOCKING, ROTATING)
        limit = MAX_WAITING_LONG_FILES_PER_STACK if are_long else MAX_WAITING_FILES_PER_STACK
        if len(waiting) > limit * len(with_stack):
            return first
        return None

"""A pytest plugin that marks each test with its tiers, and refuses a test that has none."""

from __future__ import annotations

import os
import subprocess
from collections.abc import Iterator
from pathlib import Path

import pytest

from . import declarations
from .declarations import CEPHS, DEBIAN_OF_CEPH, INSTALLED, SMOKE, Suite, SuiteError, matches
from .inputs import Inputs, changed_since

CACHE = Path("/var/cache/calamari")
SUITES = pytest.StashKey[dict[str, Suite]]()
CHANGED = pytest.StashKey[set[str]]()


def pytest_addoption(parser: pytest.Parser) -> None:
    parser.addoption("--ceph", choices=CEPHS, default=INSTALLED, help="the Ceph to run")
    text = "leave out the slow and thorough tests whose inputs are as in this commit"
    parser.addoption("--changed-since", metavar="COMMIT", help=text)


def pytest_configure(config: pytest.Config) -> None:
    try:
        config.stash[SUITES] = declarations.load(config.rootpath)
        if commit := config.getoption("changed_since"):
            config.stash[CHANGED] = changed_since(config.rootpath, commit)
    except SuiteError as error:
        raise pytest.UsageError(str(error)) from error
    ceph = config.getoption("ceph")
    if ceph != INSTALLED and not hasattr(config, "workerinput"):  # a worker inherits the PATH
        _put_on_path(config.rootpath, ceph)


def _put_on_path(tree: Path, ceph: str) -> None:
    debian = DEBIAN_OF_CEPH[ceph]
    command = [tree / "tools/newer-ceph.sh", debian, CACHE / debian]
    done = subprocess.run(command, capture_output=True, text=True)
    if f"version {ceph.removeprefix('ceph')}." not in done.stdout:
        raise pytest.UsageError(f"{ceph} is not in {CACHE / debian}: {done.stdout}{done.stderr}")
    os.environ["CALAMARI_TEST_CEPH"] = ceph
    os.environ["PATH"] = f"{CACHE / debian}/bin:{os.environ['PATH']}"


@pytest.hookimpl(wrapper=True)
def pytest_make_collect_report(collector: pytest.Collector) -> Iterator[None]:
    report = yield
    if isinstance(collector, pytest.Module | pytest.Class) and report.passed:
        problems = list(_problems(collector, report.result))
        if problems:
            return pytest.CollectReport(collector.nodeid, "failed", "\n".join(problems), None)
    return report


def _problems(collector: pytest.Collector, items: list[pytest.Item]) -> Iterator[str]:
    suite = _suite_of(collector)
    if suite is None:
        yield f"{collector.nodeid} is in no suite: its directory below tests/ needs a suite.toml"
        return
    declaration = f"tests/{suite.name}/suite.toml"
    patterns = [pattern for _, _, pattern in suite.entries()]
    tests = [_name_in_suite(item) for item in items if _needs_tier(item)]
    for test in tests:
        if not any(matches(pattern, test) for pattern in patterns):
            yield f"{test} is marked slow, but {declaration} has it in no tier"
    for pattern in patterns:
        is_of_file = declarations.file_of(pattern) == collector.name
        if is_of_file and not any(matches(pattern, test) for test in tests):
            yield f"{declaration} names {pattern}, which matches no slow test"


def pytest_itemcollected(item: pytest.Item) -> None:
    if item.get_closest_marker("soak"):
        item.add_marker("long")
    elif _needs_tier(item):
        tiers = _suite_of(item).tiers_of(_name_in_suite(item), item.config.getoption("ceph"))
        for tier in tiers:
            item.add_marker(tier)
        if SMOKE not in tiers:
            item.add_marker("long")
        if item.path.name in _suite_of(item).alone:
            item.add_marker("alone")


def pytest_collection_modifyitems(config: pytest.Config, items: list[pytest.Item]) -> None:
    if CHANGED not in config.stash:
        return
    changed = config.stash[CHANGED]
    inputs = Inputs(config.rootpath, config.stash[SUITES], changed)
    costly = {
        item
        for item in items
        if item.get_closest_marker(SMOKE) or item.get_closest_marker("thorough")
    }
    touched = set()
    for path in {item.path for item in costly}:
        suite = path.parent.name
        if f"tests/{suite}/suite.toml" in changed or changed & inputs.of(suite, path.name):
            touched.add(path)
    left_out = {item for item in costly if item.path not in touched}
    config.hook.pytest_deselected(items=list(left_out))
    items[:] = [item for item in items if item not in left_out]


def _suite_of(node: pytest.Collector | pytest.Item) -> Suite | None:
    if node.path.parent.parent != node.config.rootpath / "tests":
        return None
    return node.config.stash[SUITES].get(node.path.parent.name)


def _needs_tier(item: pytest.Item) -> bool:
    return bool(item.get_closest_marker("slow")) and not item.get_closest_marker("soak")


def _name_in_suite(item: pytest.Item) -> str:
    return item.nodeid.split("/", 2)[2]

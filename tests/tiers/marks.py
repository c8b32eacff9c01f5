"""A pytest plugin that selects tests by the marks of their tiers, and refuses a slow test in none."""

from __future__ import annotations

import os
import subprocess
from collections.abc import Iterator
from fnmatch import fnmatchcase
from pathlib import Path

import msgspec
import pytest

from .units import BLOCKING, CEPHS, DEBIAN_OF_CEPH, INSTALLED, ROTATING, SMOKE, SOAK, TIERS, Unit

CACHE = Path("/var/cache/calamari")
AS_IN_MAKE_TEST = "not long"
"""setup.cfg selects these tests by default."""


def pytest_addoption(parser: pytest.Parser) -> None:
    parser.addoption("--ceph", choices=CEPHS, default=INSTALLED, help="the Ceph to run")
    parser.addoption("--tier", choices=TIERS, help="run what this tier has on that Ceph")
    parser.addoption("--list-units", type=Path, help="write each file's tiers here, as JSON")


def pytest_configure(config: pytest.Config) -> None:
    if config.getoption("tier") and config.getoption("markexpr") == AS_IN_MAKE_TEST:
        config.option.markexpr = ""
    ceph = config.getoption("ceph")
    if ceph != INSTALLED and not hasattr(config, "workerinput"):  # a worker inherits the PATH
        put_on_path(config.rootpath, ceph)


def put_on_path(tree: Path, ceph: str) -> None:
    debian = DEBIAN_OF_CEPH[ceph]
    command = [tree / "tools/newer-ceph.sh", debian, CACHE / debian]
    done = subprocess.run(command, capture_output=True, text=True)
    if f"version {ceph.removeprefix('ceph')}." not in done.stdout:
        raise pytest.UsageError(f"{ceph} is not in {CACHE / debian}: {done.stdout}{done.stderr}")
    os.environ["CALAMARI_TEST_CEPH"] = ceph
    os.environ["PATH"] = f"{CACHE / debian}/bin:{os.environ['PATH']}"


def tiers_of(item: pytest.Item) -> set[tuple[str, str]]:
    """Return each tier that runs the test, with the Ceph on which it does."""
    if item.get_closest_marker(SOAK):
        return {(SOAK, INSTALLED)}
    if not item.get_closest_marker("slow"):
        return {(SMOKE, INSTALLED)}
    marks = [mark for mark in _tier_marks(item) if _names_case(mark, item)]
    # A mark with cases comes first, and otherwise that of the function before that of the file
    marks.sort(key=lambda mark: "cases" not in mark.kwargs)
    tier_by_ceph: dict[str, str] = {}
    for mark in marks:
        if mark.name != SMOKE:
            for ceph in mark.args or [INSTALLED]:
                tier_by_ceph.setdefault(ceph, mark.name)
    tiers = {(tier, ceph) for ceph, tier in tier_by_ceph.items()}
    if any(mark.name == SMOKE for mark in marks):
        tiers.add((SMOKE, INSTALLED))
    return tiers


def _tier_marks(item: pytest.Item) -> list[pytest.Mark]:
    return [mark for mark in item.iter_markers() if mark.name in TIERS]


def _case_patterns(mark: pytest.Mark) -> list[str]:
    return mark.kwargs.get("cases", "*").split()


def _case_of(item: pytest.Item) -> str:
    return item.callspec.id if hasattr(item, "callspec") else ""


def _names_case(mark: pytest.Mark, item: pytest.Item) -> bool:
    return any(fnmatchcase(_case_of(item), pattern) for pattern in _case_patterns(mark))


@pytest.hookimpl(wrapper=True)
def pytest_make_collect_report(collector: pytest.Collector) -> Iterator[None]:
    report = yield
    items = [node for node in report.result if isinstance(node, pytest.Item)]
    problems = dict.fromkeys(_problems(items))
    if problems:
        return pytest.CollectReport(collector.nodeid, "failed", "\n".join(problems), None)
    return report


def _problems(items: list[pytest.Item]) -> Iterator[str]:
    cases_by_pattern: dict[tuple[str, str], list[str]] = {}
    for item in items:
        if not tiers_of(item):
            yield (
                f"{item.originalname} is marked slow, but is in no tier: "
                f"mark it {SMOKE}, {BLOCKING} or {ROTATING} (see tests/README.md)"
            )
        yield from _conflicts(item)
        for mark in _tier_marks(item):
            known_cephs = [] if mark.name == SMOKE else CEPHS
            for word in {*mark.args} - {*known_cephs}:
                known = ", ".join(known_cephs) or "cases"
                yield f"The mark {mark.name} cannot name {word}, only {known}"
            for word in {*mark.kwargs} - {"cases"}:
                yield f"The mark {mark.name} has no keyword {word}, only cases"
            if item.get_closest_marker("slow"):
                for pattern in _case_patterns(mark):
                    cases_by_pattern.setdefault((mark.name, pattern), []).append(_case_of(item))
            elif not any(other.get_closest_marker("slow") for other in items):
                yield f"The file has the mark {mark.name}, but no test that is marked slow"
    for (tier, pattern), cases in cases_by_pattern.items():
        if not any(fnmatchcase(case, pattern) for case in cases):
            yield f"The mark {tier} names the cases {pattern}, but no slow test has such a case"


def _conflicts(item: pytest.Item) -> Iterator[str]:
    """Yield a problem if two marks give the test different tiers, and neither of them wins."""
    tier_by_place: dict[tuple[str, bool, str], str] = {}
    for node, mark in item.iter_markers_with_node():
        if mark.name in (BLOCKING, ROTATING) and _names_case(mark, item):
            for ceph in mark.args or [INSTALLED]:
                place = (node.nodeid, "cases" in mark.kwargs, ceph)
                if tier_by_place.setdefault(place, mark.name) != mark.name:
                    yield f"{node.name} is both {BLOCKING} and {ROTATING} on {ceph}"


def pytest_itemcollected(item: pytest.Item) -> None:
    if (SMOKE, INSTALLED) not in tiers_of(item):
        item.add_marker("long")


def pytest_collection_modifyitems(config: pytest.Config, items: list[pytest.Item]) -> None:
    if listing := config.getoption("list_units"):
        units = {
            Unit(str(item.path.relative_to(config.rootpath)), tier, ceph, _runs_alone(item, tier))
            for item in items
            for tier, ceph in tiers_of(item)
        }
        listing.write_bytes(msgspec.json.encode(sorted(units)))
    if tier := config.getoption("tier"):
        ceph = INSTALLED if tier == SMOKE else config.getoption("ceph")
        left_out = {item for item in items if (tier, ceph) not in tiers_of(item)}
        config.hook.pytest_deselected(items=list(left_out))
        items[:] = [item for item in items if item not in left_out]


def _runs_alone(item: pytest.Item, tier: str) -> bool:
    return tier != SMOKE and bool(item.getparent(pytest.Module).get_closest_marker("alone"))

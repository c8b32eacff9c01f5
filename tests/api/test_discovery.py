from __future__ import annotations

import subprocess
import sys
from pathlib import Path

import pytest

from calamari_api.catalogue import declarations
from cthulhu.rpc.discovery import REST, SERVICE, DiscoveryError, find, load, require_pairs


def outside(directory: Path, service: dict[str, str], rest: dict[str, str]) -> Path:
    for half, files in ((SERVICE, service), (REST, rest)):
        (directory / half.folder).mkdir(parents=True, exist_ok=True)
        for name, text in files.items():
            (directory / half.folder / f"{name}.py").write_text(text)
    return directory


def test_the_trees_own_resources_all_have_twins() -> None:
    require_pairs()
    assert find(SERVICE).keys() == declarations().keys() > find(REST).keys()


def test_a_resource_from_outside_the_tree_is_found_and_imported(tmp_path: Path) -> None:
    directory = outside(tmp_path, {"widget": "RESOURCE = 7"}, {"widget": "FACE = 8"})
    require_pairs([directory])
    assert load(SERVICE, [directory])["widget"] == 7
    assert load(REST, [directory])["widget"] == 8


@pytest.mark.parametrize(
    ("service", "rest", "missing"),
    [({"widget": ""}, {}, "calamari_rest.resources"), ({}, {"widget": ""}, "cthulhu.resources")],
)
def test_a_half_without_its_twin_is_an_error_that_names_both(
    tmp_path: Path, service: dict[str, str], rest: dict[str, str], missing: str
) -> None:
    directory = outside(tmp_path, service, rest)
    with pytest.raises(DiscoveryError, match=rf"'widget' has no module in {missing}"):
        require_pairs([directory])


def test_a_name_that_occurs_twice_is_an_error_that_names_both_files(tmp_path: Path) -> None:
    directory = outside(tmp_path, {"osd": ""}, {"osd": ""})
    with pytest.raises(DiscoveryError, match=r"'osd' is defined twice: in .*osd\.py and in .*osd"):
        require_pairs([directory])


def test_a_module_that_defines_nothing_is_an_error(tmp_path: Path) -> None:
    directory = outside(tmp_path, {"gadget": ""}, {"gadget": ""})
    with pytest.raises(DiscoveryError, match=r"gadget\.py does not define FACE"):
        load(REST, [directory])


def test_helpers_with_an_underscore_are_not_resources(tmp_path: Path) -> None:
    directory = outside(tmp_path, {"_shared": ""}, {})
    require_pairs([directory])


def test_looking_for_twins_imports_neither_side() -> None:
    code = (
        "import sys; from cthulhu.rpc.discovery import require_pairs; require_pairs();"
        "assert 'calamari_rest.resources' not in sys.modules;"
        "assert 'cthulhu.resources' not in sys.modules"
    )
    subprocess.run([sys.executable, "-c", code], check=True)

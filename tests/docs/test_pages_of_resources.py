"""The pages of the resources say what the schema has. test_reference.py compares their examples.

`make generate` writes them again.
"""

from __future__ import annotations

import os

import pytest

from tools.api_reference import offline, pages
from tools.generate import REFERENCE


@pytest.mark.thorough
@pytest.mark.skipif(
    os.environ.get("CALAMARI_WRITE_REFERENCE") == "1",
    reason="test_reference.py is about to write the pages",
)
def test_each_resource_has_the_page_that_its_schema_gives() -> None:
    committed = offline.read_pages(REFERENCE)
    current = offline.current_pages(committed)
    names = committed.keys() | current.keys()
    stale = sorted(name for name in names if committed.get(name) != current.get(name))
    assert not stale, f"{', '.join(stale)} should be written again: make generate"


def test_every_example_can_be_read_back_from_its_page() -> None:
    for name, page in offline.read_pages(REFERENCE).items():
        assert len(list(pages.examples_in(page))) == page.count("```http\n"), name
        assert "```http" not in pages.without_examples(page), name

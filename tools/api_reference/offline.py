"""Makes the pages without a server, and keeps the examples that they have. Django must be set up."""

from __future__ import annotations

from collections.abc import Mapping
from pathlib import Path

import msgspec

from calamari_rest.views.schema import openapi_document
from tools import reference_tables
from tools.api_reference import pages
from tools.api_reference.roles import roles, scope_table
from tools.api_reference.schema import Document

OTHER_PAGES = (*reference_tables.PAGES, "commands.md")
"""They are in the same directory, and have generators of their own."""


def read_pages(directory: Path) -> dict[str, str]:
    """Return the texts of the index and of the resources' pages, by file name."""
    paths = [path for path in directory.glob("*.md") if path.name not in OTHER_PAGES]
    return {path.name: path.read_text(encoding="utf-8") for path in paths}


def current_pages(earlier: Mapping[str, str]) -> dict[str, str]:
    """Return the pages that the source code gives, with the examples of the `earlier` ones."""
    document = Document(msgspec.json.decode(msgspec.json.encode(openapi_document())))
    examples = {
        (example.method, example.path): example
        for page in earlier.values()
        for example in pages.examples_in(page)
    }
    return pages.pages(document.resources(), document.common(), examples, roles(), scope_table())

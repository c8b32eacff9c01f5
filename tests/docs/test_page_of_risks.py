"""The manual's page of risks agrees with the declared codes."""

from __future__ import annotations

import re

from calamari_api.risks import CODES

from .test_command_lines import ROOT


def test_each_code_has_a_section_with_its_meaning_and_then_advice() -> None:
    page = (ROOT / "docs/risks.md").read_text()
    assert dict(re.findall(r"^### `(\w+)`\n\n(.+)\n.", page, re.MULTILINE)) == CODES

"""What health checks mean: the English is here, the browser UI has the translations."""

from __future__ import annotations

import json
from pathlib import Path

import pytest

from cthulhu.monitoring.health.explanations import _EXPLANATIONS, documentation, explain

CATALOGUES = Path(__file__).resolve().parents[2] / "webapp" / "ui" / "src" / "i18n"


@pytest.mark.parametrize("name", ["healthCodes", "healthAdvice"])
def test_every_explanation_is_translated(name: str) -> None:
    for language in CATALOGUES.glob("zh-*"):
        assert json.loads((language / f"{name}.json").read_text()).keys() == _EXPLANATIONS.keys()


def test_commands_stand_between_pairs_of_backticks() -> None:
    assert [c for c, words in _EXPLANATIONS.items() if "".join(words).count("`") % 2] == []


def test_commands_stand_between_pairs_of_backticks_in_translations_too() -> None:
    odd = [
        f"{path.parent.name}/{path.name}: {code}"
        for path in CATALOGUES.glob("*/health[AC]*.json")
        for code, text in json.loads(path.read_text()).items()
        if text.count("`") % 2
    ]
    assert odd == []


def test_an_unknown_check_has_a_link_but_no_explanation() -> None:
    assert explain("OSD_ON_FIRE") is None
    assert documentation("OSD_ON_FIRE").endswith("#osd-on-fire")

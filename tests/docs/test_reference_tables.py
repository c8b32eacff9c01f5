"""The pages of settings and of error codes say what the source code has.

`make generate` writes them again, and so do these tests with CALAMARI_WRITE_REFERENCE=1.
"""

from __future__ import annotations

import os

import pytest

from tools.reference_tables import ROOT, errors, require_same, settings


def generated(name: str, text: str) -> str:
    path = ROOT / "docs" / "reference" / name
    if os.environ.get("CALAMARI_WRITE_REFERENCE") == "1":
        path.write_text(text)
    assert path.read_text() == text, f"{name} should be written again: make generate"
    return text


@pytest.mark.thorough
def test_the_page_of_errors_has_every_declared_code_with_its_status() -> None:
    page = generated("errors.md", errors.page())
    # One for each way of declaring a code
    for row in (
        "`no_reply` | 503",
        "`confirmation_required` | 409",
        "`locked_out` | 429",
        "`uri_too_long` | 414",
        "`spec_unreadable` | 400",
        "`not_authenticated` | 403",
        "`denied` | none",
    ):
        assert f"| {row} |" in page


def test_the_page_of_settings_has_every_key_with_its_default() -> None:
    page = generated("settings.md", settings.page())
    for row in (
        "`workers` | `2`",
        "`rpc_socket` | `{run_dir}/cthulhu.sock`",
        "`carbon_config` | `/etc/calamari/carbon`",
        "`grace_seconds` | `3600`",
        "`pulse_period` | `5`",
    ):
        assert f"| {row} |" in page


def test_a_missing_or_surplus_explanation_is_named() -> None:
    with pytest.raises(ValueError, match=r"Add \['new'\], remove \['gone'\]"):
        require_same(["kept", "new"], ["kept", "gone"], "errors.toml")

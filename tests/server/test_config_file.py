"""calamari-ctl changes a setting in calamari.conf as people write it."""

from __future__ import annotations

import pytest

from calamari_ctl.config_file import with_values
from cthulhu.config import Config


@pytest.mark.parametrize(
    "text",
    [
        "",
        "[database]",
        "[database]\r\nurl=old\r\n",
        "[database] ; mine\n# url = commented\nURL : old  # why\n[graphite]\nurl = other\n",
        "[database]\nurl = old\n[cthulhu]\n[database]\nurl = older\n",
        "[database]\n    url = old\n    other = 1\n",
        "[database]\n    other = 1\n",
    ],
)
def test_the_new_value_is_read_and_comments_stay(text, tmp_path):
    changed = with_values(f"# first\n{text}", {"database": {"url": "new"}})
    (path := tmp_path / "calamari.conf").write_text(changed)
    assert Config.load(path).database_url == "new"
    assert changed.startswith("# first\n")
    assert ("url = other" in changed) == ("url = other" in text)

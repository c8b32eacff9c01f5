"""A script is sorted by time, and an invalid one is refused with a message."""

from __future__ import annotations

from pathlib import Path

import pytest

from calamari_sim.script import BadHappening, Happening, read_script


def test_happenings_come_in_the_order_of_their_time(tmp_path: Path) -> None:
    script = tmp_path / "script.toml"
    script.write_text(
        '[[happening]]\nat = 9\ndo = "osd_returns"\ncluster = "cluster0"\nosd = 3\n'
        '[[happening]]\nat = 2.5\ndo = "host_reboots"\nhost = "host-001"\n'
    )
    assert read_script(script) == [
        Happening("host_reboots", 2.5, host="host-001"),
        Happening("osd_returns", 9.0, "cluster0", 3),
    ]


@pytest.mark.parametrize(
    ("text", "words"),
    [
        ('[[happening]]\ndo = "earthquake"\n', "earthquake"),
        ('[[happening]]\ndo = "osd_fails"\ncluster = "cluster0"\n', "lacks osd"),
        ('[[happening]]\ndo = "mon_leaves"\nhost = "a"\nosd = 1\n', "does not take osd"),
        ('[[happening]]\ndo = "osd_fails"\ncluster = "c"\nosd = "x"\n', "osd_fails"),
        ("[[happening]\n", "script.toml"),
        ("title = 1\n", "happening"),
    ],
)
def test_a_wrong_script_is_refused_in_words(tmp_path: Path, text: str, words: str) -> None:
    script = tmp_path / "script.toml"
    script.write_text(text)
    with pytest.raises(BadHappening, match=words.replace("[", r"\[")):
        read_script(script)

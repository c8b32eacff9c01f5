"""A script is sorted by time, and an invalid one is refused with a message."""

from __future__ import annotations

from pathlib import Path

import pytest

from calamari_sim.script import Action, BadAction, read_script


def test_actions_come_in_the_order_of_their_time(tmp_path: Path) -> None:
    script = tmp_path / "script.toml"
    script.write_text(
        '[[action]]\nat = 9\ndo = "osd_returns"\ncluster = "cluster0"\nosd = 3\n'
        '[[action]]\nat = 2.5\ndo = "host_reboots"\nhost = "host-001"\n'
    )
    assert read_script(script) == [
        Action("host_reboots", 2.5, host="host-001"),
        Action("osd_returns", 9.0, "cluster0", 3),
    ]


@pytest.mark.parametrize(
    ("text", "words"),
    [
        ('[[action]]\ndo = "earthquake"\n', "earthquake"),
        ('[[action]]\ndo = "osd_fails"\ncluster = "cluster0"\n', "lacks osd"),
        ('[[action]]\ndo = "mon_leaves"\nhost = "a"\nosd = 1\n', "does not take osd"),
        ('[[action]]\ndo = "osd_fails"\ncluster = "c"\nosd = "x"\n', "osd_fails"),
        ("[[action]\n", "script.toml"),
        ("title = 1\n", "action"),
    ],
)
def test_a_wrong_script_is_refused_in_words(tmp_path: Path, text: str, words: str) -> None:
    script = tmp_path / "script.toml"
    script.write_text(text)
    with pytest.raises(BadAction, match=words.replace("[", r"\[")):
        read_script(script)


def test_a_script_of_an_earlier_release_is_still_read(tmp_path: Path) -> None:
    path = tmp_path / "script.toml"
    path.write_text('[[happening]]\nat = 2\ndo = "host_reboots"\nhost = "host-001"\n')
    assert read_script(path) == [Action("host_reboots", 2.0, host="host-001")]

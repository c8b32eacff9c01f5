"""What the lean salt-master replaces decides as Salt does, and only in a version that was read."""

from __future__ import annotations

import re
import sys
from collections.abc import Callable
from pathlib import Path
from typing import Any

import pytest
import salt.exceptions
import salt.master
import salt.utils.verify

from salt_gateway import lean_master, start_master
from tests.fixtures.agent import REPOSITORY

IDS = ["n1", "n1.example.com", "out", "in", "..", ".", "", "../x", "/etc", "a\\b", "n1\n", "ö", 7]


def outcome(check: Callable[..., Any], *given: Any) -> Any:
    try:
        return check(*given)
    except (salt.exceptions.SaltValidationError, TypeError) as error:
        return type(error)


@pytest.mark.parametrize(
    ("setting", "program"),
    [("", "/bin/salt-master"), ("lean_master = true", "salt_gateway.lean_master")],
)
def test_the_unit_starts_the_stock_master_unless_the_setting_is_on(
    tmp_path: Path, monkeypatch: pytest.MonkeyPatch, setting: str, program: str
) -> None:
    started: list[str] = []
    (tmp_path / "calamari.conf").write_text(f"[salt_gateway]\n{setting}\n")
    monkeypatch.setenv("CALAMARI_CONFIG", str(tmp_path / "calamari.conf"))
    monkeypatch.setattr(sys, "argv", ["start_master.py", "--log-level=info"])
    monkeypatch.setattr("os.execv", lambda _, words: started.extend(words))
    start_master.main()
    assert " ".join(started).endswith(f"{program} --log-level=info")


def test_the_locked_version_of_salt_is_one_that_was_read() -> None:
    locked = re.findall(r"^salt==(\S+)", (REPOSITORY / "requirements/run.txt").read_text(), re.M)
    assert locked[0] in lean_master.VERSIONS


def test_another_version_of_salt_runs_unchanged(monkeypatch: pytest.MonkeyPatch) -> None:
    def parts() -> list[Any]:
        return [salt.utils.verify.valid_id, salt.master.AESFuncs.__init__]

    before, started = parts(), []
    monkeypatch.setattr(sys, "argv", ["lean_master.py"])
    monkeypatch.setattr("salt.version.__version__", "3009.0")
    monkeypatch.setattr("salt.scripts.salt_master", lambda: started.append(parts()))
    lean_master.main()
    assert started == [before]


def test_minion_ids_are_checked_as_salt_checks_them(
    tmp_path: Path, monkeypatch: pytest.MonkeyPatch
) -> None:
    pki, verify = tmp_path / "pki", salt.utils.verify
    (pki / "minions").mkdir(parents=True)
    (tmp_path / "linked").symlink_to(pki)
    for directory in (pki, pki / "minions"):
        (directory / "out").symlink_to(tmp_path / "elsewhere")
        (directory / "in").symlink_to("n1")

    def outcomes() -> list[Any]:
        return [
            (
                outcome(verify.valid_id, {"pki_dir": root}, name),
                outcome(verify.clean_join, root, "minions", name),
            )
            for root in (str(pki), f"{pki}/", str(tmp_path / "linked"), f"{pki}/minions/..")
            for name in IDS
        ]

    stock = outcomes()
    for name in ("valid_id", "clean_join"):
        monkeypatch.setattr(verify, name, getattr(verify, name))  # restored after the test
    lean_master.check_plain_names_quickly()
    assert outcomes() == stock

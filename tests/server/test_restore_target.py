"""`backup` and `restore` name what they replace, and leave another installation alone.

Each installation is a directory with real settings, keys and a database. Where one runs, the test
holds the lock that its cthulhu would hold.
"""

from __future__ import annotations

import fcntl
import os
import subprocess
import sys
from collections.abc import Iterator
from contextlib import contextmanager
from pathlib import Path

import pytest

from tests.fixtures.private_postgres import PrivatePostgres

pytestmark = [pytest.mark.slow, pytest.mark.blocking, pytest.mark.timeout(600)]


class Installation:
    def __init__(self, directory: Path, url: str = "", salt_of: Installation | None = None) -> None:
        self.directory, self.config = directory, directory / "calamari.conf"
        self.database = directory / "state/calamari.db"
        self.keys = directory / "pki"
        self.master = directory / "salt/master"
        self.master.parent.mkdir(parents=True)
        self.master.write_text(f"pki_dir: {self.keys}\n")
        self.config.write_text(
            f"[calamari]\nstate_dir = {directory}/state\nrun_dir = {directory}/run\n"
            f"log_dir = {directory}/log\n"
            f"[salt_gateway]\nsalt_config = {(salt_of or self).master}\n"
            f"[database]\nurl = {url or f'sqlite:///{self.database}'}\n"
        )

    def ctl(self, *words: str | Path) -> subprocess.CompletedProcess[str]:
        return subprocess.run(
            [sys.executable, "-m", "calamari_web.ctl", *map(str, words)],
            env=os.environ | {"CALAMARI_CONFIG": str(self.config)},
            capture_output=True,
            text=True,
            check=False,
        )

    def does(self, *words: str | Path) -> str:
        done = self.ctl(*words)
        assert done.returncode == 0, done.stderr
        return done.stdout

    def refuses(self, *words: str | Path) -> str:
        done = self.ctl(*words)
        assert done.returncode == 1, done.stdout
        return done.stderr

    def has_user(self, name: str) -> bool:
        return self.ctl("enable_user", name).returncode == 0

    @contextmanager
    def running(self) -> Iterator[None]:
        with Path(f"{self.database}.lock").open("w") as lock:
            fcntl.flock(lock, fcntl.LOCK_EX)
            yield


def used_after_its_backup(live: Installation) -> Path:
    """The backup has the user `ada` and the key `n1`, but neither the user `bob` nor `n2`."""
    file = live.directory.with_name("backup")
    live.does("initialize", "--admin-username", "ada", "--admin-password", "a long pass phrase")
    live.keys.mkdir()
    (live.keys / "n1").touch()
    live.does("backup", file)
    live.does("add_user", "bob", "--email", "bob@example.com")
    (live.keys / "n2").touch()
    return file


def test_a_rehearsal_in_another_directory_leaves_the_server_alone(tmp_path: Path) -> None:
    live, rehearsal = Installation(tmp_path / "live"), Installation(tmp_path / "rehearsal")
    restore = "restore", used_after_its_backup(live), "--yes-i-am-sure"
    settings = rehearsal.config.read_text()
    refusal = rehearsal.refuses(*restore)
    assert str(live.database) in refusal
    assert "--keep-settings" in refusal
    assert rehearsal.config.read_text() == settings
    with live.running():
        sharing = Installation(tmp_path / "sharing", salt_of=live)
        assert str(live.keys) in sharing.refuses(*restore, "--keep-settings")
        assert "Calamari runs" in live.refuses(*restore)
        said = rehearsal.does(*restore, "--keep-settings")
    assert said.index(str(rehearsal.database)) < said.index("Restored")
    assert str(live.directory) not in said
    assert rehearsal.has_user("ada")
    assert [key.name for key in rehearsal.keys.iterdir()] == ["n1"]
    assert live.has_user("bob")
    assert (live.keys / "n2").exists()

    assert str(live.database) in live.ctl(*restore[:2]).stdout, "it names them before it is sure"
    live.does(*restore)
    assert not live.has_user("bob")
    assert not (live.keys / "n2").exists()


def test_a_new_server_takes_the_places_that_the_backup_names(tmp_path: Path) -> None:
    lost, new = Installation(tmp_path / "lost"), Installation(tmp_path / "new")
    file = used_after_its_backup(lost)
    lost.directory.rename(tmp_path / "gone")
    assert str(lost.database) in new.does("restore", file, "--yes-i-am-sure")
    assert new.has_user("ada")
    assert (lost.keys / "n1").exists()


def test_a_rehearsal_leaves_postgresql_alone(tmp_path: Path, port_band: int) -> None:
    postgres = PrivatePostgres(port_band + 590)
    try:
        postgres.start()
        postgres.create_database()
        live = Installation(tmp_path / "live", postgres.url)
        file = used_after_its_backup(live)
        refusal = Installation(tmp_path / "rehearsal").refuses("restore", file, "--yes-i-am-sure")
        assert f"calamari on 127.0.0.1:{port_band + 590}" in refusal
        assert live.has_user("bob")
        live.does("restore", file, "--yes-i-am-sure")
        assert not live.has_user("bob")
    finally:
        postgres.destroy()


def test_a_backup_replaces_only_an_earlier_backup(tmp_path: Path) -> None:
    live = Installation(tmp_path / "live")
    file = used_after_its_backup(live)
    assert f"{live.database} exists" in live.refuses("backup", live.database)
    assert live.has_user("bob")
    assert "Replacing" in live.does("backup", file)

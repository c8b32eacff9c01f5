"""No log of a server that runs for years grows without a bound."""

from __future__ import annotations

from pathlib import Path

from calamari_ctl.serve import children, programs

MASTER_UNIT = Path(__file__).parents[2] / "conf/systemd/salt-master.service"


def test_a_large_log_is_emptied_while_its_process_keeps_it_open(tmp_path: Path, monkeypatch):
    monkeypatch.setattr(children, "LARGEST_LOG", 5)
    log = tmp_path / "cthulhu.log"
    with log.open("ab", buffering=0) as file:
        for line in (b"oldest\n", b"older\n", b"new\n"):
            file.write(line)
            children.rotate_log(log)
    kept = {path.name: path.read_text() for path in tmp_path.iterdir()}
    assert kept == {"cthulhu.log": "new\n", "cthulhu.log.1": "older\n"}


def test_salt_master_writes_no_log_file_because_nothing_would_rotate_it():
    (command,) = (it for it in MASTER_UNIT.read_text().splitlines() if it.startswith("ExecStart="))
    assert "--log-file-level=quiet" in command.split()
    assert "--log-file-level=quiet" in programs.PROGRAMS[programs.MASTER]

"""The server's minion follows its settings. A fake stands in for Salt, to time the removal."""

from __future__ import annotations

import threading
from pathlib import Path
from types import SimpleNamespace

import pytest

from cthulhu.connections import minion_process

SETTINGS = b"master: 127.0.0.1\n"


class Minion:
    """Removes the settings as it starts, as the deletion of the last connection does."""

    def __init__(self, conf: Path, has_read_them: bool, stop: threading.Event) -> None:
        self.polls, self._stop = 0, stop
        self.terminate = self.kill = self.wait = lambda *_: None
        if has_read_them:
            conf.with_name("minion.pid").touch()
        conf.unlink()

    def poll(self) -> None:
        self.polls += 1
        if self.polls == 5:
            self._stop.set()


@pytest.mark.parametrize(("has_read_them", "polls"), [(False, 1), (True, 5)])
def test_it_outlives_its_settings_only_if_it_has_read_them(
    tmp_path, monkeypatch, has_read_them, polls
):
    conf, stop, started = tmp_path / "minion", threading.Event(), []
    conf.write_bytes(SETTINGS)

    def start(*_, **__) -> Minion:
        started.append(Minion(conf, has_read_them, stop))
        return started[0]

    monkeypatch.setattr(minion_process, "POLL", 0)
    monkeypatch.setattr(minion_process, "Forked", start)
    monkeypatch.setattr(
        minion_process, "subprocess", SimpleNamespace(Popen=start, TimeoutExpired=TimeoutError)
    )
    minion_process._run(conf, SETTINGS, stop)
    assert started[0].polls == polls

"""An OSD map whose parts are overtaken is read again, unless reading it takes too long for that."""

from __future__ import annotations

from itertools import count
from types import SimpleNamespace

import pytest

from calamari_agent import maps


class Monitor:
    """A script stands for a monitor that commits a new map after each dump."""

    tools = None
    epoch = 1

    def bytes(self, prefix):
        if prefix != "osd dump":
            return b"{}"
        self.epoch += 1
        return b'{"epoch":%d}' % (self.epoch - 1)

    def json(self, _):
        return {"osdmap": {"epoch": self.epoch}}


@pytest.mark.parametrize(("seconds", "dumps"), [(0.1, 3), (2, 1)])
def test_only_a_quick_fetch_is_repeated(monkeypatch, seconds, dumps):
    monkeypatch.setattr(maps, "time", SimpleNamespace(monotonic=count(0, seconds).__next__))
    monkeypatch.setattr(maps, "crush_text", lambda *_: "")
    assert maps.osd_map(Monitor()).version == dumps

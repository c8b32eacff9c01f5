"""An OSD may be up before the manager knows its options. The agent is a fake."""

from __future__ import annotations

from types import SimpleNamespace

from cthulhu.checkup import sources
from cthulhu.checkup.facts import Options

(OPTIONS,) = (it for it in sources.SOURCES if it.kind is Options)


def test_the_checkup_says_that_its_options_are_unknown(monkeypatch):
    monkeypatch.setattr(sources, "stored_options", lambda _: [])
    view = SimpleNamespace(
        osd_map=SimpleNamespace(osds=[SimpleNamespace(id=0, up=True)]),
        manager_contact=SimpleNamespace(lost=False),
        ask=lambda _: [None],
    )
    assert OPTIONS.read(view).gap == "No OSD has reported the options of its ceph.conf"

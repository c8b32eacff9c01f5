"""A further pytest process starts only after the cores have had time to spare."""

from __future__ import annotations

from types import SimpleNamespace

from . import cpu_watch


def test_only_a_whole_window_with_idle_time_counts(monkeypatch):
    machine = SimpleNamespace(seconds=0, percent=0)
    monkeypatch.setattr(cpu_watch, "time", SimpleNamespace(monotonic=lambda: machine.seconds))
    monkeypatch.setattr(cpu_watch.psutil, "cpu_percent", lambda: machine.percent)
    watch = cpu_watch.CpuWatch()
    answers = []
    for seconds, percent in ((5, 10), (21, 99), (25, 10), (42, 60), (43, 60)):
        machine.seconds, machine.percent = seconds, percent
        answers.append(watch.has_spare_time())
    assert answers == [False, False, False, True, False]

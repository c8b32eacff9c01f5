"""Runs cthulhu's own greenlets on a clock that a test advances, so that an hour takes a second."""

from __future__ import annotations

import time
from datetime import datetime

import gevent
from gevent.event import Event

from cthulhu.orchestrator.safety_checks import Reading

TICK_SECONDS = 4.0
"""Every wait lasts until a multiple of this."""
WAITING_MODULES = (
    "declared.storage.controller",
    "maintenance.keeper",
    "movement.movement",
    "orchestrator.reconciler",
    "orchestrator.safety_checks",
    "rados.holds.keeper",
    "recovery.plan_loop",
)


class VirtualTime:
    def __init__(self, monkeypatch):
        self.now = 1.8e9
        self.errors = []
        self._greenlets = {}
        self._timers = []
        self._has_run = False
        self._real_sleep, self._real_spawn = gevent.sleep, gevent.spawn
        clock = self

        class VirtualEvent(Event):
            def wait(self, timeout=None):
                if not self.is_set():
                    clock._wait(timeout, self)
                return self.is_set()

        class VirtualDatetime(datetime):
            @classmethod
            def now(cls, zone=None):
                return datetime.fromtimestamp(clock.read(), zone)

            fromtimestamp = datetime.fromtimestamp

        monkeypatch.setattr(time, "time", self.read)
        monkeypatch.setattr(time, "monotonic", self.read)
        monkeypatch.setattr("cthulhu.base.clock.datetime", VirtualDatetime)
        monkeypatch.setattr(gevent, "sleep", self.sleep)
        monkeypatch.setattr(gevent, "spawn", self.spawn)
        monkeypatch.setattr(gevent, "spawn_later", self._spawn_later)
        for module in WAITING_MODULES:
            monkeypatch.setattr(f"cthulhu.{module}.Event", VirtualEvent)
        # They yield by the real clock, which would make a seed's history differ from run to run
        monkeypatch.setattr("cthulhu.orchestrator.reconciler.Yielder", lambda: lambda: None)
        # Its default is bound to the real clock
        monkeypatch.setattr(
            "cthulhu.orchestrator.safety_checks.Reading",
            lambda *live, **error: Reading(*live, **error, at=self.read()),
        )
        self._main = gevent.getcurrent()

    def read(self):
        self.now += 2e-6  # what happens later has a later time
        return self.now

    def spawn(self, function, *arguments):
        if gevent.getcurrent() not in (self._main, *self._greenlets):  # left by another test
            return self._real_spawn(function, *arguments)

        def run():
            self._has_run = True
            try:
                return function(*arguments)
            except Exception as error:
                self.errors.append(error)
            finally:
                self._has_run = True
                self._greenlets.pop(greenlet, None)

        greenlet = self._real_spawn(run)
        self._greenlets[greenlet] = None
        return greenlet

    def _spawn_later(self, seconds, function, *arguments):
        return self.spawn(lambda: (self.sleep(seconds), function(*arguments)))

    def sleep(self, seconds=0):
        if gevent.getcurrent() in self._greenlets:
            self._wait(seconds)
        else:
            self._real_sleep(seconds)

    def _wait(self, seconds, event=None):
        alarm = Event()
        self._timers.append((self.now + seconds, event, alarm))
        alarm.wait()
        self._has_run = True

    def tick(self):
        self.now += TICK_SECONDS
        self.run_ready()

    def run_ready(self):
        """Let all greenlets run until each waits for a later time."""
        moment, quiet = self.now, 0
        while quiet < 3:
            self._has_run = False
            timers, self._timers = self._timers, []
            for due, event, alarm in timers:
                if due <= moment or (event and event.is_set()):
                    alarm.set()
                else:
                    self._timers.append((due, event, alarm))
            self._real_sleep(0)
            quiet = 0 if self._has_run else quiet + 1
        if self.errors:
            raise self.errors.pop()

    def kill_all(self):
        while self._greenlets:
            self._greenlets.popitem()[0].kill()
        self._timers = []

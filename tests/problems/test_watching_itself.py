"""Whatever part of the server fails, a failed cluster causes a message, or the heartbeat stops."""

from __future__ import annotations

import os
import re
import shutil
import signal
import subprocess
import time
from contextlib import ExitStack, contextmanager, suppress

import psutil
import pytest

from calamari_demo import ports
from cthulhu.base import timers
from tests.fixtures import connected
from tests.fixtures.private_postgres import PrivatePostgres
from tests.fixtures.receivers import WebServer, listening

from .night import bodies, is_in_contact, small_cluster, subjects, target

pytestmark = [pytest.mark.slow, pytest.mark.rotating("ceph20"), pytest.mark.timeout(1800)]

SCALE = 0.25
LIMIT_SECONDS = 180 * SCALE + 20
"""The time until a cluster is stale is not scaled."""
BEAT_SECONDS = 60 * SCALE


class Watched:
    def __init__(self, server, ceph, web):
        self.server, self.ceph, self.web = server, ceph, web

    def text_for(self, path):
        return "".join(body["text"] for body in bodies(self.web, path))

    def beats(self):
        return len(bodies(self.web, "/beat"))

    def wait_until_quiet(self):
        beats = self.beats()
        self.server.wait_for(lambda: is_in_contact(self.server, self.ceph), 180, 1)
        self.server.wait_for(lambda: self.beats() > beats, 120, 1)
        self.server.wait_for(lambda: not self._lost(), 240, 1)
        time.sleep(2)

    def _lost(self):
        rows = self.server.admin.get("problem").json()
        return [row for row in rows if row["topic"] in ("contact", "outage", "service")]

    def fail_the_cluster(self):
        """Return the subjects of the messages that follow, and whether the heartbeat has stopped."""
        known, began = len(subjects(self.web, "/chat")), time.monotonic()
        beats, beat_at, told = self.beats(), began, []
        with frozen(self.ceph.pids()["mon.a"]):
            while time.monotonic() - began < LIMIT_SECONDS:
                time.sleep(1)
                told = subjects(self.web, "/chat")[known:]
                if self.beats() > beats:
                    beats, beat_at = self.beats(), time.monotonic()
                if any("out of contact" in subject for subject in told):
                    break
        has_stopped = time.monotonic() - beat_at > 2 * BEAT_SECONDS
        print(f"After {time.monotonic() - began:.0f} s: {told}; heartbeat stopped: {has_stopped}")
        return told, has_stopped


@contextmanager
def frozen(pid):
    processes = [psutil.Process(pid), *psutil.Process(pid).children(recursive=True)]
    try:
        for process in processes:
            with suppress(psutil.NoSuchProcess):
                process.send_signal(signal.SIGSTOP)
        yield
    finally:
        for process in processes:
            with suppress(psutil.NoSuchProcess):
                process.send_signal(signal.SIGCONT)


@contextmanager
def watched(directory, monkeypatch):
    monkeypatch.setenv(timers.VARIABLE, str(SCALE))
    with ExitStack() as stack:
        server = stack.enter_context(connected.bare_server(directory / "server"))
        web = stack.enter_context(listening(WebServer()))
        ceph = stack.enter_context(small_cluster(server, directory, "berlin"))
        stack.enter_context(target(server, "chat", "webhook", f"{web.url}/chat", sends="problems"))
        stack.enter_context(target(server, "events", "webhook", f"{web.url}/events"))
        stack.enter_context(target(server, "beat", "heartbeat", f"{web.url}/beat"))
        found = Watched(server, ceph, web)
        found.wait_until_quiet()
        yield found


def test_each_process_is_frozen_in_turn(new_path, monkeypatch):
    with watched(new_path("frozen"), monkeypatch) as site:
        pids = site.server.server.pids() | site.server.salt.pids()
        assert len(pids) >= 6
        for name, pid in pids.items():
            print(name)
            with frozen(pid):
                told, has_stopped = site.fail_the_cluster()
            assert told or has_stopped, name
            site.wait_until_quiet()
        assert any("Calamari did not run" in it["text"] for it in bodies(site.web, "/chat"))


def test_the_database_is_stopped(new_path, monkeypatch):
    band = ports.claim_band(1)
    database = PrivatePostgres(band.start)
    try:
        database.start()
        database.create_database()
        monkeypatch.setitem(connected.SETTINGS, "database", {"url": database.url})
        with watched(new_path("database"), monkeypatch) as site:
            database.stop()
            try:
                told, _ = site.fail_the_cluster()
                site.server.wait_for(lambda: "out of contact" in site.text_for("/events"), 30, 1)
            finally:
                database.start()
            assert any("cannot write to its database" in subject for subject in told)
            assert any("out of contact" in it["text"] for it in bodies(site.web, "/chat"))
    finally:
        database.destroy()
        band.release()


@pytest.mark.skipif(os.geteuid() != 0, reason="mounting a tmpfs needs root")
def test_the_disk_is_filled(new_path, monkeypatch):
    directory = new_path("disk")
    state = directory / "server/srv/state"
    state.mkdir(parents=True)
    subprocess.run(["mount", "-t", "tmpfs", "-o", "size=400m,mode=700", "tmpfs", state], check=True)

    def fill(leave):
        with suppress(OSError), (state / "filler").open("ab", buffering=0) as file:
            while shutil.disk_usage(state).free > leave:
                file.write(bytes(1 << 16))

    try:
        with watched(directory, monkeypatch) as site:
            server = site.server
            fill(leave=30 << 20)
            server.wait_for(lambda: "nearly full" in str(subjects(site.web, "/chat")), 60, 1)
            fill(leave=0)
            server.wait_for(lambda: not (state / "reserve").exists(), 30, 0.5)
            assert server.server.admin().get("problem").status_code == 200  # it signs in again
            fill(leave=0)
            told, _ = site.fail_the_cluster()
            assert any("out of contact" in it["text"] for it in bodies(site.web, "/chat")), told
            titles = [row["title"] for row in server.admin.get("problem").json()]
            assert f"The disk of {state} is full" in titles
            # SQLite may go on in the room that its files already have
            lost = re.compile("berlin' is lost|out of contact")
            server.wait_for(lambda: lost.search(site.text_for("/events")), 60, 1)
    finally:
        subprocess.run(["umount", "--lazy", state], check=True)

"""On a cluster with old troubles and open work, each real failure is sent once and resolved once.

The timers are the shipped ones. The next failure begins as soon as the last one is repaired.
"""

from __future__ import annotations

import os
import re
import signal
import time
from collections import Counter
from contextlib import contextmanager
from datetime import datetime

import pytest

from calamari_demo import processes
from tests.fixtures.lived_in import lived_in, post_crash
from tests.fixtures.receivers import WebServer, listening

from .night import bodies, target

pytestmark = [pytest.mark.slow, pytest.mark.rotating("ceph20"), pytest.mark.timeout(3600)]


@contextmanager
def killed(ceph, daemon):
    ceph.kill_daemon(daemon)
    yield
    ceph.start_daemon(daemon)


def rados(ceph, *words):
    return processes.run(["rados", "-c", str(ceph.conf), *words], timeout=120)


@contextmanager
def too_many_replicas(ceph):
    """With fewer than the PG's former and new OSDs together, Ceph would only call it remapped."""
    with ceph.commands() as command:
        command("osd pool set", pool="spare", var="size", val="9")
        command("osd pool set", pool="spare", var="min_size", val="2")
    yield
    ceph.ceph("osd", "pool", "set", "spare", "size", "3")


@contextmanager
def quota_reached(ceph):
    ceph.ceph("osd", "pool", "set-quota", "data", "max_objects", "1")
    yield
    ceph.ceph("osd", "pool", "set-quota", "data", "max_objects", "0")


@contextmanager
def nearly_full(ceph):
    ceph.ceph("osd", "set-nearfull-ratio", "0.0001")
    yield
    ceph.ceph("osd", "set-nearfull-ratio", "0.85")


@contextmanager
def second_crash(ceph):
    crash = post_crash(ceph, "osd.5")
    yield
    ceph.ceph("crash", "archive", crash)


@contextmanager
def damaged_object(ceph):
    placed = ceph.command("osd map", pool="spare", object="a")
    osd = f"osd.{placed['acting'][-1]}"
    ceph.ceph("tell", osd, "config", "set", "bluestore_debug_inject_read_err", "true")
    ceph.ceph("tell", osd, "injectdataerr", "spare", "a")
    ceph.ceph("pg", "deep-scrub", placed["pgid"])
    yield
    ceph.ceph("tell", osd, "config", "set", "bluestore_debug_inject_read_err", "false")
    ceph.ceph("pg", "repair", placed["pgid"])


@contextmanager
def frozen_monitors(ceph):
    pids = [pid for name, pid in ceph.pids().items() if name.startswith("mon.")]
    for pid in pids:
        os.kill(pid, signal.SIGSTOP)
    yield
    for pid in pids:
        os.kill(pid, signal.SIGCONT)


FAILURES = {
    "no active mgr": lambda ceph: killed(ceph, "mgr.x"),
    "mon.b on node2 is down": lambda ceph: killed(ceph, "mon.b"),
    "osd.5 crashed": second_crash,
    "Data is damaged": damaged_object,
    "I/O is blocked: osd.1 on node2 is down": lambda ceph: killed(ceph, "osd.1"),
    "I/O is blocked: the pool .* has reached its quota": quota_reached,
    "nearfull osd": nearly_full,
    "A file system is down: mds.a": lambda ceph: killed(ceph, "mds.a"),
    "of the pool spare is not clean, because the rule": too_many_replicas,
    "The cluster is out of contact": frozen_monitors,
}
"""By a pattern for the title of each."""


def add_clean_pool(ceph):
    """Add the pool `spare`, whose only PG does without the dead OSD, so that it can be scrubbed."""
    ceph.ceph("osd", "pool", "create", "spare", "1", "--autoscale-mode=off")
    ceph.ceph("osd", "pool", "application", "enable", "spare", "test")
    pgid = ceph.command("osd map", pool="spare", object="a")["pgid"]
    ceph.ceph("osd", "pg-upmap", pgid, "0", "5", "2")
    for pool, name in (("spare", "a"), ("data", "a"), ("data", "b")):
        rados(ceph, "-p", pool, "put", name, __file__)


def rows(web, word, since=0):
    return [row for body in bodies(web, "/night")[since:] for row in body[word]]


def test_ten_failures_are_each_sent_once_and_resolved_once(bare, new_path):
    with (
        lived_in(bare, new_path("lived-in")) as site,
        listening(WebServer()) as web,
    ):
        ceph = site.cluster
        add_clean_pool(ceph)
        time.sleep(60)
        with target(bare, "night", "webhook", f"{web.url}/night", skip_expected=True):
            site.wait_for(lambda: bodies(web, "/night"), 60, 1)
            time.sleep(90)
            old = {row["id"]: row["title"] for row in rows(web, "problems")}
            print(*old.values(), sep="\n")
            first = len(bodies(web, "/night"))
            try:
                for title, failure in FAILURES.items():
                    hear(site, web, title, failure)
                site.wait_for(lambda: len(rows(web, "resolved", first)) >= len(FAILURES), 400, 2)
                time.sleep(30)
            finally:
                print(*(body["text"] for body in bodies(web, "/night")[first:]), sep="")

    assert any("osd.7 on node4 is down" in title for title in old.values())
    sent, resolved = (
        Counter((row["id"], row["since"]) for row in rows(web, word, first))
        for word in ("problems", "resolved")
    )
    assert [*sent.values()] == [1] * len(FAILURES)
    assert resolved == sent


def hear(site, web, title, failure):
    count, began = len(bodies(web, "/night")), time.time()

    def sent():
        return [row for row in rows(web, "problems", count) if re.search(title, row["title"])]

    with failure(site.cluster):
        (row,) = site.wait_for(sent, 150, 0.5, why=title)
        print(f"{time.time() - began:.0f} s: {row['title']}")
    assert datetime.fromisoformat(row["since"]).timestamp() > began - 10
    time.sleep(20)

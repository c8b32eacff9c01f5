"""What an operator does and sees through REST and calamari-ctl. No outage is ever accepted."""

from __future__ import annotations

import signal
import threading
import time
from collections import Counter
from concurrent.futures import ThreadPoolExecutor
from contextlib import contextmanager, suppress

from urllib3.exceptions import HTTPError

from calamari_demo.api_client import ApiClient

from .real_ceph import say, within

ALERT = "Reserved host may not go down"
UNDECIDED = "Queued", "Waiting until", "Trying again", "All work is paused", "It is not known"
"""How the status of a queued reservation begins while nothing is known against it."""


def _client_of(stack):
    client = ApiClient(stack.url, timeout=130)
    client.cookies = dict(stack.admin.cookies)
    return client


class Operator:
    def __init__(self, stack):
        self.stack = stack
        self.api = _client_of(stack)
        self.counts = Counter()

    def get(self, path):
        return self._read(self.stack.cluster_path(path))

    def work(self):
        return self._read("work")

    def _read(self, path):
        for _ in range(60):
            reply = self.api.get(path)
            if reply.status_code != 503:
                break
            time.sleep(1)
        assert reply.status_code == 200, reply
        return reply.json()

    def change(self, method, path, **body):
        """Ask for a change, which may be refused. Do not wait for its request."""
        reply = _client_of(self.stack).request(method, self.stack.cluster_path(path), body or None)
        say(method, path, body, reply.status_code)
        assert reply.status_code < 400 or reply.status_code in (409, 503), reply
        if reply.status_code >= 400:
            problem = reply.json()
            say("   ", problem["detail"])
            risks = [risk["code"] for risk in problem.get("risks", [])]
            self.counts[f"refused with {min(risks, default=problem['code'])}"] += 1
        else:
            self.counts["accepted calls"] += 1

    def reservations(self, *states):
        return [row for row in self.get("host_reservation") if row["state"] in states]

    def reserve(self, *hosts):
        with ThreadPoolExecutor() as threads:
            list(
                threads.map(lambda host: self.change("POST", "host_reservation", host=host), hosts)
            )

    def obtain(self, *hosts):
        """Reserve hosts that the cluster can do without, and wait for their grants."""
        self.reserve(*hosts)

        def granted():
            return {row["host"] for row in self.reservations("granted")}

        assert within(120, lambda: granted() >= {*hosts}), self.work()

    def wait_for_decisions(self):
        """Give each reservation the time to be granted, and each request the time to take effect."""

        def is_quiet():
            if any(work["kind"] == "request" for work in self.work()):
                return False
            rows = self.reservations("queued", "preparing")
            return not any(
                row["state"] == "preparing" or row["status"].startswith(UNDECIDED) for row in rows
            )

        within(60, is_quiet, 1)

    def check_grants(self):
        """Return the state of a new verdict for each granted host."""
        with ThreadPoolExecutor() as threads:
            rows = list(threads.map(self._check, self.reservations("granted")))
        say("check", {row["host"]: row["verdict"] for row in rows})
        return {row["host"]: row["verdict"]["state"] for row in rows}

    def _check(self, row):
        path = self.stack.cluster_path(f"host_reservation/{row['id']}/check")
        reply = _client_of(self.stack).post(path)
        assert reply.status_code == 200, reply
        return reply.json()

    def move(self, **goal):
        self.change("POST", "movement", kind="change", backfills_per_osd=8, **goal)

    def set_paused(self, paused):
        reply = self.api.patch(f"work_pause/{self.stack.fsid}", {"paused": paused})
        assert reply.status_code < 300, reply

    def cancel(self, *kinds):
        """Cancel all work of these kinds, and wait for its end."""

        def left():
            return [work for work in self.work() if work["kind"] in kinds]

        for work in left():
            body = {"accept_risks": ["unpaced"]} if work["kind"] == "movement" else {}
            self.api.post(self.stack.cluster_path(f"{work['kind']}/{work['object']}/cancel"), body)
        assert within(90, lambda: not left()), left()

    def release_grants(self):
        for row in self.reservations("granted"):
            self.change("POST", f"host_reservation/{row['id']}/release", finished=True)
        assert within(120, lambda: not self.reservations("returning")), self.work()

    def kill_cthulhu(self):
        self.stack.restart("cthulhu", signal.SIGKILL)
        self._wait_for_contact()

    def back_up(self, file):
        self.stack.server.ctl("backup", str(file))

    def restore(self, file):
        server = self.stack.server
        server.stop()
        self.stack.salt.stop_master()
        say(server.ctl("restore", str(file), "--yes-i-am-sure").stdout)
        server.initialize()
        self.stack.salt.start_master()
        server.start()
        self._wait_for_contact()

    def _wait_for_contact(self):
        assert within(120, lambda: any(not row["stale"] for row in self.api.rows("cluster")))


class Watcher:
    """Notes when verdicts and the alert change, without asking for a check. Times are monotonic."""

    def __init__(self, stack):
        self.unsafe_at = {}
        """When the verdict was first `error`, by the id of the reservation."""
        self.alerts_at = []
        self._stack = stack
        self._api = _client_of(stack)
        self._shown = {}
        self._is_alerting = False

    @contextmanager
    def watching(self):
        ended = threading.Event()

        def watch():
            while not ended.wait(0.7):
                with suppress(HTTPError):  # the server is down during a restore
                    self._read_verdicts()
                    self._read_alerts()

        with ThreadPoolExecutor(1) as thread:
            running = thread.submit(watch)
            try:
                yield
            finally:
                ended.set()
            running.result()

    def _read_verdicts(self):
        for row in self._api.rows(self._stack.cluster_path("host_reservation")):
            shown = row["host"], row["state"], row["verdict"]["state"], row["status"]
            if not row["ended_at"] and shown != self._shown.get(row["id"]):
                say("   ", *shown)
                self._shown[row["id"]] = shown
            if row["verdict"]["state"] == "error":
                self.unsafe_at.setdefault(row["id"], time.monotonic())

    def _read_alerts(self):
        reply = self._api.get("alert")
        if reply.status_code != 200:
            return
        summaries = [alert["summary"] for alert in reply.json() if alert["name"] == ALERT]
        if summaries and not self._is_alerting:
            say("    alert:", *summaries)
            self.alerts_at.append(time.monotonic())
        self._is_alerting = bool(summaries)

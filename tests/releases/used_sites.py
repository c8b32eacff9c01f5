"""Two connected clusters, on which a server has run a recovery plan and is left with unfinished work.

| cluster | in the end |
|---|---|
| berlin | labelled; primary after a failover; a movement that waits for an OSD holds three settings; full, with a raised ratio |
| munich | back after its loss; paused, so that the failback to it stays open |
"""

from __future__ import annotations

import configparser
import json
from datetime import UTC, datetime, timedelta
from typing import Any

from tests.fixtures.mirrored_images import once, wait_for_copies
from tests.fixtures.receivers import WebServer, listening
from tests.fixtures.two_sites import POOL, Site
from tests.recovery.plans import Plan

from .used_server import LONGEST_WAIT, PASSWORD, answered, done, wait

IMAGES = [f"{POOL}/base-100-disk-0", f"{POOL}/database"]
EXCLUDED = f"{POOL}/scratch"
FORMER_WEIGHT = "0.500000"
LOW_RATIOS = {"nearfull": 0.001, "backfillfull": 0.002, "full": 0.003}
DAY = 86400
ALERTMANAGER = "Alertmanager"
TARGETS: dict[str, dict[str, Any]] = {
    "Pager": {"kind": "pagerduty", "severity": "ERROR", "lasting": 300, "skip_expected": True},
    "Phone": {"kind": "apprise", "clusters": ["berlin"]},
    "Watchdog": {"kind": "heartbeat", "username": "calamari"},
    "Tickets": {"kind": "webhook", "sends": "problems", "labels": {"site": "berlin"}},
}
SECRETS = {
    "Pager": {"webhook_url": "https://pager.invalid/v2/enqueue", "routing_key": "made-up-key"},
    "Phone": {"webhook_url": "gotifys://push.invalid/made-up-token"},
    "Watchdog": {"webhook_url": "https://watchdog.invalid/ping/1", "password": "made-up-password"},
    "Tickets": {"webhook_url": "https://tickets.invalid/new", "headers": "X-Token: made-up"},
}


class UsedSites:
    """Each step goes through the API, except for what the clusters' own users and operators do."""

    def __init__(self, berlin: Site, munich: Site) -> None:
        self.berlin = berlin
        self.munich = munich
        self.admin = berlin.server.admin
        self.plan = Plan(berlin, munich)
        self.facts: dict[str, Any] = {"password": PASSWORD, "fsid": berlin.fsid}
        """What the tests of later releases compare the stored records with."""

    def use_the_shipped_settings(self) -> None:
        """Drop the settings of the tests, with which a busy machine keeps losing contact."""
        server = self.berlin.server
        settings = configparser.ConfigParser(interpolation=None)
        settings.read(server.config)
        settings.remove_section("cthulhu")
        settings.remove_option("calamari_web", "workers")
        with server.config.open("w") as file:
            settings.write(file)
        server.restart("cthulhu")
        for site in (self.berlin, self.munich):
            site.wait_for_contact()

    def note_the_keys(self) -> None:
        self.facts["keys"] = {
            site.fsid: site.ceph.ceph("auth", "get-key", "client.conn-storage").strip()
            for site in (self.berlin, self.munich)
        }

    def add_a_user(self) -> None:
        susan = {"username": "susan", "password": PASSWORD, "role": "superuser"}
        done(self.admin.post("user", susan))

    def set_up_and_drill(self) -> None:
        once(self.berlin, "create", [*IMAGES, EXCLUDED], 1 << 20)
        once(self.berlin, "write", IMAGES, 0)
        Plan.create(self.berlin, self.munich, excluded=[EXCLUDED])
        self.plan.run("set_up", LONGEST_WAIT)
        for site in (self.berlin, self.munich):
            site.start_mirror()
        wait("the images have copies", lambda: self.plan.check()["copies"]["state"] == "ok")
        self.plan.run("drill", LONGEST_WAIT)
        done(self.admin.patch(f"recovery_plan/{self.plan.name}", {"drill_every": 30 * DAY}))

    def switch_and_fail_over(self) -> None:
        self._wait_for_no_risk("switch")
        self.plan.run("switch", LONGEST_WAIT)
        once(self.munich, "write", IMAGES, 1)
        wait_for_copies(self.munich, self.berlin, IMAGES)
        wait("the copies are complete", lambda: self.plan.check()["copies"]["state"] == "ok")
        self.munich.lose()
        wait("munich is lost", lambda: self.plan.check()["contact"]["state"] != "ok")
        self.plan.run("failover", LONGEST_WAIT, accept_risks=["writes_lost"])
        once(self.berlin, "write", IMAGES, 2)
        self.munich.come_back()
        self.munich.start_mirror()

    def hold_settings(self) -> None:
        ceph, path = self.berlin.ceph, self.berlin.path("movement")
        ceph.ceph("osd", "set-require-min-compat-client", "luminous")
        ceph.ceph("balancer", "on")
        ceph.ceph("config", "set", "osd", "osd_crush_initial_weight", FORMER_WEIGHT)
        ceph.ceph("osd", "pool", "set", POOL, "pg_autoscale_bias", "0.01")
        ceph.ceph("osd", "pool", "set", POOL, "pg_num_min", "8")
        ceph.ceph("osd", "pool", "set", POOL, "pg_autoscale_mode", "on")
        pools = self.berlin.path("pool")
        wait("the autoscaler is on", lambda: self.admin.rows(f"{pools}?pg_autoscale_mode=on"))
        number = answered(lambda: self.admin.post(path, {"kind": "change", "new_osds": 1}))["id"]
        wait(
            "the movement waits for its OSD",
            lambda: done(self.admin.get(f"{path}/{number}"))["stage"] == "awaiting_osds",
        )

    def pause_and_fail_back(self) -> None:
        self._wait_for_no_risk("failback")
        pause = {"paused": True, "reason": "The power is not stable yet"}
        done(self.admin.patch(f"work_pause/{self.munich.fsid}", pause))
        failback = self.plan.start("failback")["id"]
        wait("the failback waits", lambda: "paused" in self.plan.operation(failback)["status"])

    def label(self) -> None:
        done(self.admin.patch("cluster/berlin", {"labels": {"site": "berlin"}}))

    def raise_the_full_ratio(self) -> None:
        """The ratios are so low that the cluster stays above them, so the raise lasts."""
        for name, ratio in LOW_RATIOS.items():
            self.berlin.ceph.command(f"osd set-{name}-ratio", ratio=ratio)
        wait("berlin is full", lambda: self.admin.rows(self.berlin.path("blocked_io")))
        raised = {"expires_in": DAY, "reason": "The trash is purged"}
        reply = answered(lambda: self.admin.post(self.berlin.path("raised_ratio"), raised))
        self.berlin.server.wait_for_request(reply["request_id"], LONGEST_WAIT)
        self.facts["former_full_ratio"] = LOW_RATIOS["full"]

    def add_targets(self) -> None:
        """Create a target of each kind, disabled, so that nobody who opens the data sends to it."""
        for name, settings in TARGETS.items():
            target = {"name": name, "enabled": False, **settings, **SECRETS[name]}
            done(self.admin.post("notification_target", target))

    def tell_problems(self) -> None:
        """Let a target learn the open problems. A web server stands for Alertmanager."""
        with listening(WebServer()) as receiver:
            target = {"name": ALERTMANAGER, "kind": "alertmanager", "webhook_url": receiver.url}
            number = done(self.admin.post("notification_target", target))["id"]
            path = f"notification_target/{number}"
            wait("a problem is sent", lambda: problems_in(receiver))
            wait("the delivery is stored", lambda: done(self.admin.get(path))["last_sent"])
            change = {"enabled": False, "webhook_url": "https://alertmanager.invalid"}
            done(self.admin.patch(path, change))
        self.facts["told"] = problems_in(receiver)

    def add_silences(self) -> None:
        """Create one that is active, one that is pending and one that has ended."""
        next_week = (datetime.now(UTC) + timedelta(days=7)).isoformat()
        silences = (
            {"reason": "A disk is replaced", "fsid": "munich", "host": "node1"},
            {"reason": "The site moves", "labels": {"site": "berlin"}, "starts_at": next_week},
            {"reason": "A mistake", "fsid": "berlin"},
        )
        made = [done(self.admin.post("silence", {**it, "duration": DAY})) for it in silences]
        assert self.admin.delete(f"silence/{made[-1]['id']}").status_code == 204

    def wait_for_the_report(self) -> None:
        wait(
            "the report has the drill",
            lambda: any(it["drills"] for it in self.admin.rows("report")),
        )

    def _wait_for_no_risk(self, kind: str) -> None:
        def is_safe() -> bool:
            preview = self.plan.post("preview", kind=kind)
            return preview.status_code == 200 and not preview.json()["risks"]

        wait(f"the {kind} has no risk", is_safe)


def problems_in(receiver: WebServer) -> list[dict[str, Any]]:
    """Return the labels and the start of each open problem in the last message to an Alertmanager."""
    alerts = json.loads(receiver.posts[-1][2]) if receiver.posts else []
    soon = datetime.now(UTC) + timedelta(minutes=1)
    return [
        {"labels": alert["labels"], "startsAt": alert["startsAt"]}
        for alert in alerts
        if "problem" in alert["labels"] and datetime.fromisoformat(alert["endsAt"]) > soon
    ]

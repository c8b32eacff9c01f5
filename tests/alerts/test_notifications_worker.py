"""DeliveryWorker: events are sent in order, once, in groups, and again after a failure."""

from __future__ import annotations

from collections.abc import Iterator
from datetime import datetime, timedelta
from typing import Any

import msgspec
import pytest

from calamari_api.resources.notification_target import NotificationTargetCreate
from calamari_api.validation import decoded
from cthulhu.events.event import Severity
from cthulhu.monitoring.notifications import worker as module
from cthulhu.monitoring.notifications.incidents import MAX_DELAY, PEERING, QUIET
from cthulhu.monitoring.notifications.notifier import Notifier
from cthulhu.monitoring.notifications.worker import BACKOFF, DeliveryWorker
from cthulhu.persistence import events as events_table
from cthulhu.persistence import labels
from cthulhu.persistence import notifications as table
from cthulhu.persistence.events import NewEvent
from cthulhu.persistence.notifications import Target
from cthulhu.persistence.store import Store
from tests.fixtures.receivers import WebServer, listening
from tests.fixtures.service.world import FSID, OTHER_FSID

pytestmark = pytest.mark.thorough

START = datetime.fromisoformat("2026-12-17T10:00:00+00:00")


@pytest.fixture
def web() -> Iterator[WebServer]:
    with listening(WebServer()) as server:
        yield server


class Told:
    """A worker whose clock is ours: `at` is seconds after START."""

    def __init__(self, store: Store, web: WebServer, **attributes: Any) -> None:
        self._store, self._web = store, web
        notifier = Notifier(store)
        url = f"{web.url}/hook"
        given = {"name": "chat", "kind": "webhook", "webhook_url": url, "enabled": False}
        self.target: Target = notifier.create(decoded(NotificationTargetCreate, given | attributes))
        self.now = START
        self.worker = DeliveryWorker(store, self.target, lambda: self.now)

    def happens(
        self,
        at: float,
        message: str,
        severity: Severity = Severity.WARNING,
        fsid: str | None = FSID,
        ends: Severity | None = None,
        matter: str | None = None,
    ) -> None:
        when = START + timedelta(seconds=at)
        event = NewEvent(when, int(severity), message, fsid, None, None, None, ends, matter)
        self._store.run(events_table.insert, [event])

    def step(self, at: float) -> float | None:
        self.now = START + timedelta(seconds=at)
        return self.worker.step()

    def after_a_crash(self) -> None:
        """As the next process finds it."""
        (self.target,) = self._store.run(table.load)
        self.worker = DeliveryWorker(self._store, self.target, lambda: self.now)

    @property
    def posts(self) -> list[dict[str, Any]]:
        return [msgspec.json.decode(body) for _, _, body in self._web.posts]

    @property
    def messages(self) -> list[list[str]]:
        return [[event["message"] for event in post["events"]] for post in self.posts]


def test_a_burst_is_one_message_once_it_is_over(store: Store, web: WebServer) -> None:
    told = Told(store, web)
    for number in range(150):
        told.happens(number / 50, f"OSD ceph.{number} went down")
    assert 0 < (told.step(4) or 0) <= QUIET
    assert told.posts == []
    assert told.step(10) == 0
    assert told.step(10) is None
    (post,) = told.posts
    assert post["count"] == 150
    assert len(post["events"]) == 100
    assert post["subject"] == "[Calamari] WARNING: OSD ceph.0 went down (and 149 more)"
    assert "and 50 more" in post["text"]


def test_an_endless_burst_is_still_sent(store: Store, web: WebServer) -> None:
    told = Told(store, web)
    for second in range(int(MAX_DELAY) + 1):
        told.happens(second, "Flapping")
    assert told.step(MAX_DELAY) == 0
    assert len(told.posts) == 1


def test_what_fails_is_tried_again_with_growing_pauses_as_the_same_message(
    store: Store, web: WebServer
) -> None:
    told = Told(store, web)
    web.status = 500
    told.happens(0, "first")
    assert told.step(10) == BACKOFF[0]
    told.happens(11, "second")
    assert told.step(12) == BACKOFF[0] - 2  # not before its time
    told.after_a_crash()
    assert told.target.failing_since == START + timedelta(seconds=10)
    assert told.target.error == "The webhook returned 500 Internal Server Error"
    assert told.step(20) == BACKOFF[1]
    web.status = 200
    told.after_a_crash()
    assert told.step(20 + BACKOFF[1]) == 0
    assert told.target.failing_since is None
    assert told.target.last_sent is not None
    assert told.step(20 + BACKOFF[1]) == 0
    assert told.messages == [["first"], ["first"], ["first"], ["second"]]
    identifiers = [post["id"] for post in told.posts]
    assert len(set(identifiers[:3])) == 1
    assert identifiers[3] != identifiers[2]


def test_a_crash_after_sending_sends_the_same_id_again_and_a_later_one_nothing(
    store: Store, web: WebServer, monkeypatch: pytest.MonkeyPatch
) -> None:
    told = Told(store, web)
    told.happens(0, "first")
    real = module.deliver

    def killed(*arguments: Any) -> str:
        real(*arguments)
        raise KeyboardInterrupt

    monkeypatch.setattr(module, "deliver", killed)
    with pytest.raises(KeyboardInterrupt):
        told.step(10)
    monkeypatch.undo()
    told.happens(11, "second")
    told.after_a_crash()
    assert told.step(20) == 0
    assert told.messages == [["first"], ["first"]]
    assert told.posts[0]["id"] == told.posts[1]["id"]
    told.after_a_crash()
    assert told.step(20) == 0
    assert told.step(20) is None
    assert told.messages[2:] == [["second"]]


@pytest.mark.parametrize(
    ("severity", "expected"),
    [
        ("ERROR", ["error", "end of error"]),
        ("WARNING", ["error", "end of error", "warning", "end of warning"]),
        ("INFO", ["error", "end of error", "warning", "end of warning", "info"]),
    ],
)
def test_the_end_of_what_was_severe_enough_is_sent_too(
    store: Store, web: WebServer, severity: str, expected: list[str]
) -> None:
    told = Told(store, web, severity=severity)
    told.happens(0, "error", Severity.ERROR)
    told.happens(1, "end of error", Severity.RECOVERY, ends=Severity.ERROR)
    told.happens(1, "warning")
    told.happens(2, "end of warning", Severity.RECOVERY)
    told.happens(2, "info", Severity.INFO)
    told.step(10)
    assert told.messages == [expected]


def test_events_of_other_clusters_are_not_sent_but_those_of_hosts_are(
    store: Store, web: WebServer
) -> None:
    told = Told(store, web, clusters=[FSID])
    told.happens(0, "theirs", fsid=OTHER_FSID)
    told.happens(0, "ours")
    told.happens(0, "of a host", fsid=None)
    told.step(10)
    assert told.messages == [["ours", "of a host"]]


def test_only_the_events_of_clusters_with_all_labels_are_sent(store: Store, web: WebServer) -> None:
    store.run(labels.save, FSID, {"site": "berlin", "env": "prod", "team": "a"})
    store.run(labels.save, OTHER_FSID, {"site": "berlin"})
    told = Told(store, web, labels={"site": "berlin", "env": "prod"})
    told.happens(0, "theirs", fsid=OTHER_FSID)
    told.happens(0, "ours")
    told.step(10)
    assert told.messages == [["ours"]]


def test_what_ends_before_it_has_lasted_is_not_sent(store: Store, web: WebServer) -> None:
    told = Told(store, web, lasting=120)
    for at in range(0, 300, 100):
        told.happens(at, "OSD ceph.3 went down", matter="osd.3")
        assert told.step(at + 50) == 70
        told.happens(at + 60, "OSD ceph.3 came up", Severity.RECOVERY, matter="osd.3")
        assert told.step(at + 90) is None
    told.happens(300, "OSD ceph.3 went down", matter="osd.3")
    assert told.step(310) == 110
    told.after_a_crash()
    assert told.step(420) == 0
    told.happens(430, "OSD ceph.3 came up", Severity.RECOVERY, matter="osd.3")
    told.happens(450, "OSD ceph.3 went down", matter="osd.3")
    told.happens(460, "OSD ceph.3 came up", Severity.RECOVERY, matter="osd.3")
    assert told.step(470) == 110
    assert told.step(580) == 0
    assert told.messages == [["OSD ceph.3 went down"], ["OSD ceph.3 came up"]]


def test_an_incident_is_one_message_and_its_end_another(store: Store, web: WebServer) -> None:
    """A host goes: what follows from that comes later and later."""
    told = Told(store, web, lasting=60)
    follows = {0: "mon.b", 21: "osd.3", 22: "osd.4", 27: "health.OSD_DOWN", 80: "server.b.contact"}
    for at, matter in follows.items():
        told.happens(at, matter, matter=matter)
    assert told.step(61) == 24
    assert told.step(85) == 0
    for at, matter in follows.items():
        told.happens(1000 + at / 4, f"{matter} over", Severity.RECOVERY, matter=matter)
    assert told.step(1080) == 0
    assert told.step(1080) is None
    assert told.messages == [
        list(follows.values()),
        [f"{matter} over" for matter in follows.values()],
    ]


def test_health_checks_of_peering_are_not_sent(store: Store, web: WebServer) -> None:
    """They last for seconds after each change of a pool."""
    told = Told(store, web)
    told.happens(0, "degraded", matter="health")
    told.happens(0, "1 pg peering", matter="health.PG_AVAILABILITY")
    assert told.step(6) == PEERING - 6
    told.happens(7, "over", Severity.RECOVERY, matter="health.PG_AVAILABILITY")
    told.happens(7, "recovered", Severity.RECOVERY, matter="health")
    assert told.step(8) is None
    assert told.step(60) is None
    assert told.posts == []


@pytest.mark.parametrize(
    ("severity", "expected"), [("WARNING", [["full"], ["full is over"]]), ("ERROR", [])]
)
def test_the_recovery_after_a_brief_escalation_goes_to_who_got_the_problem(
    store: Store, web: WebServer, severity: str, expected: list[list[str]]
) -> None:
    told = Told(store, web, severity=severity, lasting=60)
    told.happens(0, "full", matter="health.FULL")
    told.step(60)
    told.happens(100, "fuller", Severity.ERROR, matter="health.FULL.worse")
    over = {"severity": Severity.RECOVERY, "ends": Severity.ERROR, "matter": "health.FULL"}
    told.happens(110, "full is over", **over)
    told.step(170)
    assert told.messages == expected


def test_a_message_links_to_the_page_about_it(store: Store, web: WebServer) -> None:
    told = Told(store, web, calamari_url="https://calamari.example.com/")
    told.happens(0, "1 osds down", matter="health.OSD_DOWN")
    told.step(PEERING)
    (post,) = told.posts
    assert post["link"] == f"https://calamari.example.com/cluster/{FSID}/health/OSD_DOWN"
    assert post["link"] in post["text"]

"""Targets of kind `pagerduty`: PagerDuty's Events API v2, which pairs events by their `dedup_key`."""

from __future__ import annotations

import hashlib
from collections.abc import Iterator
from typing import Any

import msgspec

from ...base.clock import from_epoch, iso
from . import http
from .message import Message, link_to
from .problem import Problem

URL = "https://events.pagerduty.com/v2/enqueue"
MAX_SUMMARY, MAX_KEY = 1024, 255


def send(settings: dict[str, Any], secrets: dict[str, str], message: Message) -> str:
    """Post one event for each problem. After a failure all are posted again, which does no harm."""
    for event in _events(settings, message):
        body = msgspec.json.encode({"routing_key": secrets["routing_key"], **event})
        http.post(secrets["webhook_url"], body, settings, secrets)
    return ""


def _events(settings: dict[str, Any], message: Message) -> Iterator[dict[str, Any]]:
    if message.is_test:
        payload = {"summary": message.text.strip(), "source": "Calamari", "severity": "info"}
        yield {"event_action": "trigger", "dedup_key": message.id, "payload": payload}
        yield {"event_action": "resolve", "dedup_key": message.id}
    for problem in (*message.news.begun, *message.news.worse):
        yield _trigger(problem, link_to(settings, problem.page))
    for problem in message.news.ended:
        yield {"event_action": "resolve", "dedup_key": _key(problem)}


def _trigger(problem: Problem, link: str) -> dict[str, Any]:
    payload = {
        "summary": problem.headline[:MAX_SUMMARY],
        "source": problem.cluster or "Calamari",
        "severity": problem.severity.name.lower(),
        "timestamp": iso(from_epoch(round(problem.since))),
        "class": problem.topic,
        "custom_details": {"details": problem.details, "hosts": problem.hosts},
    }
    event = {"event_action": "trigger", "dedup_key": _key(problem), "payload": payload}
    return event | {"client": "Calamari", "client_url": link} if link else event


def _key(problem: Problem) -> str:
    key = problem.key
    return key if len(key.encode()) <= MAX_KEY else hashlib.sha256(key.encode()).hexdigest()

"""Test helpers for a stack of simulated hosts."""

from __future__ import annotations

import re
import time
from collections import Counter
from collections.abc import Callable
from typing import Any, TypeVar

import pytest

from calamari_demo.api_client import ApiResponse
from calamari_sim.stack import SimulatedStack

T = TypeVar("T")

SETTINGS = {"cthulhu": {"cluster_contact_threshold": "15"}, "calamari_web": {"workers": "1"}}

TOLD = re.compile(
    r"^(OSD .* (went down|came up|marked (in|out))|Mon .*quorum|Server .*|Health of cluster .*"
    r"|Cluster .*|pool .*)"
)
"""Events about what a script can make happen."""


class Crowd:
    """A running stage, its clusters by name, and a client with the administrator's session."""

    def __init__(self, stage: SimulatedStack) -> None:
        self.stage = stage
        self.admin = stage.server.admin()
        self.clusters: dict[str, dict[str, Any]] = stage.tell("status")["clusters"]

    def path(self, cluster: str, rest: str) -> str:
        return f"cluster/{self.clusters[cluster]['fsid']}/{rest}"

    def get(self, path: str) -> Any:
        reply = self.admin.get(path)
        assert reply.status_code == 200, reply
        return reply.json()

    def fqdn(self, cluster: str, number: int) -> str:
        """The FQDN of the cluster's host of that place."""
        return f"{self.host(cluster, number)}.{cluster}.sim"

    def host(self, cluster: str, number: int) -> str:
        return str(self.clusters[cluster]["hosts"][number])

    def carried_out(self, reply: ApiResponse, timeout: float = 60) -> dict[str, Any]:
        """Wait for the request that a 202 names; it must have succeeded."""
        assert reply.status_code == 202, reply
        path = f"request/{reply.json()['request_id']}"

        def row() -> dict[str, Any] | None:
            found: dict[str, Any] = self.get(path)
            return found if found["state"] == "complete" else None

        done: dict[str, Any] = wait_for(row, timeout, path)
        assert not done["error"], done
        return done

    def events(self) -> list[dict[str, Any]]:
        """All events of the kinds that a script can cause, the oldest first."""
        rows = self.get("event?page=1&page_size=2000")["results"]
        return [row for row in reversed(rows) if TOLD.match(row["message"])]

    def since(self, before: list[dict[str, Any]]) -> Counter[tuple[str, str]]:
        """Severity and message of the events that came after those; times are left out."""
        known = {row["id"] for row in before}
        return Counter(
            (row["severity"], re.sub(r"last report at .*", "last report at ...", row["message"]))
            for row in self.events()
            if row["id"] not in known
        )

    def wait_until_calm(self) -> None:
        """All hosts heard, all clusters healthy."""

        def calm() -> bool:
            return all(row["health"] == "HEALTH_OK" for row in self.get("cluster")) and all(
                row["agent"]["state"] == "ok" for row in self.get("server")
            )

        wait_for(calm, 60, "a calm crowd")


def wait_for(what: Callable[[], T], timeout: float, why: str) -> T:
    """Ask until it is true; fails the test in time."""
    deadline = time.monotonic() + timeout
    while not (value := what()):
        if time.monotonic() > deadline:
            pytest.fail(f"not within {timeout:g} s: {why}; last seen {value!r}")
        time.sleep(0.2)
    return value

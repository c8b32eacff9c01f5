"""Hosts, services, documents and unfinished removals that a release has stored are known and carried on.

The minions are scripted: they send what the release's agents sent last (used_rack.py).
"""

from __future__ import annotations

import json
import time
from collections.abc import Iterator
from contextlib import closing
from typing import Any

import pytest

from calamari_demo import processes
from cthulhu.orchestrator.refusal import ANY_OUTAGE
from tests.fixtures.ceph import NewPath
from tests.fixtures.service.scripted_gateway import ScriptedGateway

from .managed_data import MODULE, link_to
from .opened_data import Opened, cases, running
from .released import REPOSITORY, json_of, require_nothing_lost
from .replies import lost

pytestmark = [
    pytest.mark.smoke(cases="9941781-sqlite"),
    pytest.mark.blocking,
    pytest.mark.rotating(cases="*-moved"),
]

REFUSAL = {"error": True, "error_status": "Not now", "error_code": 16, "results": [], "host": None}
"""So that each step is tried once, and then leaves its host to the next one."""
HARMLESS = {"report", "install", "configure", "put_module", "enable_module"}
"""Functions that a newer server may call by itself: they restart nothing, and touch no disk."""


@pytest.fixture(scope="module", params=cases("managed"))
def opened(request: pytest.FixtureRequest, new_path: NewPath, port_band: int) -> Iterator[Opened]:
    with running(*request.param, new_path("release"), port_band) as found:
        yield found


@pytest.fixture(scope="module")
def gateway(opened: Opened) -> Iterator[ScriptedGateway]:
    with closing(ScriptedGateway(opened.server.directory / "run/salt-gateway.sock")) as made:
        assert processes.wait_until(lambda: made.connections, 60)
        yield made


@pytest.fixture
def link(opened: Opened, gateway: ScriptedGateway) -> Iterator[Any]:
    with closing(link_to(opened.server, opened.facts, REPOSITORY)) as made:
        yield made


def test_the_api_and_ceph_orch_tell_everything_that_they_told(opened: Opened, link: Any) -> None:
    susan, missing = opened.login("susan"), []
    for path, then in json.loads(opened.at_present("replies.json")).items():
        if path.startswith(MODULE):
            now = link.call(path.removeprefix(MODULE), {})
        else:
            now = susan.get(path.replace("{fsid}", opened.facts["fsid"])).json()
        missing += [f"{path}: {line}" for line in lost(then, now)]
    require_nothing_lost(missing, opened.release)


def test_the_managers_are_let_in_with_their_token_and_know_the_certificate(
    opened: Opened, link: Any
) -> None:
    told = link.call("pulse", {"mgr": "n1", "current": True, "age": 0})
    assert told.keys() >= {"url", "checks", "progress", "failed"}
    assert "CALAMARI_PAUSED" in told["checks"]
    (row,) = opened.login("susan").get("orchestrator").json()
    assert row["mgr_module"]["mgr"] == "n1"


def test_the_document_is_still_the_same(opened: Opened) -> None:
    susan = opened.login("susan")
    stored = susan.get("cluster_spec/lab").json()
    susan.put("cluster_spec/lab", {"document": stored["text"]})
    assert susan.get("cluster_spec/lab").json()["version"] == stored["version"] == 2


def test_replacement_and_removals_go_on_and_nothing_else_is_begun(
    opened: Opened, gateway: ScriptedGateway
) -> None:
    facts, susan = opened.facts, opened.login("susan")
    asked: list[tuple[str, Any]] = []

    def minion(function: str, arg: list[Any], kwarg: dict[str, Any]) -> Any:
        if function == "ceph.rados_commands":
            asked.extend(map(tuple, arg[2]))
        elif function.startswith("ceph_daemon.") and function.partition(".")[2] not in HARMLESS:
            asked.append((function, arg[0]))
        return REFUSAL if function.startswith(("ceph_daemon.", "ceph.rados_")) else None

    def begun(name: str, **given: Any) -> bool:
        return any(call == name and given.items() <= told.items() for call, told in asked)

    def missing() -> list[str]:
        osds = facts["osds"]
        steps = {
            "draining": begun("osd out", ids=[str(osds["drained"])]),
            "wiping": begun("ceph_daemon.zap", path=facts["disk_to_wipe"]),
            "replacing": begun(
                "ceph_daemon.create_osd",
                id=osds["replaced"],
                data=facts["new_disk"],
                service="osd.all",
            ),
        }
        return [name for name, is_begun in steps.items() if not is_begun]

    gateway.returns = minion
    for minion_id, events in json_of(opened.data / "events.json").items():
        for tag, payload in events.items():
            fresh = {**payload, "sent_at": time.time(), "period": 600}
            gateway.event(tag, {"id": minion_id, "data": fresh})
    orchestrator = f"orchestrator/{facts['fsid']}"
    assert susan.patch(orchestrator, {"paused": False}).status_code == 200
    if opened.release.name == "9941781":
        # It has not stored that the maintenance was forced, and a drain could move PGs to n3
        assert processes.wait_until(lambda: "Maintenance of n3" in susan.get(orchestrator).text, 60)
        assert "draining" in missing()
        accepted = {"accept_risks": ANY_OUTAGE.accepted}
        assert susan.post("host/n3/enter_maintenance", accepted).status_code < 300
    processes.wait_until(lambda: not missing(), 90)
    assert not missing(), (asked, susan.get(orchestrator).text)
    others = {name for name, _ in asked if name.startswith("ceph_daemon.")}
    assert others == {"ceph_daemon.zap", "ceph_daemon.create_osd"}, asked
    assert susan.get("host/n3").json()["status"] == "maintenance"
    assert susan.get(orchestrator).json()["upgrade"]["paused"]

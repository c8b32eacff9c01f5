"""What an earlier release has stored opens whole: nothing is lost, and everything goes on working."""

from __future__ import annotations

import hashlib
import hmac
import json
from collections.abc import Iterator
from pathlib import Path
from typing import Any, NoReturn

import pytest

from calamari_agent import api
from calamari_agent.journal import Journal
from calamari_agent.settings import Settings
from calamari_demo import processes
from calamari_demo.api_client import ApiClient
from calamari_demo.errors import DemoError
from tests.fixtures.ceph import NewPath
from tests.fixtures.receivers import WebServer, listening
from tests.fixtures.service.scripted_gateway import ScriptedGateway, wait_for

from .opened_data import Opened, cases, running
from .released import each_release_with, json_of, require_nothing_lost, uncorrected
from .replies import lost

pytestmark = [
    pytest.mark.smoke(cases="c1b455f-sqlite"),
    pytest.mark.blocking,
    pytest.mark.rotating(cases="*-moved"),
]


@pytest.fixture(scope="module", params=cases("data"))
def opened(request: pytest.FixtureRequest, new_path: NewPath, port_band: int) -> Iterator[Opened]:
    with running(*request.param, new_path("release"), port_band) as found:
        yield found


def test_everything_that_was_told_is_told(opened: Opened) -> None:
    susan = opened.login("susan")

    def missing() -> list[str]:
        found = []
        for path, then in json.loads(opened.at_present("replies.json")).items():
            reply = susan.get(path.replace("{fsid}", opened.facts["fsid"]))
            if reply.status_code != 200:
                found.append(f"{path} answers {reply!r}")
            else:
                found += [f"{path}: {line}" for line in lost(then, reply.json())]
        return found

    # Agents that do not report are `late` again once cthulhu has listened for half a minute.
    processes.wait_until(lambda: not uncorrected(missing()), 120, interval=2)
    require_nothing_lost(missing(), opened.release)


def test_people_log_in_with_their_passwords_and_may_what_they_might(opened: Opened) -> None:
    for name, role in (("otto", "read/write"), ("rita", "readonly"), ("pavel", "pool-keeper")):
        assert opened.login(name).get("user/me").json()["role"] == role
    assert opened.login("rita").post("alert_rule", {}).status_code == 403
    assert opened.login("pavel").get("metrics/board").status_code == 403
    with pytest.raises(DemoError, match="dora"):
        opened.login("dora")


def test_tokens_and_sessions_go_on(opened: Opened) -> None:
    for name in opened.facts["tokens"]:
        reply = opened.with_token(name).get("user/me")
        assert reply.json()["username"] == name, reply
    otto = ApiClient(opened.server.url)
    otto.cookies = dict(opened.facts["session"])
    assert otto.get("user/me").json()["username"] == "otto"
    assert otto.patch("user/me", {"email": "otto@example.org"}).status_code == 200


def test_the_graphs_of_a_board_have_their_values(opened: Opened) -> None:
    otto = opened.login("otto")
    (board,) = otto.get("metrics/board").json()
    for graph in board["graphs"]:
        path = f"cluster/{graph['fsid']}/metrics/{graph['graph']}?from={board['from']}"
        path += f"&object={graph['object']}" if graph["object"] else ""
        shown = otto.get(path).json()
        values = [value for series in shown["series"] for value in series["values"]]
        assert any(values), shown


def test_a_secret_is_still_known_and_used(opened: Opened) -> None:
    admin = opened.login("susan")
    (chat,) = [row for row in admin.get("notification_target").json() if row["name"] == "Chat"]
    target = f"notification_target/{chat['id']}"
    with listening(WebServer()) as receiver:
        assert admin.patch(target, {"webhook_url": f"{receiver.url}/new"}).status_code == 200
        assert admin.post(f"{target}/test").status_code == 200
        ((_, headers, body),) = receiver.posts
    signed = hmac.new(b"made-up-hook-secret", body, hashlib.sha256).hexdigest()
    assert headers["X-Calamari-Signature"] == f"sha256={signed}"


def test_what_is_new_is_stored_beside_what_is_old(opened: Opened) -> None:
    admin = opened.login("susan")
    known = {row["id"] for row in admin.get("user").json()}
    person = {"username": "frieda", "password": opened.facts["password"], "role": "readonly"}
    assert admin.post("user", person).json()["id"] not in known
    rule = {"name": "Full", "scope": "osd", "measure": "fill", "threshold": 0.9}
    assert admin.post("alert_rule", rule).status_code == 201
    board = {"name": "Evening", "graphs": [{"graph": "cluster_client_ops"}]}
    assert admin.post("metrics/board", board).status_code == 201


def test_a_request_that_was_carried_out_meanwhile_is_not_carried_out_again(
    opened: Opened, settings_of_agent: Settings
) -> None:
    """Until its minion is heard of, nobody claims to know what has become of it."""
    admin = opened.login("susan")
    path = f"request/{opened.facts['unfinished']}"
    row = admin.get(path).json()
    assert (row["state"], row["error"]) == ("submitted", False)
    lay_out_journal(opened.data, settings_of_agent)

    def minion(function: str, arg: list[Any], kwarg: dict[str, Any]) -> Any:
        if function != "ceph.request_outcome":
            return None
        key, forbid = (*arg, False)[:2]
        return api.request_outcome(settings_of_agent, key, forbid)

    gateway = ScriptedGateway(opened.server.directory / "run/salt-gateway.sock")
    gateway.returns = minion
    try:
        row = wait_for(lambda: completed(admin, path))
    finally:
        gateway.close()
    assert (row["phase"], row["error"]) == ("complete", False)
    assert "ceph.rados_commands" not in {job["fun"] for job in gateway.published}


def completed(client: ApiClient, path: str) -> dict[str, Any] | None:
    row: dict[str, Any] = client.get(path).json()
    return row if row["state"] == "complete" else None


@each_release_with("data")
def test_the_minions_journal_prevents_a_second_execution(
    release: Path, settings_of_agent: Settings
) -> None:
    def refused(code: int, words: str) -> NoReturn:
        raise AssertionError(words)

    entries = lay_out_journal(release / "data", settings_of_agent)
    journal = Journal(settings_of_agent)
    for name, entry in entries.items():
        key = name.removesuffix(".json")
        assert journal.execute(key, lambda: {"executed": "again"}, refused) == entry["result"]


def lay_out_journal(data: Path, settings: Settings) -> dict[str, Any]:
    entries: dict[str, Any] = json_of(data / "journal.json")
    directory = settings.state_dir / "requests"
    directory.mkdir(parents=True)
    for name, entry in entries.items():
        (directory / name).write_text(json.dumps(entry))
    return entries

"""Boards of graphs: who sees them, and who may change them."""

from __future__ import annotations

from typing import Any

import pytest
from django.test import Client

from tests.fixtures.web.fake_cthulhu import FSID

pytestmark = [pytest.mark.thorough, pytest.mark.usefixtures("web_in_process")]

BOARDS = "/api/v2/metrics/board"
BOARD = {
    "name": "Morning",
    "graphs": [
        {"graph": "cluster_client_ops"},
        {"graph": "osd_latency", "object": "3", "fsid": FSID},
    ],
}


def send(client: Client, method: str, url: str, body: Any, status: int) -> Any:
    reply = client.generic(method, url, _json(body), content_type="application/json")
    assert reply.status_code == status, reply.content
    return reply.json() if reply.content else None


def _json(body: Any) -> bytes:
    import json

    return json.dumps(body).encode()


def test_a_board_comes_back_as_it_was_made_with_what_it_did_not_say(operator: Client) -> None:
    made = send(operator, "POST", BOARDS, BOARD, 201)
    assert made["name"] == "Morning"
    assert made["graphs"][0] == {"graph": "cluster_client_ops", "fsid": None, "object": None}
    assert made["graphs"][1] == {"graph": "osd_latency", "fsid": FSID, "object": "3"}
    assert (made["from"], made["until"], made["compare"]) == ("-24h", "now", False)
    assert (made["shared"], made["mine"], made["variables"]) == (False, True, {})
    assert operator.get(f"{BOARDS}/{made['id']}").json() == made
    assert operator.get(BOARDS).json() == [made]


def test_only_what_is_given_changes(operator: Client) -> None:
    made = send(operator, "POST", BOARDS, BOARD, 201)
    url = f"{BOARDS}/{made['id']}"
    change = {"from": "-7d", "compare": True, "variables": {"host": "node1"}}
    changed = send(operator, "PATCH", url, change, 200)
    same = {name for name in made if changed[name] == made[name]}
    assert made.keys() - same == {"from", "compare", "variables", "changed"}
    assert send(operator, "DELETE", url, {}, 204) is None
    assert operator.get(url).status_code == 404


def test_a_board_is_one_s_own_until_it_is_shared(
    operator: Client, reader: Client, admin: Client
) -> None:
    made = send(operator, "POST", BOARDS, BOARD, 201)
    url = f"{BOARDS}/{made['id']}"
    assert reader.get(BOARDS).json() == []
    assert reader.get(url).status_code == 404
    send(operator, "PATCH", url, {"shared": True}, 200)
    (seen,) = reader.get(BOARDS).json()
    assert (seen["id"], seen["mine"], seen["owner"]) == (made["id"], False, made["owner"])
    send(reader, "PATCH", url, {"name": "Mine"}, 403)
    send(reader, "POST", BOARDS, BOARD, 403)
    send(admin, "PATCH", url, {"shared": False}, 200)
    assert reader.get(url).status_code == 404


def test_another_user_s_shared_board_cannot_be_changed_by_whoever_may_write(
    operator: Client, admin: Client
) -> None:
    made = send(admin, "POST", BOARDS, BOARD | {"shared": True}, 201)
    send(operator, "PATCH", f"{BOARDS}/{made['id']}", {"name": "Mine"}, 403)
    send(operator, "DELETE", f"{BOARDS}/{made['id']}", {}, 403)
    # A name is taken only among one's own.
    send(operator, "POST", BOARDS, BOARD, 201)


def test_two_boards_of_a_user_have_different_names(operator: Client) -> None:
    send(operator, "POST", BOARDS, BOARD, 201)
    problem = send(operator, "POST", BOARDS, BOARD, 409)
    assert (problem["code"], problem["field"]) == ("conflict", "name")


@pytest.mark.parametrize(
    ("body", "field"),
    [
        ({"graphs": []}, "name"),
        (BOARD | {"graphs": [{"graph": "nosuch"}]}, "graphs.0.graph"),
        (BOARD | {"graphs": [{"graph": "osd_ops"}] * 49}, "graphs"),
        (BOARD | {"graphs": [{"object": "1"}]}, "graphs.0.graph"),
        (BOARD | {"from": "soon"}, "from"),
        (BOARD | {"from": "-1h", "until": "-2h"}, "from"),
        (BOARD | {"variables": {str(n): "x" for n in range(21)}}, "variables"),
        (BOARD | {"variables": {"": "x"}}, "variables"),
        (BOARD | {"colour": "red"}, "colour"),
    ],
)
def test_what_a_board_cannot_be_is_400_and_names_the_field(
    operator: Client, body: dict[str, Any], field: str
) -> None:
    problem = send(operator, "POST", BOARDS, body, 400)
    assert problem["field"] == field


def test_a_change_is_checked_against_what_the_board_has(operator: Client) -> None:
    made = send(operator, "POST", BOARDS, BOARD | {"from": "-2h", "until": "-1h"}, 201)
    problem = send(operator, "PATCH", f"{BOARDS}/{made['id']}", {"from": "-30min"}, 400)
    assert problem["field"] == "from"


def test_a_user_has_only_so_many_boards(operator: Client, monkeypatch: pytest.MonkeyPatch) -> None:
    monkeypatch.setattr("calamari_rest.metrics.boards.MAX_BOARDS", 2)
    for name in ("a", "b"):
        send(operator, "POST", BOARDS, BOARD | {"name": name}, 201)
    assert send(operator, "POST", BOARDS, BOARD | {"name": "c"}, 409)["code"] == "too_many"


def test_boards_are_sorted_and_chosen_like_every_list(operator: Client) -> None:
    for name in ("b", "a", "c"):
        send(operator, "POST", BOARDS, BOARD | {"name": name, "shared": name == "c"}, 201)
    assert [row["name"] for row in operator.get(f"{BOARDS}?sort=name").json()] == ["a", "b", "c"]
    assert operator.get(f"{BOARDS}?shared=true&fields=name").json() == [{"name": "c"}]
    page = operator.get(f"{BOARDS}?limit=2").json()
    assert (page["count"], len(page["results"])) == (3, 2)
    assert page["next"] is not None

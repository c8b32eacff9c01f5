"""The client rides out a takeover, and repeats no write that could then be executed twice."""

from __future__ import annotations

import pytest

from calamari_client import Client, Conflict, OutcomeUnknown, Unavailable, Unreachable

from .scripted_server import RESET, problem, request

pytestmark = pytest.mark.usefixtures("web_in_process")

ACCEPTED, UP = (202, {"request_id": "r1"}), (200, [])
STANDBY = problem(503, "standby")
IN_DOUBT = [RESET, (502, "<html>"), (504, "<html>"), problem(503, "service_unavailable")]


def test_a_write_and_its_request_outlast_a_takeover_each(scripted):
    takeover = [*IN_DOUBT, problem(503, "cluster_unavailable"), *[STANDBY] * 15]
    replies = [*takeover, ACCEPTED, request("submitted"), *takeover, request()]
    scripted.clock.on_sleep = lambda: (
        scripted.clock.now > 5 and not scripted.replies and scripted.listen(*replies)
    )
    result = Client().post("cluster/f/pool", {"name": "a"})
    assert (result.changed, result.requests[0]["state"]) == (True, "complete")
    assert scripted.clock.now > 60
    assert (
        len({(call.headers["Idempotency-Key"], call.body) for call in scripted.sent("POST")}) == 1
    )


@pytest.mark.parametrize("reply", [*IN_DOUBT, problem(500, "internal")], ids=str)
def test_a_write_without_deduplication_is_sent_once(scripted, reply):
    scripted.listen(UP, reply)
    with pytest.raises(OutcomeUnknown) as raised:
        Client().post("cluster/f/rbd_schedule", {})
    assert (len(scripted.sent("POST")), raised.value.idempotency_key) == (1, None)


def test_it_is_held_back_until_the_server_answers_and_repeated_for_a_standby(scripted):
    scripted.listen(*IN_DOUBT, UP, STANDBY, (201, {"name": "n1"}))
    assert Client().post("host", {"name": "n1"}).data == {"name": "n1"}
    assert len(scripted.sent("POST")) == 2


def test_a_call_that_times_out_is_repeated(scripted):
    scripted.server_activate()  # as a frozen server: the kernel accepts, and nobody answers
    scripted.clock.on_sleep = lambda: (setattr(client, "timeout", 60), scripted.listen(UP))
    scripted.handle_error = lambda *_: None
    client = Client(timeout=0.05)
    assert client.get("cluster") == []


def test_what_never_arrived_has_failed_and_what_may_have_is_not_known(scripted):
    with pytest.raises(Unreachable, match="refused"):
        Client().post("cluster/f/pool", {})
    scripted.listen(STANDBY)
    with pytest.raises(Unavailable):
        Client().post("cluster/f/pool", {})
    scripted.listen(RESET, STANDBY)
    with pytest.raises(OutcomeUnknown) as raised:
        Client().post("cluster/f/pool", {})
    assert raised.value.idempotency_key == scripted.calls[-1].headers["Idempotency-Key"]
    scripted.listen(ACCEPTED, RESET)
    with pytest.raises(OutcomeUnknown) as raised:
        Client().post("cluster/f/pool", {})
    assert raised.value.request_id == "r1"


@pytest.mark.parametrize(("text", "status"), [("ours", 3), ("another's", 4)])
def test_apply_finds_out_whether_its_lost_call_was_stored(scripted, typed, text, status):
    draft = {"version": 2, "text": "ours", "difference": "", "plan": [], "removes": [], "notes": []}
    stored = 200, {"version": 2, "text": text}
    scripted.listen((200, draft), RESET, RESET, UP, problem(409, "conflict"), stored)
    assert typed("calamari apply -f - --detailed-exitcode", "name: lab").status == status
    assert len({call.body for call in scripted.sent("PUT")}) == 1


def test_a_refusal_is_not_repeated_and_names_its_field(scripted):
    scripted.listen((409, {"code": "conflict", "detail": "Exists", "field": "name"}))
    with pytest.raises(Conflict, match="Exists") as raised:
        Client().post("cluster/f/pool", {})
    assert (raised.value.code, raised.value.field, len(scripted.calls)) == ("conflict", "name", 1)


def test_a_fresh_read_is_waited_for_even_without_retries(scripted):
    rows = 200, [], ("X-Calamari-Details", "2/3")
    scripted.listen(*[problem(503, "still_reading")] * 3, rows)
    reply = Client(retry_for=0).send("GET", "cluster/f/bucket", query={"fresh": True})
    assert (reply.details, len(scripted.sent("GET"))) == ((2, 3), 4)

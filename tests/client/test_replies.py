"""What the client and `calamari` make of replies: requests, pages, redirects, certificates."""

from __future__ import annotations

import ssl
import subprocess
import sys

import pytest

from calamari_client import ApiError, BadSettings, Client, NotFound, RequestFailed

from .scripted_server import ScriptedServer, problem, request

pytestmark = pytest.mark.usefixtures("web_in_process")

ACCEPTED = 202, {"request_id": "r1"}
CLUSTERS = 200, [{"id": "f", "name": "ceph"}]
CREATE = "calamari rbd create p/a --size 1G --format json"


@pytest.mark.parametrize(
    ("replies", "status", "detailed", "code"),
    [
        ([(304, "")], 0, 0, None),
        ([ACCEPTED, request("submitted"), request()], 0, 3, None),
        ([ACCEPTED, request(error="No space")], 1, 1, "request_failed"),
        ([problem(400, "invalid")], 1, 1, "invalid"),
        ([ACCEPTED, request("submitted")], 1, 4, "still_running"),
    ],
)
def test_the_exit_status_tells_outcomes_apart_on_request(
    scripted, typed, replies, status, detailed, code
):
    for more, expected in (("", status), ("--detailed-exitcode", detailed)):
        scripted.listen(CLUSTERS, *replies)
        ran = typed(f"{CREATE} --timeout 2 {more}")
        assert (ran.status, ran.json.get("error", {}).get("code")) == (expected, code)
        assert ("Doing: " in ran.err) == (ACCEPTED in replies)


def test_ctrl_c_ends_only_the_waiting(scripted, typed):
    def interrupt():
        raise KeyboardInterrupt

    scripted.listen(CLUSTERS, ACCEPTED, request("submitted"))
    scripted.clock.on_sleep = interrupt
    ran = typed(CREATE)
    assert (ran.status, ran.json["error"]["request_id"]) == (130, "r1")
    assert len(scripted.sent("POST")) == 1


def test_a_bulk_change_waits_for_all_and_raises_the_first_error(scripted):
    same, accepted = {"status": 304}, {"status": 202, "request_id": "r1"}
    missing = {"status": 404, "error": problem(404, "not_found")[1]}
    scripted.listen((202, {"results": [same]}))
    assert not Client().patch("cluster/f/osd", []).changed
    scripted.listen((202, {"results": [missing, accepted]}), request())
    with pytest.raises(NotFound) as raised:
        Client().patch("cluster/f/osd", [])
    assert len(raised.value.results) == 1
    scripted.listen((202, {"results": [accepted, accepted]}), request(error="No"), request())
    with pytest.raises(RequestFailed, match="No"):
        Client().patch("cluster/f/osd", [])


def test_the_token_follows_neither_a_link_nor_a_redirect(scripted):
    with ScriptedServer() as other:
        other.listen((200, []))
        link = f"{other.url}/api/v2/event?limit=1&cursor=a%2Bb"
        scripted.listen(
            (200, {"results": [1], "next": link}), (200, {"results": [2], "next": None})
        )
        assert list(Client().rows("/api/v2/event", limit=1)) == [1, 2]
        assert scripted.calls[1].path == "/api/v2/event?limit=1&cursor=a%2Bb"
        scripted.listen((307, "", ("Location", link)))
        for path in ("event", link):
            with pytest.raises(BadSettings):
                Client().get(path)
        other.shutdown()
        assert not other.calls


def test_the_page_of_another_server_is_no_success(scripted):
    scripted.listen((200, "<html>Sign in"))
    with pytest.raises(ApiError, match="not a reply of Calamari's API"):
        Client().delete("cluster/f/pool/1")


def test_a_certificate_is_checked_against_the_ca_file(scripted, tmp_path):
    pem, url = tmp_path / "ca.pem", scripted.url.replace("http", "https")
    made = "req -x509 -newkey ed25519 -nodes -subj /CN=a -addext subjectAltName=IP:127.0.0.1"
    words = ["openssl", *made.split(), "-keyout", tmp_path / "key", "-out", pem]
    subprocess.run(words, check=True, capture_output=True)
    context = ssl.SSLContext(ssl.PROTOCOL_TLS_SERVER)
    context.load_cert_chain(pem, tmp_path / "key")
    scripted.socket = context.wrap_socket(scripted.socket, server_side=True)
    scripted.listen((200, []))
    with pytest.raises(BadSettings, match="not trusted"):
        Client(url, "t").get("cluster")
    with pytest.raises(BadSettings, match="no PEM certificate"):
        Client(url, "t", ca_file=tmp_path / "key")
    assert Client(url, "t", ca_file=pem).get("cluster") == []


@pytest.mark.thorough
def test_bash_completes_commands_options_and_choices():
    script = """
        calamari() { "$0" -m calamari_client "$@"; }
        source <(calamari completion bash)
        tab() { COMP_WORDS=("$@") COMP_CWORD=$(($# - 1)); _calamari calamari; echo "${COMPREPLY[*]}"; }
        tab calamari rbd snap re; tab calamari apply --pl; tab calamari host list --format ""
    """
    done = subprocess.run(["bash", "-c", script, sys.executable], capture_output=True, text=True)
    assert done.stdout == "remove rename\n--plan-id\ncsv json text yaml\n", done.stderr

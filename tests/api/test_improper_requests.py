"""What is no proper HTTP request never reaches Django; its answer has the form of all others."""

from __future__ import annotations

import json
import logging
import socket
import threading

import pytest
from gunicorn.http import errors

from calamari_rest.problems import JSON_TYPE
from calamari_web.worker import Worker

pytestmark = pytest.mark.usefixtures("web_in_process")


def answer_to(error: Exception) -> tuple[int, dict[str, str], dict[str, object]]:
    """Status, headers and body of what a client gets."""
    worker = object.__new__(Worker)
    worker.log = logging.getLogger("test")
    ours, theirs = socket.socketpair()
    with ours, theirs:
        theirs.shutdown(socket.SHUT_WR)
        worker.handle_error(None, ours, ("127.0.0.1", 1), error)
        ours.shutdown(socket.SHUT_WR)
        head, _, body = theirs.makefile("rb").read().partition(b"\r\n\r\n")
    first, *lines = head.decode().split("\r\n")
    return int(first.split()[1]), dict(line.split(": ", 1) for line in lines), json.loads(body)


@pytest.mark.parametrize(
    ("error", "status", "code"),
    [
        (errors.InvalidHeader("If-None-Match"), 400, "bad_request"),
        (errors.InvalidRequestLine("GET"), 400, "bad_request"),
        (errors.LimitRequestLine(9000, 8190), 414, "uri_too_long"),
        (errors.LimitRequestHeaders("too many"), 431, "headers_too_large"),
        (errors.UnsupportedTransferCoding("zip"), 411, "length_required"),
        (errors.InvalidResponseHeader("X"), 500, "internal"),
        (RuntimeError("a bug"), 500, "internal"),
    ],
    ids=repr,
)
def test_it_is_a_problem(error: Exception, status: int, code: str) -> None:
    found, headers, body = answer_to(error)
    assert (found, body["status"], body["code"]) == (status, status, code)
    assert headers["Content-Type"] == JSON_TYPE
    assert headers["Connection"] == "close"


def test_a_client_that_is_still_sending_gets_its_answer_and_no_reset() -> None:
    """An address of 200 KB: we have read its first 8 when we answer."""
    worker = object.__new__(Worker)
    worker.log = logging.getLogger("test")
    with socket.create_server(("127.0.0.1", 0)) as listener:

        def serve() -> None:
            client, address = listener.accept()
            with client:
                client.recv(8190)
                worker.handle_error(None, client, address, errors.LimitRequestLine(9000, 8190))

        server = threading.Thread(target=serve)
        server.start()
        with socket.create_connection(listener.getsockname()) as client:
            client.sendall(b"GET /graphite/render?target=" + b"x" * 200_000)
            assert client.makefile("rb").read().startswith(b"HTTP/1.1 414 ")
        server.join()


def test_a_bug_tells_nothing_about_itself() -> None:
    assert "a bug" not in json.dumps(answer_to(RuntimeError("a bug"))[2])


def test_a_wrong_header_is_not_written_into_the_log(caplog: pytest.LogCaptureFixture) -> None:
    with caplog.at_level(logging.DEBUG):
        answer_to(errors.InvalidHeader("Authorization: Token s3cret"))
    assert caplog.text
    assert "s3cret" not in caplog.text

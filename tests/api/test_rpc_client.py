"""The RPC client against a server on a real unix socket."""

from __future__ import annotations

import socket
import threading
from collections.abc import Iterator
from pathlib import Path

import msgspec
import pytest

from cthulhu.rpc.client import LostRemote, RpcClient, RpcError, Sender
from cthulhu.wire import StreamMessage
from tests.fixtures.web.fake_cthulhu import FakeCthulhu


@pytest.fixture
def cthulhu(tmp_path: Path) -> Iterator[FakeCthulhu]:
    fake = FakeCthulhu(tmp_path / "cthulhu.sock")
    yield fake
    fake.close()


def test_an_id_is_quoted_into_one_part_of_the_path(cthulhu: FakeCthulhu) -> None:
    RpcClient(cthulhu.socket_path).get("server", "a/../b?c", fsid="f")
    assert cthulhu.calls[-1].path == "/v1/cluster/f/server/a/../b?c"
    assert cthulhu.calls[-1].query == []


def test_a_user_name_of_any_script_travels_percent_encoded(cthulhu: FakeCthulhu) -> None:
    RpcClient(cthulhu.socket_path).list("osd", caller=Sender("жук\r\nX-Evil: 1"))
    headers = cthulhu.calls[-1].headers
    assert "X-Evil" not in headers
    assert headers["X-Calamari-User"].isascii()


def test_a_problem_is_raised_with_all_that_it_says(cthulhu: FakeCthulhu) -> None:
    cthulhu.problem("GET", "/v1/osd", 404, "not_found", "no such thing")
    with pytest.raises(RpcError) as caught:
        RpcClient(cthulhu.socket_path).list("osd")
    assert (caught.value.problem.status, caught.value.problem.code) == (404, "not_found")


def test_an_error_that_is_no_problem_is_still_an_rpc_error(cthulhu: FakeCthulhu) -> None:
    cthulhu.script("GET", "/v1/osd", {"surprise": 1}, 500)
    with pytest.raises(RpcError):
        RpcClient(cthulhu.socket_path).list("osd")


def test_without_a_server_the_remote_is_lost(tmp_path: Path) -> None:
    with pytest.raises(LostRemote, match="nobody"):
        RpcClient(tmp_path / "nobody.sock").list("osd")


def test_a_server_that_does_not_answer_in_time_is_lost(tmp_path: Path) -> None:
    with socket.socket(socket.AF_UNIX) as listener:
        listener.bind(str(tmp_path / "mute.sock"))
        listener.listen()
        with pytest.raises(LostRemote):
            RpcClient(tmp_path / "mute.sock", timeout=0.05).list("osd")


def _closing_server(path: Path, seen: list[bytes]) -> threading.Thread:
    """Answers the first request on each connection and hangs up on the second one."""
    listener = socket.socket(socket.AF_UNIX)
    listener.bind(str(path))
    listener.listen()

    def serve() -> None:
        for _ in range(2):
            connection, _ = listener.accept()
            for number in range(2):
                request = connection.recv(65536)
                if not request:
                    break
                seen.append(request.split(b" ", 1)[0])
                if number == 0:
                    connection.sendall(b"HTTP/1.1 200 OK\r\nContent-Length: 2\r\n\r\n[]")
            connection.close()
        listener.close()

    thread = threading.Thread(target=serve, daemon=True)
    thread.start()
    return thread


def test_reading_is_repeated_once_when_a_kept_connection_breaks(tmp_path: Path) -> None:
    seen: list[bytes] = []
    _closing_server(tmp_path / "s.sock", seen)
    client = RpcClient(tmp_path / "s.sock", timeout=5)
    assert client.list("osd").body == b"[]"
    assert client.list("osd").body == b"[]"
    assert seen == [b"GET"] * 3


def test_a_write_is_never_repeated(tmp_path: Path) -> None:
    seen: list[bytes] = []
    _closing_server(tmp_path / "s.sock", seen)
    client = RpcClient(tmp_path / "s.sock", timeout=5)
    client.list("osd")
    with pytest.raises(LostRemote):
        client.create("pool", {"name": "data"})
    assert seen == [b"GET", b"POST"]


def test_the_stream_yields_messages_and_keep_alives_and_ends_as_lost(cthulhu: FakeCthulhu) -> None:
    message = StreamMessage("inst-1", "event", None, {"text": "ü" * 1000})
    cthulhu.stream_lines = [b"", msgspec.json.encode(message), b""]
    stream = RpcClient(cthulhu.socket_path).stream("inst-0")
    assert [next(stream) for _ in range(3)] == [None, message, None]
    with pytest.raises(LostRemote):
        next(stream)
    assert cthulhu.calls[-1].query == [("after", "inst-0")]


def test_a_line_that_is_no_message_counts_as_lost(cthulhu: FakeCthulhu) -> None:
    cthulhu.stream_lines = [b"{nonsense"]
    with pytest.raises(LostRemote):
        list(RpcClient(cthulhu.socket_path).stream())

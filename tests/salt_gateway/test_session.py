"""A client over a real socket pair; only what it calls is replaced."""

from __future__ import annotations

import asyncio
import gc
import socket
from typing import Any

import pytest

from salt_gateway import frames
from salt_gateway.errors import Refusal
from salt_gateway.session import Session


async def echo(operation: str, arguments: dict[str, Any]) -> Any:
    if operation == "refuse":
        raise Refusal("not_found", "no such thing")
    if operation == "break":
        raise RuntimeError("secret detail")
    return {operation: arguments}


class Pair:
    """A session and the other end of its socket."""

    async def __aenter__(self) -> Pair:
        ours, theirs = socket.socketpair()
        for end in (ours, theirs):
            end.setsockopt(socket.SOL_SOCKET, socket.SO_SNDBUF, 4096)
            end.setsockopt(socket.SOL_SOCKET, socket.SO_RCVBUF, 4096)
        reader, writer = await asyncio.open_connection(sock=ours, limit=4096)
        writer.transport.set_write_buffer_limits(high=0)
        self.session = Session(reader, writer, echo, max_events=5)
        self.reader, self.writer = await asyncio.open_connection(sock=theirs, limit=4096)
        self.task = asyncio.create_task(self.session.serve())
        return self

    async def __aexit__(self, *_ended: object) -> None:
        self.writer.close()
        await asyncio.wait_for(self.task, 5)

    async def receive(self) -> Any:
        return await asyncio.wait_for(frames.read(self.reader), 5)

    def send(self, value: Any) -> None:
        self.writer.write(frames.encode(value))


def test_each_call_gets_the_answer_of_its_number() -> None:
    async def scenario() -> None:
        async with Pair() as pair:
            pair.send([1, "a", {"x": 1}])
            pair.send([2, "refuse", {}])
            pair.send([3, "break", {}])
            answers = {answer[0]: answer[1:] for answer in [await pair.receive() for _ in range(3)]}
            assert answers[1] == ["ok", {"a": {"x": 1}}]
            assert answers[2] == ["error", {"code": "not_found", "message": "no such thing"}]
            assert answers[3] == ["error", {"code": "internal", "message": "RuntimeError"}]

    asyncio.run(scenario())


def test_a_call_of_the_wrong_shape_is_answered_and_the_next_one_works() -> None:
    async def scenario() -> None:
        async with Pair() as pair:
            for value in ([1, "a"], "x", [1, 2, {}], ["1", "a", {}], [1, "a", {3: 4}], None):
                pair.send(value)
                number, kind, error = await pair.receive()
                assert (number, kind, error["code"]) == (0, "error", "bad_frame")
            pair.send([5, "a", {}])
            assert await pair.receive() == [5, "ok", {"a": {}}]

    asyncio.run(scenario())


def test_a_frame_beyond_the_limit_ends_the_conversation_with_a_word() -> None:
    async def scenario() -> None:
        async with Pair() as pair:
            pair.writer.write(b"\xff\xff\xff\xff")
            number, kind, error = await pair.receive()
            assert (number, kind, error["code"]) == (0, "error", "frame_too_large")
            await asyncio.wait_for(pair.task, 5)

    asyncio.run(scenario())


def test_a_client_that_reads_too_slowly_is_told_how_much_it_missed() -> None:
    async def scenario() -> None:
        async with Pair() as pair:
            for number in range(100):
                pair.session.event(frames.encode([0, "event", {"n": number, "fill": "x" * 2000}]))
                await asyncio.sleep(0)
            seen = []
            while True:
                answer = await pair.receive()
                if answer[1] == "overflow":
                    break
                seen.append(answer[2]["n"])
            assert seen == list(range(len(seen)))
            assert len(seen) + answer[2]["dropped"] == 100
            assert answer[2]["dropped"] > 0
            pair.session.event(frames.encode([0, "event", {"n": "after"}]))
            assert (await pair.receive())[2] == {"n": "after"}

    asyncio.run(scenario())


def test_replies_reach_a_client_that_is_drowned_in_events() -> None:
    async def scenario() -> None:
        async with Pair() as pair:
            for number in range(100):
                pair.session.event(frames.encode([0, "event", {"n": number, "fill": "x" * 2000}]))
            pair.send([9, "a", {}])
            while (answer := await pair.receive())[0] != 9:
                assert answer[1] in ("event", "overflow")
            assert answer == [9, "ok", {"a": {}}]

    asyncio.run(scenario())


def test_a_client_that_leaves_while_it_is_written_to_is_no_fault_of_the_gateway(
    monkeypatch: pytest.MonkeyPatch,
) -> None:
    # asyncio's protocol looks at the exception of its own end when it is collected: by chance
    # before or after the future that holds it, which then complains. Here always after.
    monkeypatch.delattr(asyncio.StreamReaderProtocol, "__del__")
    unseen: list[dict[str, Any]] = []

    async def scenario() -> None:
        asyncio.get_running_loop().set_exception_handler(lambda _loop, told: unseen.append(told))
        pair = await Pair().__aenter__()
        await asyncio.sleep(0)  # the session waits for something to write
        pair.writer.get_extra_info("socket").shutdown(socket.SHUT_RDWR)
        pair.session.event(frames.encode([0, "event", {}]))
        await asyncio.wait_for(pair.task, 5)
        pair.writer.close()
        await pair.writer.wait_closed()

    asyncio.run(scenario())
    gc.collect()
    assert unseen == []

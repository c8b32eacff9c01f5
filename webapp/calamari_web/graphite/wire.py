"""The protocol between the web process and its engines: msgpack frames over a socket pair.

A frame is its length (4 bytes, big endian) and the encoded Job or Reply.
"""

from __future__ import annotations

import socket
import struct

import msgspec

_LENGTH = struct.Struct("!I")

MAX_FRAME = 1 << 30
SETTINGS_VARIABLE = "CALAMARI_GRAPHITE_ENGINE"
"""The environment variable with an engine's EngineSettings, as JSON."""


class EngineSettings(msgspec.Struct, frozen=True, kw_only=True):
    """graphite-web's view of this server, and the limits of one request."""

    whisper_path: str
    carbon_query: tuple[str, ...] = ()
    """`host:port[:instance]` of the carbon-caches that have points which are not on disk yet."""
    cluster_servers: tuple[str, ...] = ()
    """`host:port` of graphite-webs over other stores."""
    max_targets: int = 1000
    max_points: int = 4_000_000
    """Points read for one request."""
    max_nodes: int = 200_000
    """Names found for one request."""
    max_days: int = 3660
    """Between `from` and `until`."""
    max_pixels: int = 4000 * 3000
    seconds: float = 20.0
    """Time for one request."""
    memory: int = 1 << 30
    """Bytes of data that one engine may have."""
    processes: int = 2
    """Engines of one web process."""


class Limited(msgspec.Struct, frozen=True, kw_only=True):
    below: list[str] | None = None
    """Only the series below these names exist for the job; None: all."""


class Pairs(Limited, frozen=True):
    """Parameters as they were sent, in their order; the same name may occur again."""

    pairs: list[tuple[str, str]]


class Render(Pairs, frozen=True, tag=True):
    """`/render`. `gzip`: the client takes a compressed body."""

    gzip: bool = False


class Find(Pairs, frozen=True, tag=True):
    """`/metrics/find`."""


class Expand(Pairs, frozen=True, tag=True):
    """`/metrics/expand`."""


class Index(Limited, frozen=True, tag=True):
    """`/metrics/index.json`."""


class Functions(Pairs, frozen=True, tag=True):
    """`/functions`, or `/functions/<name>`."""

    name: str | None = None


class SeriesOf(Limited, frozen=True, tag=True):
    """Values for the API: times in seconds since 1970."""

    targets: list[str]
    start: int
    end: int
    max_points: int | None = None


class NodesOf(Limited, frozen=True, tag=True):
    """Names for the API."""

    pattern: str


Job = Render | Find | Expand | Index | Functions | SeriesOf | NodesOf


class Series(msgspec.Struct, frozen=True, array_like=True):
    """Values at `start`, `start + step`, … before `end`; None where there is none."""

    name: str
    start: int
    end: int
    step: int
    values: list[float | None]


class Node(msgspec.Struct, frozen=True, array_like=True):
    """A series (a leaf), or a part of the names of others."""

    path: str
    name: str
    is_leaf: bool


class Answer(msgspec.Struct, frozen=True, tag=True):
    """The body of a reply with status 200."""

    content_type: str
    body: bytes
    encoding: str | None = None
    """`gzip`, or nothing."""


class SeriesAnswer(msgspec.Struct, frozen=True, tag=True):
    series: list[Series]


class NodesAnswer(msgspec.Struct, frozen=True, tag=True):
    nodes: list[Node]


class Refusal(msgspec.Struct, frozen=True, tag=True):
    """An error reply. `last`: the engine exits after it."""

    status: int
    code: str
    detail: str
    field: str | None = None
    last: bool = False


Reply = Answer | SeriesAnswer | NodesAnswer | Refusal

encoder = msgspec.msgpack.Encoder()
job_decoder: msgspec.msgpack.Decoder[Job] = msgspec.msgpack.Decoder(Job)
reply_decoder: msgspec.msgpack.Decoder[Reply] = msgspec.msgpack.Decoder(Reply)


def send(channel: socket.socket, message: Job | Reply) -> None:
    """Raises OSError if the peer is gone."""
    body = encoder.encode(message)
    channel.sendall(_LENGTH.pack(len(body)))
    channel.sendall(body)


def receive(channel: socket.socket) -> bytearray | None:
    """The next frame; None when the other end has closed. Raises OSError (also TimeoutError)."""
    head = _exactly(channel, _LENGTH.size)
    if head is None:
        return None
    (length,) = _LENGTH.unpack(head)
    if length > MAX_FRAME:
        raise OSError(f"a frame of {length} bytes")
    return _exactly(channel, length)


def _exactly(channel: socket.socket, count: int) -> bytearray | None:
    buffer = bytearray(count)
    view = memoryview(buffer)
    got = 0
    while got < count:
        more = channel.recv_into(view[got:])
        if not more:
            return None
        got += more
    return buffer

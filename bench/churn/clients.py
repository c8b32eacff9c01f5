"""What the server's users do meanwhile: they read, watch, log in, draw graphs and scrape."""

from __future__ import annotations

import itertools
import socket
import time
from collections.abc import Iterable, Sequence
from urllib.parse import urlsplit

from calamari_demo.api_client import ApiClient

from .calls import PATIENCE, UnexpectedReply, require

SCRAPE = "/metrics/prometheus"
OF_SERVER = ("cluster", "connection", "fleet", "problem", "server", "event", "request", "audit")
OF_MAPS = ("osd", "pool", "mon", "health", "crush_node", "server", "finding", "event")
QUERIED = ("status", "config", "log_entry", "pg", "df", "osd_df", "rbd_image", "capacity")
"""Each costs a Salt job, so a round reads only one of them."""
STREAMS, STREAM_SECONDS = 3, 4


def read_cluster(api: ApiClient, fsid: str, queried: str = QUERIED[0]) -> None:
    _read_all(api, (f"cluster/{fsid}/{resource}" for resource in (*OF_MAPS, queried)))


def _read_all(api: ApiClient, paths: Iterable[str]) -> None:
    """Read every path, even after one has failed. Raises UnexpectedReply."""
    replies = {path: api.get(path) for path in paths}
    if failed := {path: reply for path, reply in replies.items() if reply.status_code != 200}:
        raise UnexpectedReply(failed)


class Clients:
    def __init__(self, api: ApiClient, login: tuple[str, str], fsids: Sequence[str]) -> None:
        self._api, self._login, self._fsids = api, login, fsids
        self._queried = itertools.cycle(QUERIED)

    def read_lists(self) -> None:
        _read_all(self._api, OF_SERVER)
        queried = next(self._queried)
        for fsid in self._fsids:
            read_cluster(self._api, fsid, queried)

    def scrape(self) -> None:
        _read_all(self._api, [SCRAPE])

    def draw_graphs(self) -> None:
        series = f"ceph.cluster.{self._fsids[0]}"
        paths = [
            f"cluster/{self._fsids[0]}/metrics/osd_latency?object=0&from=-1h",
            f"cluster/{self._fsids[0]}/metrics/top/slowest_osds",
            f"/graphite/render?format=json&from=-10min&target=sumSeries({series}.pool.*.*)",
            f"/graphite/render?format=png&from=-10min&target={series}.osd.*.osd.numpg",
            f"cluster/{self._fsids[0]}/metrics/latest?scope=osd&measures=fill",
            "/graphite/metrics/find?query=ceph.cluster.*",
        ]
        _read_all(self._api, paths)

    def log_in(self) -> None:
        """Open a session and abandon it, as a browser that is closed does."""
        visitor = ApiClient(self._api.url, PATIENCE)
        visitor.login(*self._login)
        require(visitor.get("user/me"), "user/me")

    def drop_streams(self) -> None:
        """Open event streams, and close their sockets with events unread."""
        url = urlsplit(self._api.url)
        headers = {"Host": url.netloc, "Accept": "text/event-stream"} | self._api.session_headers()
        lines = ["GET /api/v2/stream HTTP/1.1", *(f"{k}: {v}" for k, v in headers.items()), "", ""]
        for _ in range(STREAMS):
            with socket.create_connection((url.hostname, url.port or 80), PATIENCE) as stream:
                stream.sendall("\r\n".join(lines).encode())
                if (status := stream.recv(12)) != b"HTTP/1.1 200":
                    raise UnexpectedReply(f"stream: {status!r}")
                time.sleep(STREAM_SECONDS)

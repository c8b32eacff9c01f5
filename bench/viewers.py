"""Viewers of a page. A small machine cannot run 100 browsers, so these make only a browser's calls."""

from __future__ import annotations

import asyncio
import random
import re
import time
from collections import Counter
from collections.abc import AsyncIterator, Mapping
from contextlib import asynccontextmanager
from dataclasses import dataclass, field

import aiohttp

CONNECTIONS = 6
"""A browser opens this many to one server."""
PATIENCE = aiohttp.ClientTimeout(total=None, sock_read=120)
SUMMARY = "/fleet?"
Signs = Mapping[str, re.Pattern[bytes]]
"""By name, what the reply of a URL with SUMMARY is expected to show."""


@dataclass
class Viewer:
    """One open page, with its own connections and its own cache of ETags."""

    session: aiohttp.ClientSession
    tasks: asyncio.TaskGroup
    signs: Signs
    shown_at: dict[str, float] = field(default_factory=dict)
    statuses: Counter[str] = field(default_factory=Counter)
    """The replies by status, the failed calls by error, and the stream's resyncs."""
    _etags: dict[str, str] = field(default_factory=dict)
    _running: set[str] = field(default_factory=set)
    _wanted: set[str] = field(default_factory=set)

    def ask(self, url: str) -> None:
        """Read the URL. If a call for it is running, read it again when that has ended."""
        self._wanted.add(url)
        if url not in self._running:
            self._running.add(url)
            self.tasks.create_task(self._read_while_wanted(url))

    async def poll(self, url: str, period: float, chance: random.Random) -> None:
        await asyncio.sleep(chance.uniform(0, period))
        while True:
            self.ask(url)
            await asyncio.sleep(period)

    async def listen(self, url: str) -> None:
        async with self.session.get(url, headers={"Accept": "text/event-stream"}) as reply:
            reply.raise_for_status()
            async for chunk in reply.content.iter_any():
                if b"event: resync" in chunk:
                    self.statuses["resync"] += 1

    async def read(self, url: str) -> None:
        """Make one call, and note which signs its reply shows."""
        known = {"If-None-Match": self._etags[url]} if url in self._etags else {}
        is_judged = SUMMARY in url
        try:
            async with self.session.get(url, headers=known, auto_decompress=is_judged) as reply:
                body = await reply.read()
        except (aiohttp.ClientError, TimeoutError) as error:
            self.statuses[type(error).__name__] += 1
            return
        self.statuses[str(reply.status)] += 1
        if etag := reply.headers.get("ETag"):
            self._etags[url] = etag
        for name, pattern in self.signs.items():
            if is_judged and pattern.search(body):
                self.shown_at.setdefault(name, time.time())

    async def _read_while_wanted(self, url: str) -> None:
        while url in self._wanted:
            self._wanted.remove(url)
            await self.read(url)
        self._running.remove(url)


class _Leaving(Exception):
    """Ends the tasks of the viewers."""


@asynccontextmanager
async def viewers(
    logins: list[Mapping[str, str]], polls: Mapping[str, float], stream: str | None, signs: Signs
) -> AsyncIterator[list[Viewer]]:
    """Open a page with each login's headers. It polls each URL with its period, from a random time on."""
    chance = random.Random(1)
    sessions = [
        aiohttp.ClientSession(
            connector=aiohttp.TCPConnector(limit=CONNECTIONS), headers=headers, timeout=PATIENCE
        )
        for headers in logins
    ]
    try:
        async with asyncio.TaskGroup() as tasks:
            opened = [Viewer(session, tasks, signs) for session in sessions]
            for viewer in opened:
                if stream:
                    tasks.create_task(viewer.listen(stream))
                for url, period in polls.items():
                    tasks.create_task(viewer.poll(url, period, chance))
            yield opened
            raise _Leaving
    except* _Leaving:
        pass
    finally:
        for session in sessions:
            await session.close()

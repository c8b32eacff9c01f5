"""What a release has stored, opened by today's processes."""

from __future__ import annotations

from collections.abc import Iterator, Mapping
from contextlib import contextmanager
from datetime import UTC, datetime, timedelta
from pathlib import Path
from typing import Any

import pytest

from calamari_demo.api_client import ApiClient
from tests.fixtures.ceph import WEB_OFFSET
from tests.fixtures.private_postgres import PrivatePostgres

from .data import unpack
from .database_text import load_into_postgresql, moved, with_moved_epochs
from .opened_server import LONGEST_REPLY, OpenedServer
from .released import json_of, releases_with
from .whisper_time import COARSEST_STEP, move


class Opened:
    """A release's data, moved to the present, with today's processes on them.

    `settings` are added to its calamari.conf, `replaced` maps texts in its rows to today's, and
    `older` moves it to a quarter of an hour ago.
    """

    def __init__(
        self,
        data: Path,
        directory: Path,
        port: int,
        *,
        settings: str = "",
        replaced: Mapping[str, str] | None = None,
        older: bool = False,
    ) -> None:
        self._settings, self._replaced = settings, replaced or {}
        self.release = data.parent
        self.data = data
        self.facts = json_of(self.data / "credentials.json")
        self._made_at = datetime.fromisoformat(self.facts["made_at"])
        age = datetime.now(UTC) - self._made_at
        self._later = (age // timedelta(seconds=COARSEST_STEP) - older) * COARSEST_STEP
        self.server = OpenedServer(directory, port)
        self._clients: dict[str, ApiClient] = {}

    def unpack(self, postgres: PrivatePostgres | None) -> None:
        rows = with_moved_epochs(self.at_present("rows.jsonl"), self._made_at, self._later)
        for then, now in self._replaced.items():
            rows = rows.replace(then, now)
        unpack(self.data, self.server.directory, rows)
        for file in self.server.directory.rglob("*.wsp"):
            move(file, self._later)
        if postgres is not None:
            (self.server.directory / "state/calamari.db").unlink()
            load_into_postgresql(self.release / "data", rows, postgres.url)
        self.server.settle(postgres and postgres.url, self._settings)

    def at_present(self, name: str) -> str:
        text = self.server.with_own_monitors((self.data / name).read_text())
        return moved(text, timedelta(seconds=self._later))

    def login(self, name: str) -> ApiClient:
        """With the password of then; the work of checking it is done once."""
        if name not in self._clients:
            self._clients[name] = self.server.login(name, self.facts["password"])
        return self._clients[name]

    def with_token(self, name: str) -> ApiClient:
        return TokenClient(self.server.url, self.facts["tokens"][name])


class TokenClient(ApiClient):
    """A program that has kept its token."""

    def __init__(self, url: str, token: str) -> None:
        super().__init__(url, LONGEST_REPLY)
        self._token = token

    def session_headers(self) -> dict[str, str]:
        return {"Accept": "application/json", "Authorization": f"Token {self._token}"}


def cases(part: str) -> Iterator[Any]:
    """That part of each release, in each database. `moved`: from SQLite to PostgreSQL."""
    for release in releases_with(part):
        for database in ("sqlite", "postgresql", "moved"):
            name = f"{release.name}-{database}"
            yield pytest.param((release / part, database), id=name, marks=pytest.mark.slow)


@contextmanager
def running(
    data: Path, database: str, directory: Path, port_band: int, **more: Any
) -> Iterator[Opened]:
    """`more` is for `Opened`."""
    postgres = PrivatePostgres(port_band + WEB_OFFSET + 40) if database != "sqlite" else None
    opened = Opened(data, directory, port_band + WEB_OFFSET + 41, **more)
    try:
        if postgres is not None:
            postgres.start()
            postgres.create_database()
        opened.unpack(postgres if database == "postgresql" else None)
        if database == "moved":
            opened.server.environment |= {"CALAMARI_PASSWORD": postgres.password}
            opened.server.ctl("initialize")
            opened.server.ctl("database", "move", postgres.url.replace(f":{postgres.password}", ""))
            (directory / "state/calamari.db").unlink()
        with opened.server.running():
            yield opened
    finally:
        if postgres is not None:
            postgres.destroy()

"""A standby with today's code takes over the lease and the minion keys that a release has stored."""

from __future__ import annotations

from contextlib import closing
from pathlib import Path
from typing import Any

import pytest

from tests.fixtures.ceph import NewPath
from tests.fixtures.service.scripted_gateway import ScriptedGateway

from .database_text import rows_of
from .opened_data import running
from .released import each_release_with
from .used_standby import standby_settings

pytestmark = [pytest.mark.slow, pytest.mark.blocking]


class MasterWithoutKeys(ScriptedGateway):
    keys: Any = {}

    def _answer(self, operation: str, arguments: dict[str, Any]) -> Any:
        if operation == "key_import":
            self.keys = arguments["keys"]
        return self.keys if operation == "key_export" else super()._answer(operation, arguments)


@each_release_with("sign-on.txt")  # it came with the standby
def test_it_gets_the_keys_and_knows_both_servers(
    release: Path, new_path: NewPath, port_band: int
) -> None:
    stored = rows_of((release / "data/rows.jsonl").read_text(), "cthulhu_minion_key")
    assert len(stored) == 3
    directory, settings = new_path("release"), standby_settings("two", "127.0.0.12")
    (directory / "run").mkdir(parents=True)
    with (
        closing(MasterWithoutKeys(directory / "run/salt-gateway.sock")) as master,
        running(release / "data", "postgresql", directory, port_band, settings=settings) as opened,
    ):
        assert master.keys == {key["id"]: [key["status"], key["public_key"]] for key in stored}
        servers = opened.login("susan").get("management_server").json()
    assert [(row["id"], row["address"], row["state"]) for row in servers] == [
        ("one", "127.0.0.11", "no_contact"),
        ("two", "127.0.0.12", "active"),
    ]

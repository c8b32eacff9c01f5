"""The connections that a release has stored open whole, with their plans, work, targets and silences.

Their clusters no longer exist (used_sites.py), as if both sites were lost during the upgrade.
"""

from __future__ import annotations

import json
import re
import sys
import zlib
from collections.abc import Iterator
from typing import Any

import pytest

from calamari_demo import processes
from tests.fixtures.ceph import NewPath
from tests.fixtures.receivers import WebServer, listening
from tests.fixtures.two_sites import POOL

from .database_text import rows_of
from .opened_data import Opened, cases, running
from .released import REPOSITORY, require_nothing_lost
from .replies import lost
from .used_server import done
from .used_sites import ALERTMANAGER, FORMER_WEIGHT, IMAGES, SECRETS, problems_in

pytestmark = [pytest.mark.slow, pytest.mark.blocking]


@pytest.fixture(scope="module", params=cases("connected"))
def opened(request: pytest.FixtureRequest, new_path: NewPath, port_band: int) -> Iterator[Opened]:
    # `older`: even a set of this minute is moved in time, so a time that stays behind shows at once
    with running(*request.param, new_path("release"), port_band, older=True) as found:
        yield found


@pytest.fixture(scope="module")
def stored(opened: Opened) -> dict[str, Any]:
    argv = [sys.executable, "-m", "tests.releases.stored_records"]
    environment = {**opened.server.environment, "PYTHONPATH": str(REPOSITORY)}
    return json.loads(processes.run(argv, environment=environment, timeout=300).stdout)


def test_everything_that_was_told_is_told(opened: Opened) -> None:
    susan, missing = opened.login("susan"), []
    for path, then in json.loads(opened.at_present("replies.json")).items():
        now = done(susan.get(path.replace("{fsid}", opened.facts["fsid"])))
        missing += [f"{path}: {line}" for line in lost(then, now)]
    require_nothing_lost(missing, opened.release)


def test_each_key_is_decrypted_and_written_to_its_keyring(opened: Opened) -> None:
    keyrings = (opened.server.directory / "run/connections").glob("*/keyring")
    assert {file.parent.name: file.read_text() for file in keyrings} == {
        fsid: f"[client.conn-storage]\nkey = {key}\n" for fsid, key in opened.facts["keys"].items()
    }


def test_the_server_looks_for_the_monitors_only_on_its_own_ports(opened: Opened) -> None:
    files = (opened.server.directory / "run/connections").glob("*/ceph.conf")
    addresses = re.findall(r"v[12]:([^/,\]]+)", "".join(file.read_text() for file in files))
    ports = opened.server.monitor_ports[: 2 * len(opened.facts["keys"])]
    assert sorted(addresses) == [f"127.0.0.1:{port}" for port in ports]


def test_held_settings_would_be_restored_to_their_former_values(
    opened: Opened, stored: dict[str, Any]
) -> None:
    weight = {"who": "osd", "name": "osd_crush_initial_weight", "value": FORMER_WEIGHT}
    expected = [
        ["balancer on", {}],
        ["config set", {**weight, "force": True}],
        ["osd pool set", {"pool": POOL, "var": "pg_autoscale_mode", "val": "on"}],
    ]
    if ratio := opened.facts.get("former_full_ratio"):  # from 2.5.0 on
        expected.append(["osd set-full-ratio", {"ratio": ratio}])
    assert sorted(stored["restoring_commands"]) == expected


def test_each_option_that_limits_backfills_would_be_removed(
    opened: Opened, stored: dict[str, Any]
) -> None:
    commands = [command for step in stored["lifting_steps"] for command in step]
    removed = [[given["who"], given["name"]] for name, given in commands if name == "config rm"]
    assert sorted(removed) == opened.facts.get("limiting_options", [])  # from 2.5.0 on


def test_the_secrets_of_each_kind_of_target_are_decrypted(stored: dict[str, Any]) -> None:
    assert {name: stored["secrets"][name] for name in SECRETS} == SECRETS


def test_each_image_has_its_history_in_both_clusters(
    opened: Opened, stored: dict[str, Any]
) -> None:
    rows = rows_of((opened.data / "rows.jsonl").read_text(), "cthulhu_mirror_copies")
    copies = [copy for row in rows for copy in json.loads(zlib.decompress(row["data"])).values()]
    assert len(copies) == 2 * len(IMAGES)
    assert all(copy["marks"] for copy in copies)
    assert stored["histories"] == {it["id"]: [mark[:2] for mark in it["marks"]] for it in copies}


def test_a_target_still_knows_its_problems_by_their_names_and_beginnings(opened: Opened) -> None:
    """Otherwise Alertmanager would resolve them, and fire them as new ones."""
    susan = opened.login("susan")
    told = json.loads(opened.at_present("credentials.json"))["told"]
    (target,) = [it for it in susan.rows("notification_target") if it["name"] == ALERTMANAGER]
    path = f"notification_target/{target['id']}"
    with listening(WebServer()) as receiver:
        done(susan.patch(path, {"webhook_url": receiver.url, "enabled": True}))
        assert processes.wait_until(lambda: receiver.posts, 60)
        done(susan.patch(path, {"enabled": False}))
    assert told
    assert [problem for problem in told if problem not in problems_in(receiver)] == []

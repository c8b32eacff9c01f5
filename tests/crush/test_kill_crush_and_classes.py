"""Whoever carries out a change of the CRUSH map is killed: it ends truthfully, and is asked of the
monitors once, also where no map shows it."""

from __future__ import annotations

import re
from collections.abc import Callable, Iterator
from uuid import uuid4

import pytest

from tests.fixtures.changes import accepted, ceph_json, wait_until_it_knows_enough
from tests.fixtures.crush import ceph_buckets, node, node_path, put_back
from tests.fixtures.freezing import (
    SALT_IN_TIME,
    Stopwatch,
    audit_lines,
    frozen,
    host_of,
    is_minion,
    is_mon,
    kill_minion,
)
from tests.fixtures.stack import Calamari
from tests.requests.test_kill_in_each_state import wait_for_phase

pytestmark = [pytest.mark.slow, pytest.mark.rotating("ceph20"), pytest.mark.timeout(300)]


@pytest.fixture
def bucket(calamari: Calamari) -> Iterator[str]:
    """The name of an empty host below the root; the CRUSH map is put back afterwards."""
    name = f"host-{uuid4().hex[:8]}"
    with put_back(calamari):
        calamari.ceph("osd", "crush", "add-bucket", name, "host")
        calamari.ceph("osd", "crush", "move", name, "root=default")
        made = ceph_buckets(calamari)[name]["id"]
        calamari.wait_for(lambda: made in items_of_root(calamari), 30)
        yield name


def items_of_root(calamari: Calamari) -> list[int]:
    """As our API knows them."""
    return [item["id"] for item in node(calamari, "default")["items"]]


@pytest.fixture
def device_class(calamari: Calamari) -> Iterator[str]:
    """The name of a class that no OSD has, so that no map shows it; our API does."""
    name = f"class-{uuid4().hex[:8]}"
    wait_until_it_knows_enough(calamari)
    calamari.ceph("osd", "crush", "class", "create", name)
    calamari.wait_for(
        lambda: name in calamari.admin.get(calamari.cluster_path("device_class")).text, 60
    )
    yield name
    if name in classes(calamari):
        calamari.ceph("osd", "crush", "class", "rm", name)


def dispatches(calamari: Calamari, prefix: str, *words: str) -> set[str]:
    """The clients that asked the monitors for a command with these words in it, by their audit log.

    Each execution is a connection of its own.
    """
    # A command returns before its line is written. The lines are in order, so wait for a later one.
    marker = uuid4().hex
    calamari.ceph("config-key", "rm", marker)
    calamari.wait_for(lambda: any(marker in line for line in audit_lines(calamari)), 30)
    found: set[str] = set()
    for line in audit_lines(calamari):
        mine = f'"prefix": "{prefix}"' in line and all(word in line for word in words)
        if mine and line.endswith("dispatch"):
            found |= set(re.findall(r" (\S+:\d+/\d+)' ", line))
    return found


def ended_well(calamari: Calamari, request_id: str, left: float) -> None:
    row = calamari.wait_for_request(request_id, left)
    assert (row["phase"], row["error"]) == ("complete", False), row


def classes(calamari: Calamari) -> list[str]:
    found: list[str] = ceph_json(calamari, "osd", "crush", "class", "ls")
    return found


def fresh_classes(calamari: Calamari) -> None:
    """The next look at a class within ten seconds asks nobody: minions and monitors may be stopped."""
    assert calamari.admin.get(calamari.cluster_path("device_class")).status_code == 200


def remove_class(calamari: Calamari, name: str) -> str:
    return accepted(calamari.admin.delete(calamari.cluster_path(f"device_class/{name}")))


def move_osd(calamari: Calamari, bucket: str) -> str:
    """OSD 0 goes into the bucket, and is to stay there when it restarts."""
    return accepted(calamari.admin.patch(node_path(calamari, bucket), {"items": [{"id": 0}]}))


def assert_moved(calamari: Calamari, bucket: str) -> None:
    items = [item["id"] for item in ceph_buckets(calamari)[bucket]["items"]]
    place = calamari.ceph("config", "get", "osd.0", "crush_location").strip()
    assert (items, place) == ([0], f"root=default host={bucket}")


def cthulhu_killed_over(calamari: Calamari, ask: Callable[[], str]) -> None:
    """Kill cthulhu when the request of `ask` is with a minion that does nothing, and start it again."""
    with frozen(calamari, is_minion):
        request_id = ask()
        wait_for_phase(calamari, request_id, "submitted")
        calamari.kill("cthulhu")
    watch = Stopwatch()
    calamari.start("cthulhu")
    ended_well(calamari, request_id, watch.left)


def test_a_move_in_crush_survives_a_kill_of_cthulhu(calamari: Calamari, bucket: str) -> None:
    cthulhu_killed_over(calamari, lambda: move_osd(calamari, bucket))
    assert_moved(calamari, bucket)
    assert len(dispatches(calamari, "osd crush move", "osd.0", bucket)) == 1


def test_a_device_class_goes_once_though_cthulhu_is_killed(
    calamari: Calamari, device_class: str
) -> None:
    fresh_classes(calamari)
    cthulhu_killed_over(calamari, lambda: remove_class(calamari, device_class))
    assert device_class not in classes(calamari)
    assert len(dispatches(calamari, "osd crush class rm", device_class)) == 1


def minion_killed_over(calamari: Calamari, request_id: str) -> str:
    """Kill the minion that has begun to carry it out; returns its FQDN. The monitors are stopped."""
    row = wait_for_phase(calamari, request_id, "submitted")
    journal = calamari.salt.minion_dir(host_of(calamari, row["server"]))
    calamari.wait_for(lambda: list(journal.rglob(f"{request_id}.1.json")), 10)
    kill_minion(calamari, row["server"])
    server: str = row["server"]
    return server


def test_a_move_whose_minion_died_over_it_is_found_done(calamari: Calamari, bucket: str) -> None:
    path = node_path(calamari, bucket)
    with frozen(calamari, is_mon):
        request_id = accepted(calamari.admin.patch(path, {"items": [{"id": 0}]}))
        fqdn = minion_killed_over(calamari, request_id)
    # As if the minion had died after the last of its commands
    calamari.ceph("osd", "crush", "move", "osd.0", f"host={bucket}")
    calamari.ceph("config", "set", "osd.0", "crush_location", f"root=default host={bucket}")
    before = dispatches(calamari, "osd crush move", "osd.0", bucket)
    assert before
    watch = Stopwatch(SALT_IN_TIME)
    calamari.salt.start_minion(host_of(calamari, fqdn))
    ended_well(calamari, request_id, watch.left)
    assert_moved(calamari, bucket)
    assert dispatches(calamari, "osd crush move", "osd.0", bucket) == before


def test_a_device_class_whose_minion_died_over_it_is_found_gone(
    calamari: Calamari, device_class: str
) -> None:
    fresh_classes(calamari)
    with frozen(calamari, is_mon):
        request_id = remove_class(calamari, device_class)
        fqdn = minion_killed_over(calamari, request_id)
    calamari.ceph("osd", "crush", "class", "rm", device_class)
    before = dispatches(calamari, "osd crush class rm", device_class)
    assert before
    watch = Stopwatch(SALT_IN_TIME)
    calamari.salt.start_minion(host_of(calamari, fqdn))
    ended_well(calamari, request_id, watch.left)
    assert device_class not in classes(calamari)
    assert dispatches(calamari, "osd crush class rm", device_class) == before
